# Library: MariaDB's GET_LOCK with PyMySQL
# Install: pypi PyMySQL==1.2.4
# Service: mariadb
# Source:  https://mariadb.com/kb/en/get_lock/
# Claims:  connection
import pymysql

from worker import change, repeat


def once() -> None:
    connection = pymysql.connect(host="mariadb", user="worker", autocommit=True)
    with connection, connection.cursor() as cursor:

        def is_true(query: str) -> bool:
            cursor.execute(query)
            return bool(cursor.fetchone() == (1,))

        if is_true("SELECT GET_LOCK('job', 600)"):
            change(lambda: is_true("SELECT IS_USED_LOCK('job') = CONNECTION_ID()"))
            cursor.execute("SELECT RELEASE_LOCK('job')")


repeat(once)
