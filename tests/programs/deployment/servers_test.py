#!/usr/bin/python3
"""servers_test.py LOCKSTEP [TEST...]: which server a service runs, and what is read from it."""
import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

LOCKSTEP = sys.argv.pop(1)
DEBIAN = "/usr/bin:/usr/sbin"


class Case(unittest.TestCase):
    stack = None

    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.directory.chmod(0o755)
        self.path = DEBIAN
        if self.stack:
            programs = Path(os.environ.get("LOCKSTEP_STACKS", "/nonexistent"), self.stack, "bin")
            if not programs.is_dir():
                self.skipTest(f"needs $LOCKSTEP_STACKS/{self.stack}")
            self.path = f"{programs}:{DEBIAN}"

    def project(self, service, command, rest="", duration="2s", **files):
        for name, text in files.items():
            (self.directory / name.replace("_", ".")).write_text(text)
        (self.directory / "lockstep.toml").write_text(
            f'duration = "{duration}"\nsettle = "0s"\nservices.db = {service}\n'
            f"app.command = '''{command}'''\n{rest}")

    def lockstep(self, *words):
        done = subprocess.run([LOCKSTEP, *words, "--json"], cwd=self.directory,
                              env={**os.environ, "PATH": self.path}, stdout=subprocess.PIPE)
        return json.loads(done.stdout)

    def dry_run(self, status="ready"):
        result = self.lockstep("test", "--dry-run")
        self.assertEqual(result.get("status"), status, result)
        return result

    def events(self):
        self.outcome = self.lockstep("run", "lockstep.toml", "--export", "events=events.jsonl")
        events = map(json.loads, (self.directory / "events.jsonl").read_text().splitlines()[1:])
        return [one for one in events
                if one["client"] == "app-1" and one["server"] and one["action"] != "setup"]


def invariant(key, query, value):
    return f"[[invariant]]\n{key} = '''{query}'''\nequals = {value}\n"


def effects(event):
    return [f"{one['kind']} {one['object']}" for one in event["accesses"] if one["has_effect"]]


class Redis(Case):
    def test_a_server_that_logs_nothing_is_asked(self):
        self.project('{ kind = "redis", args = ["--loglevel", "warning"] }',
                     "redis-cli -h db INCR n", invariant("redis", "GET n", 1))
        self.assertRegex(self.dry_run()["servers"][0], r"db runs redis-server \d+\.\d+")

    def test_ready_replaces_the_question(self):
        self.project('{ kind = "redis", ready.says = "never" }', "redis-cli -h db INCR n")
        self.assertIn('print "never"', self.dry_run("unknown")["summary"])

    def test_the_server_names_the_keys_that_the_table_lacks(self):
        self.project('{ kind = "redis", password = "pw" }', "redis-cli -h db -a pw <in.txt",
                     in_txt="GEOADD a 1 1 x\nGEORADIUS a 1 1 5 km STORE b\nMEMORY USAGE b\n"
                            "SWAPDB 0 1\n")
        self.assertEqual([effects(one) for one in self.events()[1:]],
                         [["read a", "overwrite b"], ["read b"], []])
        self.assertEqual(self.outcome["program_warnings"],
                         ["Lockstep did not see the effect of the unknown command SWAPDB"])


class Postgres(Case):
    def test_the_first_in_path_runs_although_it_logs_to_a_file(self):
        real = max(Path("/usr/lib/postgresql").glob("*/bin/postgres"))
        self.project('{ kind = "postgres", args = ["-c", "logging_collector=on"] }',
                     f"{real.parent}/psql -h db -U postgres -c 'CREATE TABLE t (n int)' "
                     "-c 'INSERT INTO t VALUES (1)'",
                     invariant("sql", "SHOW cluster_name", '"first"'),
                     postgres=f'#!/bin/sh\nexec {real} "$@" -c cluster_name=first\n')
        (self.directory / "postgres").chmod(0o755)
        self.path = f"{self.directory}:{DEBIAN}"
        self.assertRegex(self.dry_run()["servers"][0], rf"postgres \d+\.\d+ from {self.directory}")

    def test_a_dump_that_fails_names_the_version(self):
        self.project('{ kind = "postgres", init = "a.sql" }', "true", a_sql="SET new_setting = 0;")
        self.assertRegex(self.dry_run("unknown")["summary"], r"new_setting.*db runs postgres \d+")


class Postgres18(Case):
    stack = "pg18"

    def test_newer_syntax_is_read_or_named(self):
        locking = [f"SELECT id FROM t WHERE {condition} FOR UPDATE" for condition in (
            "id = 1_000", "id = 0x3E8", "id = 0o1750",
            "id = 1000 AND doc IS JSON OBJECT WITH UNIQUE KEYS AND doc IS NOT JSON ARRAY",
            "id = 1000 AND JSON_VALUE(doc::jsonb, '$.a' RETURNING int DEFAULT 1 ON EMPTY) = 1",
            "id = 1000 AND now() AT LOCAL IS DISTINCT FROM (SELECT NULL::timestamp)")]
        locking.append("SELECT id FROM t, (SELECT 1) WHERE id = 1000 FOR UPDATE OF t")
        writing = ["UPDATE t SET doc = JSON_OBJECT('a': 1) RETURNING WITH (OLD AS o) o.id",
                   "MERGE INTO t USING (SELECT 1 AS k) ON k = id WHEN NOT MATCHED BY SOURCE "
                   "THEN UPDATE SET doc = '{}' RETURNING merge_action()"]
        unread = "SELECT JSON_ARRAY(SELECT id FROM t FOR UPDATE)"
        self.project('{ kind = "postgres", init = "a.sql" }', "psql -h db -U postgres -f b.sql",
                     a_sql="SET transaction_timeout = 0;"
                           "CREATE TABLE t AS SELECT 1000 AS id, '{}' AS doc",
                     b_sql=";\n".join([*locking, *writing, unread]))
        events = self.events()
        self.assertEqual([one["status"] for one in events], ["ok"] * 10)
        for event in events[:len(locking)]:
            self.assertIn("t WHERE id = 1000", str(event["locks"]), event["text"])
        warnings = [one for one in self.outcome["program_warnings"] if "parsed" in one]
        self.assertEqual(len(warnings), 1, warnings)
        self.assertIn("SELECT JSON_ARRAY", warnings[0])


class Redis8(Case):
    stack = "redis8"

    def test_a_native_release_ends_a_lease(self):
        self.project('"redis"', "/usr/bin/python3 app.py", "app.replicas = 2", "3s", app_py="""
import os, time, redis
db = redis.Redis("db")
while True:
    owner = os.urandom(8).hex()
    if db.set("lock", owner, nx=True, px=3000):
        time.sleep(0.1)
        db.incr("n")
        db.execute_command("DELEX", "lock", "IFEQ", owner)
    time.sleep(0.13)""")
        result = self.lockstep("test", "--faults", "pause", "--quick", "-j1")
        self.assertEqual(result["status"], "risk", result)

    def test_the_server_says_how_keys_are_counted(self):
        self.project('"redis"', "redis-cli -h db MSETEX 2 a 1 b 2 EX 9")
        self.assertEqual(effects(self.events()[0]), ["overwrite a", "overwrite b"])


class Mysql(Case):
    stack = "mysql"
    server = r"mysqld \d[^,]*$"

    def test_accounts_and_all_of_unicode_load(self):
        client = 'mysql --no-defaults -h db -u ann "-p$DB_PASSWORD" test'
        self.project(
            '{ kind = "mysql", init = ["a.sql", "b.sql"] }', client + " -e 'UPDATE t SET n = 1'",
            """app.env = { DB_HOST = "db", DB_USER = "ann", DB_PASSWORD = "it's\\\\" }\n"""
            '[[invariant]]\nsql = "SELECT name FROM t"\neach = "at most once"\n'
            + invariant("sql", "SELECT sum(n * char_length(name)) FROM t", 3), "4s",
            a_sql="CREATE USER report IDENTIFIED BY 'x';\nGRANT SELECT ON *.* TO report, ann;",
            b_sql="CREATE TABLE t (name text, n int);"
                  "INSERT INTO t (name) VALUES ('ж'), ('👍'), ('🎉');")
        self.assertRegex(self.dry_run()["servers"][0], self.server)


@unittest.skipUnless(shutil.which("mariadbd", path=DEBIAN), "needs mariadb-server")
class Mariadb(Mysql):
    stack = None
    server = r"mariadbd \d.* stands in for mysql"

    def test_a_dump_that_fails_names_the_stand_in(self):
        self.project('{ kind = "mysql", init = "a.sql" }', "true",
                     a_sql="CREATE TABLE t (name text) COLLATE utf8mb4_ja_0900_as_cs_ks;")
        self.assertRegex(self.dry_run("unknown")["summary"], "collation.*" + self.server)


class Mongodb(Case):
    stack = "mongo"

    def test_the_id_does_not_stand_in_for_a_misspelled_field(self):
        self.project('"mongodb"', "/usr/bin/python3 app.py", """[[invariant]]
                mongodb = '{"find": "t", "projection": {"saet": 1}}'
                each = "at most once"
            """, app_py="""import pymongo
pymongo.MongoClient("db").test.t.insert_many([{"seat": 1}, {"seat": 1}])""")
        self.assertEqual(effects(self.events()[0]), ["create t"] * 2)
        verdict, = (one for one in self.outcome["verdicts"] if one["property"] == "invariants")
        self.assertEqual(verdict["status"], "unknown", verdict)

    def test_commands_have_their_effects_transactions_and_leases(self):
        self.project(
            '{ kind = "mongodb", init = "seed.json" }', "/usr/bin/python3 app.py",
            'app.env.URL = "mongodb://ann:pw@db/shop?replicaSet=main"\n'
            + invariant("mongodb", '{"count": "t", "query": {"n": 2}}', 1)
            + invariant("mongodb", '{"aggregate": "t", "pipeline": '
                        '[{"$group": {"_id": null, "n": {"$sum": "$n"}}}]}', 2)
            + """[[invariant]]
                mongodb = '{"find": "t", "projection": {"_id": 1}}'
                each = "exactly once"
                of.mongodb = '{"distinct": "t", "key": "_id"}'""", "3s",
            seed_json=json.dumps({"insert": "t", "documents": [{"_id": i, "n": 0}
                                                               for i in range(150)]}),
            app_py="""
import contextlib, datetime, os, time, bson, pymongo
client = pymongo.MongoClient(os.environ["URL"], maxIdleTimeMS=1)
db = client.shop
with client.start_session() as session:
    for end in session.commit_transaction, session.abort_transaction:
        session.start_transaction()
        db.t.update_one({"_id": 1}, {"$inc": {"n": 1}}, session=session)
        time.sleep(0.01)
        end()
unpooled = client.start_session()
for attempt in 1, 2:
    db.command("update", "t", updates=[{"q": {"_id": 1}, "u": {"$inc": {"n": 1}}}],
               txnNumber=bson.Int64(9), session=unpooled)
with contextlib.suppress(pymongo.errors.BulkWriteError):
    db.u.insert_many([{"_id": 1}, {"_id": 1}, {"_id": 2}])
db.u.update_one({"_id": 1}, {"$setOnInsert": {"n": 1}}, upsert=True)
db.u.find_one({"_id": 2})
db.u.delete_one({"_id": 1})
now = datetime.datetime.utcnow()
db.locks.find_one_and_update({"_id": "job", "until": {"$lte": now}},
                             {"$set": {"until": now + datetime.timedelta(0, 5)}}, upsert=True)
""")
        events = self.events()
        self.assertEqual([effects(one) for one in events], [
            ["adjust t"], [], ["adjust t"], [], [], ["adjust t"], ["create u"], [], [],
            ["remove u"], ["overwrite locks"]], self.outcome)
        self.assertNotEqual(events[0]["connection"], events[1]["connection"])
        self.assertEqual(events[0]["committed_by"], events[1]["index"])
        self.assertIsNone(events[2]["committed_by"])
        self.assertEqual(events[6]["code"], "11000")
        self.assertEqual(events[-1]["locks"][0]["lease_ns"], 5e9)
        verdict, = (one for one in self.outcome["verdicts"] if one["property"] == "invariants")
        self.assertEqual(verdict["status"], "holds", verdict)


if __name__ == "__main__":
    lacks_sandbox = subprocess.run(["unshare", "-Urmpf", "--mount-proc", "true"]).returncode != 0
    if lacks_sandbox and os.environ.get("LOCKSTEP_REQUIRE_PROGRAMS", "0") == "0":
        print("skipped: needs user namespaces")
        sys.exit(77)
    result = unittest.main(exit=False, verbosity=2).result
    for _, reason in result.skipped:
        print("skipped:", reason)
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
