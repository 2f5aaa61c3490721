#!/usr/bin/python3 -B
"""stores_test.py LOCKSTEP [TEST...]: stores behind TLS, behind a unix socket, and in SQLite."""
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
from slow import slow  # noqa: E402

LOCKSTEP = sys.argv.pop(1)
TLS = 'tls = { cert = "cert.pem", key = "key.pem" }'
ADDS_UP = "SELECT (SELECT balance FROM card) + (SELECT count(*) FROM redemption) = 1000"
SCHEMA = "CREATE TABLE card AS SELECT 1000 AS balance; CREATE TABLE redemption (card int);"
REDIS_WITH_TLS = ("redis-server --protected-mode no --port 0 --tls-port 6379 --tls-auth-clients no "
                  "--tls-cert-file cert.pem --tls-key-file key.pem")


def cards(variant, driver, connect, service="", pragmas="", invariant="", query=ADDS_UP, app=""):
    return f"""duration = "3s"
        settle = "1s"
        {service and f'services.db = {{ init = "schema.sql", {service} }}'}
        [app]
        command = "/usr/bin/python3 cards.py {variant}"
        ready.port = 8000
        env = {{ DRIVER = "{driver}", CONNECT = "{connect}", PRAGMAS = "{pragmas}" }}
        {app}
        [[load]]
        post = "/redeem"
        interval = "400ms"
        [[invariant]]
        name = "adds up"
        sql = "{query}"
        {invariant}"""


def counter(arguments, service="", first=""):
    return f"""{service and f"services.db = {{ {service} }}"}
        app.command = "{first}/usr/bin/python3 counter.py {arguments}"
        app.replicas = 2"""


class Case(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        shutil.copytree(Path(__file__).parent, cls.directory, dirs_exist_ok=True)
        (cls.directory / "schema.sql").write_text(SCHEMA)
        for prefix in "", "other-":
            subprocess.run(
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db "
                f"-keyout {prefix}key.pem -out {prefix}cert.pem".split(),
                cwd=cls.directory, check=True, capture_output=True)

    def lockstep(self, project, *arguments):
        (self.directory / "lockstep.toml").write_text(project)
        shutil.rmtree(self.directory / "lockstep-findings", ignore_errors=True)
        return subprocess.run([LOCKSTEP, *arguments], cwd=self.directory, text=True,
                              capture_output=True)

    def said(self, project, *arguments):
        done = self.lockstep(project, *(arguments or ["run", "."]))
        return " ".join((done.stdout + done.stderr).split())

    def requests(self, project, status="PASS"):
        said = self.said(project, "run", ".", "--export", "events=events.jsonl")
        self.assertRegex(said, f"^{status}")
        self.assertNotIn("cannot read", said)
        events = map(json.loads, (self.directory / "events.jsonl").read_text().splitlines()[1:])
        return "\n".join(f"{one['text']} -> {one['reply']}" for one in events
                         if one["client"] == "app-1")

    def result(self, project, faults, status):
        done = self.lockstep(project, "test", "--quick", "--json", "-q", "-j1", "--faults", faults)
        result = json.loads(done.stdout)
        self.assertEqual(result["status"], status, result)
        return result

    def expect_one_digest(self, project):
        runs = [self.lockstep(project, "run", ".", "--json") for _ in range(10)]
        self.assertEqual({run.returncode for run in runs}, {0})
        self.assertEqual(len({json.loads(run.stdout)["digest"] for run in runs}), 1)

    def expect_same_bug(self, plain, encrypted):
        """Only a failed statement shows this bug, so the fault must work inside TLS."""
        def summary(project):
            finding = self.result(project, "sql-error", "bug")["findings"][0]
            saved = (self.directory / "lockstep-findings/data-damage/scenario.toml").read_text()
            return (re.search("Interrupted job.*", finding["cause"])[0], finding["fix"]["text"],
                    re.search("point = .*", saved)[0])
        self.assertEqual(summary(plain), summary(encrypted))


class Tls(Case):
    def own_server(self, tls):
        service = f'command = "{REDIS_WITH_TLS}", ready.port = 6379{tls}'
        return counter("rediss://db?ssl_cert_reqs=none", service)

    def test_redis_is_read_in_the_version_that_both_sides_have(self):
        for client, server, version in ("", "", 3), ("1.2", "", 2), ("", "TLSv1.2", 2):
            service = f'kind = "redis", {TLS}, args = ["--tls-protocols", "{server}"]'
            requests = self.requests(counter("rediss://db " + client, service))
            self.assertRegex(requests, rf"(?s)INCRBY count 1 -> \d.*SET TLSv1.{version}")

    @slow
    def test_a_server_with_its_own_command_needs_only_its_key(self):
        self.assertIn("INCRBY", self.requests(self.own_server(', tls.key = "key.pem"')))

    @slow
    def test_without_the_key_the_result_says_that_it_is_not_read(self):
        self.assertIn("cannot read a connection to db", self.said(self.own_server("")))

    def test_a_wrong_key_is_named(self):
        self.assertRegex(self.said(self.own_server(', tls.key = "other-key.pem"')),
                         "^UNKNOWN.*key does not belong")

    @slow
    def test_a_client_still_rejects_a_certificate_that_it_does_not_trust(self):
        service = 'kind = "redis", tls = { cert = "other-cert.pem", key = "other-key.pem" }'
        self.assertIn("CERTIFICATE_VERIFY_FAILED", self.said(counter("rediss://db", service)))

    @slow
    def test_a_connection_with_a_client_certificate_stays_encrypted(self):
        service = (f'kind = "redis", {TLS}, '
                   'args = ["--tls-auth-clients", "yes", "--tls-ca-cert-file", "cert.pem"]')
        for version in "1.2", "":
            project = counter(f"'rediss://db?ssl_certfile=cert.pem&ssl_keyfile=key.pem' {version}",
                              service) + '\ninvariant = [{ redis = "GET count", equals = 6 }]'
            self.assertRegex(self.said(project), "^PASS.*cannot read")
        self.assertRegex(self.said("read_tls = false\n" + project), "^PASS.*cannot read")

    @slow
    def test_postgres_accepts_scram_with_channel_binding(self):
        (self.directory / "scram.sql").write_text(SCHEMA + """
            CREATE ROLE bound SUPERUSER LOGIN PASSWORD 'sesame';
            COPY (VALUES ('hostssl all bound all scram-sha-256'), ('host all postgres all trust'))
            TO '/var/tmp/lockstep-data/cluster/pg_hba.conf';""")
        (self.directory / "dsn").write_text(
            "host=db dbname=postgres user=bound password=sesame channel_binding=require "
            "sslmode=verify-full sslrootcert=cert.pem")
        project = cards("right", "psycopg2", "open('dsn').read()", f'kind = "postgres", {TLS}')
        self.assertIn("FOR UPDATE -> 1000", self.requests(project.replace("schema", "scram")))


class UnixSockets(Case):
    def test_a_store_on_the_same_node_is_read(self):
        project = counter("unix:///tmp/own.sock",
                          first="redis-server --port 0 --unixsocket /tmp/own.sock & ")
        self.assertRegex(self.requests(project), "(?s)INCRBY count 1 -> 3.*GET large -> .?0123")

    def test_a_service_at_its_usual_socket_is_read(self):
        project = counter("unix:///run/lockstep-test/redis.sock", 'kind = "redis"')
        self.assertIn("INCRBY count 1", self.requests(project))


def on_sqlite(variant, mode="WAL", file="cards.db", **more):
    """Without syncs, only the locks show where a transaction ends."""
    return cards(variant, "sqlite3", f"'{file}'", **{
        "pragmas": f"PRAGMA journal_mode = {mode}; PRAGMA synchronous = OFF",
        "invariant": f'sqlite = "{file}"', **more})


class Sqlite(Case):
    def test_a_transaction_shows_its_locks_and_syncs(self):
        for mode, steps in (("WAL", "READ LOCK COMMIT SYNC UNLOCK"),
                            ("DELETE", "READ LOCK EXCLUSIVE SYNC SYNC SYNC COMMIT UNLOCK")):
            requests = self.requests(on_sqlite("right", pragmas=f"PRAGMA journal_mode = {mode}"))
            self.assertIn(steps, " ".join(re.findall(r"SQLite (\w+)", requests)))

    def test_locks_of_open_file_descriptions_show_a_transaction_too(self):
        requests = self.requests('app.command = "/usr/bin/python3 description_locks.py"', "UNKNOWN")
        self.assertEqual(re.findall(r"SQLite (\w+)", requests)[-4:],
                         ["READ", "LOCK", "EXCLUSIVE", "UNLOCK"])

    def test_a_read_outside_the_transaction_is_a_bug(self):
        finding = self.result(on_sqlite("racy"), "pause", "bug")["findings"][0]
        self.assertIn("BEGIN IMMEDIATE", finding["fix"]["text"])

    @slow
    def test_a_crash_between_two_commits_is_a_bug(self):
        finding = self.result(on_sqlite("split", "DELETE"), "client-crash", "bug")["findings"][0]
        self.assertIn("one transaction", finding["fix"]["text"])

    @slow
    def test_one_transaction_passes(self):
        self.result(on_sqlite("right"), "client-crash", "pass")

    def test_a_query_sees_the_simulated_date(self):
        self.assertRegex(self.said(on_sqlite("right", query="SELECT date() = '2023-11-14'")),
                         "^PASS")

    @slow
    def test_a_query_that_cannot_be_answered_says_why(self):
        for change, why in (({"invariant": 'sqlite = "card.db"'}, "application uses cards.db"),
                            ({"app": "replicas = 2"}, "each replica has its own"),
                            ({"query": "SELECT 1 FROM cart"}, "no such table"),
                            ({"query": "SELECT random() > 0"}, "not authorized"),
                            ({"query": "SELECT date('now', 'localtime') > ''"}, "local time"),
                            ({"query": "VACUUM INTO 'copy.db'"}, "authoriz")):
            self.assertRegex(self.said(on_sqlite("right", **change)), "^UNKNOWN.*" + why)


class Thorough(Case):
    def test_tls_gives_one_digest_in_ten_processes(self):
        self.expect_one_digest(counter("rediss://db", f'kind = "redis", {TLS}'))

    def test_sqlite_gives_one_digest_in_ten_processes(self):
        self.expect_one_digest(on_sqlite("right"))

    def test_postgres_has_the_same_point_and_cause_with_tls(self):
        self.expect_same_bug(*(
            cards("split", "psycopg2", f"'host=db user=postgres sslmode={mode}'",
                  f'kind = "postgres", {TLS}') for mode in ("disable", "require")))

    def test_mariadb_is_read_after_its_upgrade(self):
        connect = "**dict(host='db', user='root', database='test', ssl_ca='cert.pem')"
        project = cards("right", "pymysql", connect, f'kind = "mariadb", database = "test", {TLS}')
        self.assertIn("FOR UPDATE -> 1000", self.requests(project))
        self.assertRegex(self.said("read_tls = false\n" + project), "^PASS.*cannot read")

    def test_mariadb_has_the_same_point_and_cause_with_tls(self):
        self.expect_same_bug(*(
            cards("split", "pymysql", f"**dict(host='db', user='root', database='test', {tls})",
                  f'kind = "mariadb", database = "test", {TLS}')
            for tls in ("", "ssl_ca='cert.pem'")))

    def test_replicas_that_share_a_sqlite_file_get_their_statuses(self):
        for variant, status in ("racy", "bug"), ("split", "bug"), ("right", "pass"):
            project = on_sqlite(variant, "DELETE", "/dev/shm/shared/cards.db", app="replicas = 2")
            self.result(project, "pause,client-crash", status)

    def test_a_query_never_sees_half_of_a_sqlite_transaction(self):
        for mode in "DELETE", "MEMORY", "WAL":
            project = on_sqlite("right", pragmas=f"PRAGMA journal_mode = {mode}")
            self.assertRegex(self.said(project.replace("400ms", "5ms") + '\nevery = "100ms"'),
                             "^PASS")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as cache:
        # Each new certificate would add prepared data to the user's cache.
        os.chmod(cache, 0o755)
        os.environ["LOCKSTEP_CACHE"] = cache
        unittest.main()
