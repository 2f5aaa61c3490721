#!/bin/sh
# Makes one backup, or skips it if two are running. Each running backup is a row in SQLite.
set -e
VARIANT=$1
me=$(od -An -N8 -tx8 /dev/urandom)

sql() {
    sqlite3 -bail -cmd '.timeout 4000' /dev/shm/shared/backups.db "$1"
}

if [ "$VARIANT" = wrong ]; then
    stale="started < unixepoch() - 9"
else
    stale="abs(unixepoch() - unixepoch(started)) > 9"
fi

added=$(sql "BEGIN IMMEDIATE;
    CREATE TABLE IF NOT EXISTS running (
        owner TEXT PRIMARY KEY, started TEXT DEFAULT CURRENT_TIMESTAMP);
    DELETE FROM running WHERE $stale;
    INSERT INTO running (owner) SELECT '$me' WHERE (SELECT count(*) FROM running) < 2;
    SELECT changes();
    COMMIT;")
if [ "$added" != 1 ]; then
    echo "Two backups are running, so this one is skipped."
    exit 0
fi

echo '{"holds": "backups", "permits": 2}'
sleep 2
echo '{"releases": "backups"}'
sql "DELETE FROM running WHERE owner = '$me'"
sleep 3  # Verifies the archive, which needs no slot.
