#!/usr/bin/python3
"""visit_test.py LOCKSTEP [TEST...]: a recording leaks no value, and loses no request unnoticed."""
import base64
import json
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

LOCKSTEP = sys.argv.pop(1)
DEPLOYMENT = """
services.cache = "redis"
test = { serializable = true, faults = "none" }
app = { command = "/usr/bin/python3 echo.py", replicas = 2, ready.port = 8000 }
[[load]]
"""


def entry(url, body=None, status=200, kind="text/plain", **headers):
    request = {"method": "GET" if body is None else "POST",
               "url": url if "//" in url else "http://localhost:8000" + url,
               "headers": [{"name": name.replace("_", "-"), "value": value}
                           for name, value in headers.items()],
               "postData": {"mimeType": kind, "text": body}}
    return {"request": request, "response": {"status": status}}


class Recording(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.app = self.root / "app"
        self.app.mkdir()
        shutil.copy(Path(__file__).parent / "recorded/echo.py", self.app)

    def record(self, *entries, load='har = "visit.har"'):
        (self.app / "visit.har").write_text(json.dumps({"log": {"entries": entries}}))
        (self.app / "lockstep.toml").write_text(f"{DEPLOYMENT}{load}\n")

    def result(self, *arguments, **variables):
        done = subprocess.run(
            [LOCKSTEP, "test", "--json", "-j1", *arguments], cwd=self.app, text=True, check=False,
            capture_output=True,
            env={"PATH": "/usr/bin:/bin", "LOCKSTEP_CACHE": self.root / "cache", **variables})
        return json.loads(done.stdout)

    def test_a_value_that_the_application_repeats_reaches_no_file_and_is_replayed(self):
        bodies = ["<a><wort>Planted-in-xml</wort></a>", "zahl: 7172"]
        self.record(entry("/count/a", bodies[0], kind="text/xml", content_encoding="deflate"),
                    entry("/count/b", bodies[1]))
        result = self.result("-o", "out")
        self.assertEqual(result["status"], "risk")
        self.assertEqual(self.result("lockstep-findings")["status"], "risk")
        (self.app / "visit.har").unlink()
        (self.app / "echo.py").rename(self.root / "echo.py")
        forms = ["Planted", "[^0-9a-f.]7172[^0-9a-f]",
                 *(base64.b64encode(body.encode()).decode()[:12] for body in bodies)]
        for file in filter(Path.is_file, self.app.rglob("*")):
            self.assertIsNone(re.search("|".join(forms), file.read_text(errors="replace")), file)

        fixed = (self.root / "echo.py").read_text().replace(
            "store.set(key, int(store.get(key) or 0) + 1)", "store.incr(key)")
        (self.app / "echo.py").write_text(fixed)
        without_file = self.result("lockstep-findings")
        self.assertEqual(without_file["status"], "unknown")
        self.assertRegex(without_file["tests"][0]["remedy"], "HAR_[AB]_BODY")
        self.assertEqual(
            self.result("lockstep-findings", HAR_A_BODY=bodies[0], HAR_B_BODY=bodies[1])["status"],
            "pass")

    def test_the_passwords_of_two_users_do_not_name_operations(self):
        self.record(*(entry("/login", body, kind="application/x-www-form-urlencoded")
                      for body in ("user=ann&wort=geheim", "user=bob&wort=parole")))
        endpoints = self.result("--findings", "none")["coverage"]["endpoints"]
        self.assertEqual([one["endpoint"] for one in endpoints], ["POST /login"])

    def test_a_script_that_writes_and_a_write_without_a_response_are_raced(self):
        for one in entry("/count/pixel.js"), entry("/count", "a", status=0):
            self.record(one)
            self.assertEqual(self.result("--findings", "none")["status"], "risk")

    def test_another_origin_forbids_a_pass_until_the_suggested_line_is_pasted(self):
        entries = entry("/visit", "planted"), entry("/app.js"), entry("https://cdn.example/a.js")
        self.record(*entries)
        result = self.result()
        self.assertEqual(result["status"], "unknown")
        line = re.search("skip = .*", result["remedy"]).group()
        self.record(*entries, load=f'har = "visit.har"\n{line}')
        self.assertEqual(self.result()["status"], "pass")

    def test_a_large_request_of_the_tests_forbids_a_pass(self):
        self.record(load='tests = "/usr/bin/python3 echo.py test"')
        result = self.result()
        self.assertEqual(result["status"], "unknown")
        self.assertIn('skip = ["POST /upload"]', result["remedy"])


unittest.main()
