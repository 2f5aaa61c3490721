# shellcheck shell=sh
# The payment provider delivers an event until a replica accepts it.
for attempt in 0 1 2 3; do
    url="http://app-$((($1 + attempt) % 2 + 1)):8000/webhooks/purchase"
    curl -fsS --max-time 3 -d "event=$1&product=pottery" "$url" && exit 0
    sleep 0.5
done
exit 1
