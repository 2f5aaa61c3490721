"""Bills each tenant once, under a named MariaDB lock. A tenant that stays busy is skipped."""
import sys
import time

import pymysql

VARIANT = sys.argv[1]

connection = pymysql.connect(host="mariadb", user="root", autocommit=True,
                             connect_timeout=5, read_timeout=8, write_timeout=8)
cursor = connection.cursor()
# The server frees the locks of a client that disappears.
cursor.execute("SET SESSION wait_timeout = 10")
for tenant in ("acme", "globex", "initech"):
    name = f"billing-{tenant}"
    cursor.execute("SELECT GET_LOCK(%s, 3)", (name,))
    row = cursor.fetchone()
    acquired = bool(row) if VARIANT == "wrong" else row[0] == 1
    if not acquired:
        continue
    print('{"holds": "%s"}' % name, flush=True)
    time.sleep(1.2)
    print('{"releases": "%s"}' % name, flush=True)
    cursor.execute("SELECT RELEASE_LOCK(%s)", (name,))
connection.close()
