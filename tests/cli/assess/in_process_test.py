#!/usr/bin/python3
"""in_process_test.py LOCKSTEP [TEST...]: unchanged tests with a test client are the load."""
import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

LOCKSTEP = sys.argv.pop(1)
PYTEST = "/usr/bin/python3 -m pytest -p no:cacheprovider -k"
FLASK = "/usr/bin/gunicorn -b 0.0.0.0:8000 'coupons:with_flask()'"
FASTAPI = "/usr/bin/python3 -m uvicorn --host 0.0.0.0 --factory coupons:with_fastapi"


class Case(unittest.TestCase):
    def setUp(self):
        self.app = Path(self.enterContext(tempfile.TemporaryDirectory())) / "app"
        shutil.copytree(Path(__file__).parent / "in_process", self.app)

    def write(self, command, tests, service="redis", app=""):
        (self.app / "lockstep.toml").write_text(f"""
            services.store = "{service}"
            test = {{ serializable = true, faults = "none" }}
            load = [{{ tests = "{tests}" }}]
            [app]
            command = "{command}"
            replicas = 2
            ready.port = 8000
            {app}""")

    def lockstep(self, *arguments):
        return subprocess.run(
            [LOCKSTEP, "test", "--findings", "none", *arguments], cwd=self.app, text=True,
            capture_output=True, check=False,
            env={"PATH": os.environ["PATH"], "LOCKSTEP_CACHE": self.app.parent / "cache"})

    def result(self, *arguments):
        return json.loads(self.lockstep("--json", *arguments).stdout)

    def assert_races(self, result, *expected):
        self.assertEqual([one["race"]["requests"] for one in result["findings"]], list(expected),
                         result["summary"])
        self.assertEqual(result["warnings"], [])


class Django(Case):
    def test_the_race_with_a_consequence_comes_first_and_one_entry_accepts_it(self):
        self.app /= "django"
        self.write("/usr/bin/gunicorn -b 0.0.0.0:8000 'django.core.wsgi:get_wsgi_application()'",
                   "/usr/bin/python3 -m django test", "postgres", """
                   prepare = "/usr/bin/python3 -m django migrate --run-syncdb"
                   env.DJANGO_SETTINGS_MODULE = 'settings'""")
        tags, visits = self.result()["findings"]
        self.assertEqual(tags["race"]["endpoints"], ["POST /api/tags", "POST /tags"])
        self.assertRegex(tags["race"]["later"], "^the next POST .*/tags gets 500 instead of 200")
        self.assertRegex(tags["race"]["query"], "FROM tags_tag WHERE .*name = 'red'")
        self.assertRegex(tags["fix"]["text"], r"unique index.*\(name, owner_id\)")
        self.assertTrue(tags["fix"]["verified"])
        self.assertEqual(visits["race"]["effect"], "none")
        self.assert_races(self.result("--accept", tags["race"]["accept"]),
                          "POST /visit with itself")


class Clients(Case):
    RACE = "POST /coupons/{id} with itself"

    def test_that_of_flask_is_recorded(self):
        self.write(FLASK, f"{PYTEST} flask_coupon")
        self.assert_races(self.result(), self.RACE)

    def test_that_of_fastapi_is_recorded(self):
        self.write(FASTAPI, f"{PYTEST} fastapi")
        self.assert_races(self.result(), self.RACE)

    def test_the_wsgi_transport_of_httpx_is_recorded(self):
        self.write(FLASK, f"{PYTEST} wsgi")
        self.assert_races(self.result(), self.RACE)

    def test_the_asgi_transport_of_httpx_is_recorded(self):
        self.write(FASTAPI, f"{PYTEST} asgi")
        self.assert_races(self.result(), self.RACE)

    def test_requests_to_a_second_port_are_raced(self):
        # Only the second port has the coupons.
        self.write(FLASK.replace("8000", "8001") + " & /usr/bin/python3 -m http.server 8000",
                   "redis-cli set coupon:17 1 && sleep 1 && curl -sf localhost:8000/coupons.py && "
                   "curl -sf -X POST localhost:8001/coupons/17")
        self.assert_races(self.result(), self.RACE)

    def test_supertest_is_recorded(self):
        self.write("node coupons.cjs", "node coupons.cjs test",
                   app='env.NODE_PATH = "/usr/share/nodejs"')
        self.assert_races(self.result(), self.RACE)


class Later(Case):
    def test_an_incremental_test_races_only_the_edited_handler(self):
        self.write(FLASK, f"{PYTEST} counters")
        self.assertEqual(self.result()["status"], "pass")
        source = self.app / "coupons.py"
        source.write_text(source.read_text().replace(
            'store.incr("likes")', 'store.set("likes", int(store.get("likes") or 0) + 1)'))
        incremental = self.result("--incremental")
        self.assert_races(incremental, "POST /likes with itself")
        self.assertIn("incremental", incremental["summary"])
        self.assertGreater(incremental["coverage"]["unchanged_overlaps"], 0)
        whole = self.result()
        self.assert_races(whole, "POST /likes with itself")
        self.assertEqual(whole["coverage"]["unchanged_overlaps"], 0)
        self.assertEqual(whole["coverage"]["continued_overlaps"], 0)


class Start(Case):
    def assert_explained(self, *parts):
        done = self.lockstep()
        self.assertNotIn(done.returncode, (0, 1))
        for part in parts:
            self.assertIn(part, " ".join((done.stdout + done.stderr).split()))

    def test_an_application_that_keeps_exiting_shows_its_last_output(self):
        self.write("echo the migration failed; exit 3", "true")
        self.assert_explained("the migration failed")

    def test_a_preparation_that_hangs_shows_its_last_output(self):
        self.write(FLASK, "true", app='prepare = "echo waiting for a lock; sleep 100000"')
        self.assert_explained("waiting for a lock")

    def test_tests_that_never_end_show_their_last_output(self):
        self.write(FLASK, "echo watching for changes; sleep 100000")
        self.assert_explained("did not exit", "watching for changes")

    def test_an_application_that_ignores_its_database_is_named(self):
        self.write("/usr/bin/python3 -m http.server 8000", "curl -s localhost:8000", "postgres")
        self.assert_explained("never connected to store")


unittest.main()
