# shellcheck shell=sh
# A guest opens a dish while the manager raises its price. The price change decides the exit code.
curl -fsS --max-time 5 "http://app-1:8000/dishes/$1" &
sleep "0.0$(($1 % 5 * 2))"
curl -fsS --max-time 5 -X PUT -d cents=1200 "http://app-2:8000/dishes/$1"
status=$?
wait
exit $status
