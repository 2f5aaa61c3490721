"""Starts the real servers of labels_test.py, on unix sockets in a temporary directory."""

import contextlib
import glob
import importlib
import os
import shutil
import signal
import subprocess
import tempfile
import time

import project
import redis_store
import sql_store


class Redis:
    def __init__(self, connect):
        self.own, *self.connections = connect(), connect(), connect()

    def create(self, tables):
        self.reset()

    def reset(self):
        self.own.send(("FLUSHALL",))

    def has_waiter(self):
        return False  # A client polls for a lock, so the server does not know.

    def data(self):
        return {key: self.value_of(key) for key in self.own.send(("KEYS", "*"))}

    def value_of(self, key):
        kind = self.own.send(("TYPE", key))
        if kind == "hash":
            words = self.own.send(("HGETALL", key))
            return dict(zip(words[::2], words[1::2]))
        if kind == "set":
            return set(self.own.send(("SMEMBERS", key)))
        return self.own.send(("LRANGE", key, 0, -1) if kind == "list" else ("GET", key))


class Sql:
    WAITERS = {
        "postgres": "SELECT count(*) FROM pg_locks WHERE NOT granted",
        "mariadb": "SHOW GLOBAL STATUS LIKE 'Innodb_row_lock_current_waits'",
    }

    def __init__(self, store, connect):
        self.store, self.tables = store, {}
        self.own, *self.connections = connect(), connect(), connect()

    def create(self, tables):
        for table in self.tables:
            self.own.send(f"DROP TABLE {table}")
        self.own.send("DROP SEQUENCE IF EXISTS numbers, job_numbers")
        self.tables = tables
        for statement in project.schema_of(tables, self.store):
            self.own.send(statement)
        self.reset()

    def reset(self):
        for statement in [f"DELETE FROM {one}" for one in self.tables]:
            self.own.send(statement)
        for statement in project.rows_of(self.tables):
            self.own.send(statement)

    def has_waiter(self):
        return int(self.own.send(self.WAITERS[self.store])[-1]) > 0

    def data(self):
        """A log's IDs only give its order, because a transaction that is retried skips one."""
        data = {}
        with self.own.driver.cursor() as cursor:
            for table, (_, rows) in self.tables.items():
                order = "id" if rows is None else "name"
                columns = "name, value, note, updated_at"
                cursor.execute(f"SELECT {columns} FROM {table} ORDER BY {order}")
                data[table] = cursor.fetchall()
        return data


def program(name):
    places = [os.environ["PATH"], "/usr/sbin", *glob.glob("/usr/lib/postgresql/*/bin")]
    return shutil.which(name, path=os.pathsep.join(places)) or name


def commands_of(store, top):
    """Returns the commands that prepare and start a server."""
    if store == "redis":
        return [["redis-server", "--port", "0", "--unixsocket", f"{top}/socket", "--save", ""]]
    if store == "postgres":
        return [[program("initdb"), "-D", f"{top}/data", "-U", "postgres", "-A", "trust", "-N"],
                [program("postgres"), "-D", f"{top}/data", "-k", top, "-h", "", "-F"]]
    common = ["--no-defaults", f"--datadir={top}/data", "--innodb-log-file-size=4M"]
    return [[program("mariadb-install-db"), *common],
            [program("mariadbd"), *common, f"--socket={top}/socket", "--skip-networking",
             "--skip-grant-tables", "--innodb-flush-log-at-trx-commit=0"]]


def connected(store, top):
    if store == "redis":
        os.stat(f"{top}/socket")  # A failed attempt to connect would leave its socket open.
        return Redis(lambda: redis_store.Connection(f"{top}/socket"))
    if store == "postgres":
        return Sql(store, lambda: sql_store.Postgres(top))
    return Sql(store, lambda: sql_store.MariaDb(f"{top}/socket"))


@contextlib.contextmanager
def started(store):
    # The databases refuse to run as root, and `nobody` may be unable to reach TMPDIR.
    user = "nobody" if os.getuid() == 0 else None
    with tempfile.TemporaryDirectory(dir="/tmp") as top, open(f"{top}/log", "w+") as log:
        if user:
            shutil.chown(top, user)
        options = {"user": user, "cwd": top, "stdout": log, "stderr": log}
        *preparations, command = commands_of(store, top)
        for preparation in preparations:
            subprocess.run(preparation, check=True, **options)
        with subprocess.Popen(command, **options) as process:
            try:
                server = None
                while not server:
                    if process.poll() is not None:
                        log.seek(0)
                        raise RuntimeError(f"{command[0]} has ended:\n{log.read()}")
                    time.sleep(0.05)
                    # Each driver has its own error for a server that is still starting.
                    with contextlib.suppress(OSError, *driver_errors(store)):
                        server = connected(store, top)
                yield server
                for connection in server.own, *server.connections:
                    connection.close()
            finally:
                # On SIGTERM, PostgreSQL would wait for its clients.
                process.send_signal(signal.SIGINT if store == "postgres" else signal.SIGTERM)


def driver_errors(store):
    drivers = {"redis": [], "postgres": ["psycopg2"], "mariadb": ["pymysql"]}
    return [importlib.import_module(name).OperationalError for name in drivers[store]]
