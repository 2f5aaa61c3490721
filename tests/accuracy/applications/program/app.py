"""app.py web|job RACE GUARD VALUE STORE SESSION ADDITION: runs one generated application."""

import os
import sys
import time

import guards
import web
from additions import ADDITIONS, record_of_job
from races import RACES
from values import VALUES
from visit import LOGIN


def classes_of(store):
    """Returns the classes of the store and its connections. Imports are slow in a simulation."""
    if store == "redis":
        import redis_store

        return redis_store.RedisStore, redis_store.Connection
    import sql_store

    return sql_store.SqlStore, sql_store.Postgres if store == "postgres" else sql_store.MariaDb


def new_session_key():
    return os.urandom(16).hex()


class Application:
    def __init__(self, race, guard, value, store, session, addition):
        self.race, self.kind = RACES[race], VALUES[value]
        self.session, self.addition = session, addition
        self.store, self.connect = classes_of(store)
        self.guard = {**guards.WRONG, **guards.RIGHT}[guard]
        endpoints = self.race.visit + ADDITIONS[addition]
        self.routes = {(one.method, one.path): one for one in endpoints}

    def open(self, connection):
        return self.store(connection, self.kind, self.addition == "updated-at")

    def handle(self, connection, method, path, headers, body):
        """Returns the status, the headers and the data of the response."""
        db = self.open(connection)
        if (method, path) == ("POST", "/login"):
            return self.log_in(db, body)
        if (method, path) not in self.routes:
            return 404, {}, {"error": "not found"}
        if self.session != "none" and not self.resume_session(db, headers):
            return 401, {}, {"error": "log in first"}
        endpoint = self.routes[method, path]
        result = self.guard(db, endpoint) if endpoint in self.race.visit else endpoint.steps(db)
        if result is False:
            return 409, {}, {"error": "none left"}
        return 200, {}, result if isinstance(result, dict) else {"ok": True}

    def log_in(self, db, body):
        if body != LOGIN:
            return 401, {}, {"error": "wrong password"}
        key = new_session_key()
        db.start_session(f"sessions:{key}", "ann")
        if self.session == "cookie":
            return 200, {"Set-Cookie": f"sid={key}; Path=/; HttpOnly"}, {"ok": True}
        return 200, {}, {"token": key}

    def resume_session(self, db, headers):
        name, prefix = ("cookie", "sid=") if self.session == "cookie" else ("authorization", " ")
        db.session = "sessions:" + headers.get(name, "").partition(prefix)[2]
        if not db.user_of(db.session):
            return False
        if self.addition == "refresh":
            db.refresh(db.session)
        return True

    def run_job(self, connection):
        db = self.open(connection)
        db.sequence = "job_numbers"
        db.grow(record_of_job(self.race))


def main(role, *choices):
    application = Application(*choices)
    pool = [application.connect()]

    def handle(*request):
        try:
            connection = pool.pop()
        except IndexError:
            connection = application.connect()
        response = application.handle(connection, *request)
        pool.append(connection)  # After an error, its state is unknown, so it is dropped.
        return response

    if role == "web":
        web.serve(handle)
    while True:
        time.sleep(1)
        application.run_job(pool[0])


if __name__ == "__main__":
    main(*sys.argv[1:])
