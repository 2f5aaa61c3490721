#!/usr/bin/env bash
# dqlite writes its log with Linux AIO. It keeps an acknowledged write when all its servers lose
# power, and the run has one digest in separate processes.
# Usage: dqlite.sh LOCKSTEP
set -euo pipefail
lockstep=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export LOCKSTEP_CACHE=$work/cache
cd "$work"

cat >server.sh <<'END'
address() { getent ahostsv4 "$1" | head -n 1 | cut -d' ' -f1; }
own=$(address "$LOCKSTEP_NODE")
[ "$LOCKSTEP_NODE" = db-1 ] || set -- --join "$(address db-1):9001"
exec dqlite-demo --api "$own:8001" --db "$own:9001" --dir "$LOCKSTEP_DATA" "$@"
END
cat >client.sh <<'END'
curl -sf -X PUT -d kept http://db-1:8001/key
echo '{"holds": "job"}'
sleep 4
until curl -sf -m 2 http://db-2:8001/key | grep kept; do sleep 1; done
echo '{"releases": "job"}'
END
cat >scenario.toml <<'END'
schema_version = 2
lock = "deployment"
clients = 1
duration = "20s"
programs.directory = "."

[definition]
services.db = { replicas = 3, command = "sh server.sh", ready.port = 8001 }
app.command = "sh client.sh"

[[faults]]
kind = "power-loss"
targets = ["db:all"]
step = "granted"
lasts = "1s"
END

"$lockstep" run scenario.toml -o run
grep -q kept run/node.app-1.log
"$lockstep" replay run -q || [[ $? == 1 ]]  # It exits with 3 if the digest differs.
