"""Keeps a record in a row, and a log in the rows of one name, in PostgreSQL or MariaDB."""

import values
from store import Conflict, Store


class Connection:
    def send(self, statement, parameters=None):
        """Returns the first row of a query, or else the number of changed rows."""
        with self.driver.cursor() as cursor:
            try:
                cursor.execute(statement, parameters)
            except Exception as error:
                if self.is_conflict(error):
                    raise Conflict from error
                raise
            return cursor.fetchone() if cursor.description else cursor.rowcount

    def close(self):
        self.driver.close()


class Postgres(Connection):
    BEGIN = ["BEGIN ISOLATION LEVEL {}"]
    NEXT_NUMBER = "SELECT nextval('{}')"

    def __init__(self, host="db"):
        import psycopg2

        self.driver = psycopg2.connect(host=host, user="postgres", sslmode="disable")
        self.driver.autocommit = True

    def is_conflict(self, error):
        return getattr(error, "pgcode", None) in ("40001", "40P01")


class MariaDb(Connection):
    BEGIN = ["SET TRANSACTION ISOLATION LEVEL {}", "BEGIN"]
    NEXT_NUMBER = "SELECT NEXTVAL({})"

    def __init__(self, path=None):
        import pymysql

        self.driver = pymysql.connect(
            host="db", unix_socket=path, user="root", database="test", autocommit=True)

    def is_conflict(self, error):
        return error.args[:1] == (1213,)


def text_of(value):
    return None if value is None else str(value).replace(" ", "T", hasattr(value, "year"))


class SqlStore(Store):
    in_transaction = False

    def read(self, name):
        return text_of(self.on(name, "SELECT value FROM {table} WHERE name = %(name)s")[0])

    def read_together(self, *names):
        parts = [name.split(":") for name in names]
        columns = [f"(SELECT value FROM {table} WHERE name = %s)" for table, _ in parts]
        row = self.send("SELECT " + ", ".join(columns), [key for _, key in parts])
        return [text_of(value) for value in row]

    def write(self, name, value, note=None):
        changes = "value = %(value)s" + (", note = %(note)s" if note else "")
        self.update(name, changes, value=value, note=note)

    def grow(self, *names, limit=None):
        """Changes nothing and returns False if the first value has reached the limit."""
        if len(names) > 1 and not self.in_transaction:
            return self.transaction(lambda db: db.grow(*names, limit=limit))
        condition = f" AND {self.kind.sql_size} < {limit}" if limit else ""
        fresh = self.kind.fresh(self)
        if not self.update(names[0], f"value = {self.kind.sql_grown}", condition, fresh=fresh):
            return False
        return all(self.grow(name) for name in names[1:])

    def annotate(self, name, note):
        self.update(name, "note = %(note)s", note=note)
        return True

    def count(self, log):
        return self.on(log, "SELECT count(*) FROM {table} WHERE name = %(name)s")[0]

    def last(self, log):
        row = self.on(log, "SELECT value FROM {table} WHERE name = %(name)s "
                           "ORDER BY id DESC LIMIT 1")
        return text_of(row[0]) if row else None

    def append(self, log, value):
        now = values.stamp() if self.has_updated_at else None
        self.on(log, "INSERT INTO {table} (name, value, updated_at) "
                     "VALUES (%(name)s, %(value)s, %(now)s)", value=value, now=now)

    def next_number(self):
        return self.send(self.connection.NEXT_NUMBER.format(self.sequence))[0]

    def start_session(self, name, user):
        self.on(name, "INSERT INTO {table} (name, note) VALUES (%(name)s, %(user)s)", user=user)

    def user_of(self, session):
        row = self.on(session, "SELECT note FROM {table} WHERE name = %(name)s")
        return row and row[0]

    def refresh(self, session):
        self.on(session, "UPDATE {table} SET updated_at = %(now)s WHERE name = %(name)s",
                now=values.stamp())

    def transaction(self, work, is_checked=False):
        self.begin("SERIALIZABLE" if is_checked else "READ COMMITTED")
        try:
            result = work(self)
            self.end("COMMIT")
        except Conflict:
            self.end("ROLLBACK")
            raise
        return result

    def acquire(self, lock):
        self.begin("READ COMMITTED")
        self.send("SELECT name FROM locks WHERE name = %s FOR UPDATE", [lock])

    def release(self, lock):
        self.end("COMMIT")

    def begin(self, level):
        for statement in self.connection.BEGIN:
            self.send(statement.format(level))
        self.in_transaction = True

    def end(self, statement):
        self.send(statement)
        self.in_transaction = False

    def update(self, name, changes, condition="", **parameters):
        if self.has_updated_at:
            changes += ", updated_at = %(now)s"
        statement = f"UPDATE {{table}} SET {changes} WHERE name = %(name)s{condition}"
        return self.on(name, statement, now=values.stamp(), **parameters)

    def on(self, name, statement, **parameters):
        table, key = name.split(":")
        return self.send(statement.replace("{table}", table), {"name": key, **parameters})

    def send(self, statement, parameters=None):
        """A single statement can be the victim of another transaction's deadlock too."""
        while True:
            try:
                return self.connection.send(statement, parameters)
            except Conflict:
                if self.in_transaction:
                    raise
