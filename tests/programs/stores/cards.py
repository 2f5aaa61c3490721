"""cards.py VARIANT: two processes redeem a gift card in the database that $CONNECT opens.

"racy" reads outside the transaction, "split" commits twice, and "right" does neither.
"""
import importlib
import os
import socket
import sys

VARIANT = sys.argv[1]
driver = importlib.import_module(os.environ["DRIVER"])
IS_SQLITE = driver.__name__ == "sqlite3"


def connect():
    connection = eval(f"driver.connect({os.environ['CONNECT']})")
    if IS_SQLITE:
        connection.isolation_level = None
        connection.executescript(os.environ["PRAGMAS"])
    elif driver.__name__ == "psycopg2":
        connection.autocommit = True
    return connection.cursor()


def redeem(sql):
    begin = "BEGIN IMMEDIATE" if IS_SQLITE else "BEGIN"
    if VARIANT != "racy":
        sql.execute(begin)
    sql.execute("SELECT balance FROM card" + ("" if IS_SQLITE else " FOR UPDATE"))
    balance = sql.fetchall()[0][0]
    if VARIANT == "racy":
        sql.execute(begin)
    sql.execute(f"UPDATE card SET balance = {balance - 1}")
    if VARIANT == "split":
        sql.execute("COMMIT")
        sql.execute(begin)
    sql.execute("INSERT INTO redemption VALUES (1)")
    sql.execute("COMMIT")


if IS_SQLITE:
    connect().executescript("""BEGIN IMMEDIATE;
        CREATE TABLE IF NOT EXISTS card AS SELECT 1000 AS balance;
        CREATE TABLE IF NOT EXISTS redemption (card int); COMMIT""").connection.close()
listener = socket.create_server(("", 8000))
os.fork()
cursor = None
while True:
    with listener.accept()[0] as client:
        client.recv(4096)
        try:
            cursor = cursor or connect()
            redeem(cursor)
            status = b"200 OK"
        except driver.Error as error:
            print(error)
            cursor = None
            status = b"500 Error"
        client.sendall(b"HTTP/1.0 %s\r\nContent-Length: 0\r\n\r\n" % status)
