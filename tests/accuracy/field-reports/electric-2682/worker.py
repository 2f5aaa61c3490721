"""Consumes a replication stream on one replica. This is a reconstruction of the reported design."""

import time

import psycopg2


def serve():
    connection = psycopg2.connect("")
    connection.autocommit = True
    cursor = connection.cursor()
    cursor.execute("SELECT pg_advisory_lock(hashtext('replication_slot'))")
    print('{"holds": "slot"}', flush=True)
    try:
        while True:
            time.sleep(2)
            cursor.execute("SELECT pg_current_wal_lsn()")
    finally:
        print('{"lost": "slot"}', flush=True)
        connection.close()


while True:
    try:
        serve()
    except psycopg2.Error as error:
        print(error, flush=True)
    time.sleep(2)
