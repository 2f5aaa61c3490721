# shellcheck shell=sh
# A member passes the turnstile.
redis-cli -e -h redis XADD turnstile '*' badge "$1"
