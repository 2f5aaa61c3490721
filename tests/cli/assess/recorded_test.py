#!/usr/bin/python3
"""recorded_test.py LOCKSTEP [TEST...]: a team's tests and a HAR file are the load of a test."""
import json
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

LOCKSTEP = sys.argv.pop(1)
RACE = "POST /notes/{id}/rename with POST /notes/{id}/tag"
DEPLOYMENT = """
services.db = { kind = "postgres", init = "schema.sql" }
test = { serializable = true }
[app]
command = "/usr/bin/python3 notes.py"
replicas = 2
ready.port = 8000
env.DATABASE_URL = "postgres://notes@localhost/notes"
"""


def entry(path, form, status=200, body="{}", headers=(), cookie="session=PlantedSession1"):
    sent = {"Cookie": cookie, "X-Api-Key": "PlantedKey4711"}
    return {
        "request": {
            "method": "POST", "url": "https://notes.example" + path,
            "headers": [{"name": name, "value": value} for name, value in sent.items()],
            "postData": {"mimeType": "application/x-www-form-urlencoded", "text": form}},
        "response": {
            "status": status, "content": {"text": body},
            "headers": [{"name": name, "value": value} for name, value in headers]}}


def visit(*actions):
    token = "csrf=PlantedCsrf1234"
    return json.dumps({"log": {"entries": [
        entry("/login", "user=seeded&password=Planted+Pa55%26word", 200,
              '{"csrf": "PlantedCsrf1234"}', [("Set-Cookie", "session=PlantedSession1")],
              "tracker=PlantedCookie9"),
        entry("/notes", token, 303, headers=[("Location", "/notes/417")]),
        *(entry(path, f"title=new&tag=red&{token}") for path in actions)]}})


class Case(unittest.TestCase):
    def setUp(self):
        self.app = Path(self.enterContext(tempfile.TemporaryDirectory())) / "app"
        shutil.copytree(Path(__file__).parent / "recorded", self.app)
        self.printed = ""

    def write(self, load, top="", app=""):
        (self.app / "lockstep.toml").write_text(f"{top}\n{DEPLOYMENT}{app}\n[[load]]\n{load}\n")

    def lockstep(self, *arguments, **variables):
        done = subprocess.run(
            [LOCKSTEP, *arguments], cwd=self.app, text=True, capture_output=True, check=False,
            env={"PATH": "/usr/bin:/bin", "LOCKSTEP_CACHE": self.app.parent / "cache", **variables})
        self.printed += done.stdout + done.stderr
        return done

    def result(self, *arguments, **variables):
        return json.loads(self.lockstep("test", "--json", *arguments, **variables).stdout)

    def races_in(self, result):
        return [finding["race"]["requests"] for finding in result["findings"]]


class Suite(Case):
    def test_requests_of_two_tests_race_and_the_finding_needs_no_tests(self):
        (self.app / "api.yaml").write_text(
            "paths: {'/notes/{note}/tag': {post: {}}, '/notes/{note}': {delete: {}}}")
        load = 'tests = "/usr/bin/python3 suite.py"'
        self.write(load, 'openapi = "api.yaml"')
        result = self.result("--faults", "none")
        self.assertEqual(self.races_in(result), [RACE])
        self.assertIn("FAIL: test_that_fails", result["warnings"][0])
        self.assertEqual(
            {one["endpoint"]: one["status"] for one in result["coverage"]["endpoints"]},
            {"POST /login": "raced", "POST /notes": "raced", "POST /notes/{id}/rename": "raced",
             "POST /notes/{id}/tag": "raced", "POST /reset": "raced",
             "DELETE /notes/{note}": "unreached"})
        again = self.result("--faults", "none")
        self.assertEqual([one["result"] for one in again["saved_findings"]], ["fails"])
        self.assertEqual(self.races_in(again), [RACE])

        (self.app / "suite.py").unlink()
        with (self.app / "notes.py").open("a") as source:
            source.write("# An unrelated edit.\n")
        finding = result["findings"][0]["saved"]
        self.write('post = "/reset"\n[[load]]\n' + load)
        self.assertEqual(self.result(finding)["status"], "risk")
        self.write(load, app='env.FIXED = "1"')
        self.assertEqual(self.result(finding)["status"], "pass")

    def test_a_fixture_in_redis_is_a_part_of_the_state(self):
        (self.app / "lockstep.toml").write_text("""
            services.cache = "redis"
            app = { command = "/usr/bin/python3 coupons.py", replicas = 2, ready.port = 8000 }
            load = [{ tests = "/usr/bin/python3 coupons.py test" }]""")
        self.assertEqual(self.races_in(self.result("--faults", "none")),
                         ["POST /coupons/{id} with itself"])

    def test_tests_that_send_no_request_give_no_pass(self):
        self.write('tests = "true"')
        self.assertRegex(self.lockstep("test").stdout, "^UNKNOWN.* sent no HTTP request to app")


class Visit(Case):
    def record(self, *actions):
        (self.app / "visit.har").write_text(visit(*actions))

    def test_its_race_is_found_and_its_secrets_reach_no_output(self):
        self.record("/notes/417/rename", "/notes/417/tag")
        self.write('har = "visit.har"')
        result = self.result("--faults", "none", "-o", "out", "--junit", "out.xml")
        self.assertEqual(self.races_in(result), [RACE])
        self.lockstep("test", "--dry-run", "-v", "-o", "dry")
        (self.app / "visit.har").unlink()
        finding = result["findings"][0]["saved"]
        self.assertEqual(self.result(finding)["status"], "unknown")
        self.assertIn("HAR_PASSWORD", self.printed)
        login = {"HAR_LOGIN_USER": "seeded", "HAR_PASSWORD": "Planted Pa55&word"}
        self.assertEqual(self.result(finding, **login)["status"], "risk")
        replayed = self.lockstep("replay", finding, **login)
        self.assertEqual((replayed.returncode, replayed.stdout[:4]), (1, "RISK"))
        self.assertIn("UPDATE notes", replayed.stdout)
        (self.app / "schema.sql").unlink()
        self.assertNotIn("Planted", self.printed)
        for file in self.app.rglob("*"):
            self.assertFalse(file.is_file() and b"Planted" in file.read_bytes(), file)

    def test_each_operation_of_one_path_and_each_set_of_fields_is_raced(self):
        har = json.loads(visit())
        token = "csrf=PlantedCsrf1234"
        har["log"]["entries"] += [
            entry("/notes", f"{token}&color=red", 303, headers=[("Location", "/notes/418")]),
            entry("/notes", f"{token}&unique_title=a", 303, headers=[("Location", "/notes/419")]),
            entry("/rpc", f"{token}&method=note.rename&note_id=417&title=new"),
            entry("/rpc", f"{token}&method=note.tag&note_id=417&tag=red")]
        (self.app / "visit.har").write_text(json.dumps(har))
        self.write('har = "visit.har"')
        self.assertEqual(
            self.races_in(self.result("--faults", "none")),
            ["POST /notes with itself", "POST /rpc note.rename with POST /rpc note.tag"])

    def test_a_request_that_cannot_be_replayed_is_named_and_forbids_a_pass(self):
        self.record("/notes/417/tag", "/notes/555/rename")
        self.write('har = "visit.har"')
        result = self.result("--faults", "none")
        self.assertEqual(result["status"], "unknown")
        self.assertIn("request 4 (POST /notes/{id}/rename) got 404 instead of 200",
                      result["warnings"][0])
        self.write('har = "visit.har"\nskip = "*/rename"')
        self.assertEqual(self.result("--faults", "none")["status"], "pass")

    def test_with_an_invariant_its_requests_get_faults(self):
        self.write('har = "visit.har"\n[[invariant]]\nsql = "SELECT count(*) FROM events"\n'
                   'equals.sql = "SELECT coalesce(sum(length(tags)), 0) / 3 FROM notes"\n'
                   '[[invariant]]\nsql = "SELECT count(*) FROM events"\nat_least = "{succeeded}"',
                   'duration = "2s"\nsettle = "0s"')
        (self.app / "visit.har").write_text(
            visit("/notes/417/tag-and-count").replace("title=new&tag=red", "tag=123"))
        self.assertEqual(self.result("--faults", "none")["status"], "pass")
        result = self.result("--faults", "client-crash", "--quick")
        self.assertEqual(result["status"], "bug")
        self.assertEqual(self.result(result["findings"][0]["saved"])["status"], "bug")

    def test_a_broken_file_is_refused_without_its_content(self):
        (self.app / "visit.har").write_text(visit()[:-40])
        self.write('har = "visit.har"')
        done = self.lockstep("test")
        self.assertEqual(done.returncode, 65)
        self.assertIn("visit.har", done.stderr)
        self.assertNotIn("Planted", done.stderr)


class Choice(Case):
    """Each visit of wallet.py has races that only the right choice of its requests shows."""

    def call(self, line, body=None, response=None, **headers):
        method, target = line.split()
        text = response if isinstance(response, str) else json.dumps(response or {"ok": True})
        cookie = headers.pop("set_cookie", None)
        return {
            "request": {
                "method": method, "url": "http://localhost:8000" + target,
                "headers": [{"name": name.replace("_", "-"), "value": value}
                            for name, value in headers.items()],
                **({"postData": {"mimeType": "application/json", "text": json.dumps(body)}}
                   if body else {})},
            "response": {"status": 200, "content": {"text": text},
                         "headers": [{"name": "Set-Cookie", "value": cookie}] if cookie else []}}

    def outcome(self, entries, app="", load=""):
        (self.app / "visit.har").write_text(json.dumps({"log": {"entries": entries}}))
        (self.app / "lockstep.toml").write_text(f"""
            services.cache = "redis"
            test = {{ serializable = true, faults = "none" }}
            [app]
            command = "/usr/bin/python3 wallet.py"
            replicas = 2
            ready.port = 8000
            {app}
            [[load]]
            har = "visit.har"
            {load}""")
        return self.result("--findings", "none")

    def assert_races(self, entries, endpoints):
        self.assertEqual(sorted(self.races_in(self.outcome(entries))),
                         sorted(f"{endpoint} with itself" for endpoint in endpoints))
        fixed = self.outcome(entries, 'env.FIXED = "1"')
        self.assertEqual(fixed["status"], "pass", fixed["summary"])

    def test_a_request_whose_repeat_is_ignored_gets_a_rival_with_another_key(self):
        first, second = (f"{digit * 8}-7a4d-4e9b-b6c2-1d5e8f0a9c37" for digit in "12")
        self.assert_races([
            self.call("POST /add/pair", Idempotency_Key=first),
            self.call("POST /add/pair", Idempotency_Key=first),
            self.call("POST /add/pair", Idempotency_Key=second),
            self.call("POST /add/header", Idempotency_Key=first),
            self.call(f"POST /add/query?once={first}"),
            self.call("GET /form", response={"nonce": "5e8f0a9c377a4d4e"}),
            self.call("POST /add/form", {"nonce": "5e8f0a9c377a4d4e"})],
            ["POST /add/pair", "POST /add/header", "POST /add/query", "POST /add/form"])

    def test_no_case_and_no_body_of_a_short_visit_is_left_out(self):
        fields = "name city street phone title theme language credit".split()
        self.assert_races([
            *(self.call("POST /profile", {field: 2}) for field in fields),
            *(self.call("POST /withdraw", {"amount": amount}) for amount in (1, 2, 3, 60)),
            self.call("GET /click"), self.call("GET /pixel"), self.call("GET /logo")],
            ["POST /profile", "POST /withdraw", "GET /click", "GET /pixel"])

    def test_two_copies_keep_a_session_that_the_request_does_not_need(self):
        session = "sid=9f2c41d07be35a68"
        self.assert_races([self.call("GET /", set_cookie=session),
                           self.call("POST /spend", Cookie=session)], ["POST /spend"])

    def test_two_users_who_met_in_the_recording_meet_in_a_race(self):
        ann, bob = "sid=9f2c41d07be35a68", "sid=0c1d4e07f3b9a5c6"
        self.assert_races([
            self.call("GET /", set_cookie=ann), self.call("POST /vote", Cookie=ann),
            self.call("GET /", set_cookie=bob), self.call("POST /vote", Cookie=bob)],
            ["POST /vote"])

    def test_an_error_with_the_status_of_a_success_forbids_a_pass(self):
        entries = [
            self.call("POST /profile", {"name": 2}),
            self.call("POST /ticket", response={"id": 417, "code": "qzvbnmkw", "at": "8 Jan 2020"}),
            self.call("POST /expired/flag"),
            self.call("POST /expired/logged"),
            self.call("GET /expired/page", response="<h1>Wallet</h1><p>You got your bonus.</p>"),
            self.call("GET /missing")]
        result = self.outcome(entries)
        self.assertEqual(result["status"], "unknown")
        self.assertEqual(
            {one["endpoint"] for one in result["coverage"]["endpoints"]
             if one["status"] == "not-replayed"},
            {"POST /expired/flag", "GET /expired/page", "GET /missing"})
        skipped = 'skip = ["*/flag", "*/page", "GET /missing"%s]'
        result = self.outcome(entries, load=skipped % "")
        self.assertEqual(result["status"], "unknown")
        self.assertIn("POST /expired/logged (request 4)", result["summary"])
        self.assertEqual(self.outcome(entries, load=skipped % ', "*/logged"')["status"], "pass")


class Login(Case):
    def test_loads_share_it_and_capture_a_part_of_a_header(self):
        self.write("""steps = [
              { post = "/notes", body = "csrf={csrf}", accept = [303], capture.note = "path:2" },
              { post = "/notes/{note}/tag", body = "csrf={csrf}&tag=a" }]
            [[load]]
            post = "/notes"
            body = "csrf={csrf}"
            accept = [303]
            [login]
            setup.post = "/login"
            setup.body = "user=seeded&password=Planted+Pa55%26word"
            setup.capture.csrf = "json:csrf"
            """, 'duration = "1s"')
        self.assertRegex(self.result("--dry-run")["load"][0], r"^[1-9]\d* succeeded, 0 failed, 0 ")


unittest.main()
