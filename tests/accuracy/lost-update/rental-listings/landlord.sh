# shellcheck shell=sh
# A landlord creates a listing, previews it, and publishes it.
set -e
curl -fsS --max-time 5 -d address=Main+Street "$1"
sleep 0.2
curl -fsS --max-time 5 -X POST "$1/publish"
