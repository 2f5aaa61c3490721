#!/usr/bin/python3 -B
"""application_test.py LOCKSTEP: what an application receives, and what its test leaves behind."""

import signal
import sys
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "programs/images"))
from project_case import ProjectCase  # noqa: E402

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support"))
from slow import slow  # noqa: E402

SERVER = r"""
import os, socket
print({name: value for name, value in os.environ.items() if "HUSH" in value})
server = socket.create_server(("", 8000))
while True:
    with server.accept()[0] as client:
        print(client.recv(9999).decode().replace("\r", ""))
        cookies = "".join(f"Set-Cookie: {line.strip()}\r\n" for line in open("cookies"))
        client.sendall(f"HTTP/1.1 200 OK\r\n{cookies}Content-Length: 0\r\n\r\n".encode())
"""
APP = '[app]\ncommand = "python3 -S app.py"\nready.port = 8000\n'
BROKEN = '[[invariant]]\ncommand = "echo 0"\nat_least = "{succeeded}"\n'


class Application(ProjectCase):
    def setUp(self):
        super().setUp()
        self.write("app.py", SERVER)
        self.write("cookies", "")

    def received(self, load):
        return self.output_of(APP + "[[load]]\nrequests = 1\nconcurrency = 1\n" + load)

    def test_values_are_escaped_for_the_type_of_the_body_and_a_path_is_ascii(self):
        lines = self.received("""ids = ["a <b"]
            steps = [{ post = "/café/a%20b", body = "<id>{id}</id>" },
                     { post = "/", body = "form={id}" },
                     { post = "/", body = "text {id}", headers.content-type = "text/plain" }]""")
        for line in ("POST /caf%C3%A9/a%20b HTTP/1.1", "Content-Type: application/xml",
                     "<id>a &#60;b</id>", "form=a%20%3Cb", "text a <b"):
            self.assertIn(line, lines)

    def test_any_server_keeps_what_was_prepared_in_its_data_directory(self):
        project = """[services.store]
            command = "redis-server --protected-mode no --dir {data}"
            ready.port = 6379
            [app]
            prepare = ["redis-cli -h store SET seed kept"]
            command = "redis-cli -h store GET seed; sleep 9"\n"""
        self.assertIn("kept", self.output_of(project))
        self.assertIn("store keeps nothing", self.run_file(project.replace("{data}", ".")))

    def test_one_header_has_the_cookies_that_were_not_deleted(self):
        self.write("cookies", """a=1
            a=deleted; Expires=Thu, 01 Jan 1970 00:00:01 GMT
            b=1; expires=Sunday, 06-Nov-94 08:49:37 GMT
            c=1; Max-Age=-1
            d=1; Expires=Thu, 01 Jan 1970 00:00:01 GMT; Max-Age=060
            e=1; Expires=Mon, 01-Jan-2024 00:00:00 GMT
            own=1""")
        lines = self.received('steps = [{ get = "/" }, { get = "/", headers.Cookie = "own=2" }]')
        self.assertEqual([line for line in lines if "Cookie" in line], ["Cookie: own=2; d=1; e=1"])

    def test_a_stub_asks_for_the_body_and_scopes_a_key_to_its_path(self):
        self.write("calls.sh", r"""for path in a b a; do
            curl -s -m 0.5 -H 'Key: 1' -H 'Expect: 100-continue' -d x -w '\n' http://pay/$path
            done""")
        self.assertEqual(self.output_of("""app.command = "sh calls.sh"
            [services.pay]
            kind = "http"
            idempotency_header = "Key"
            routes = [{ post = "/*", body = "{n}" }]"""), ["1", "2", "1"])

    @slow
    def test_a_call_that_waits_before_its_body_takes_effect_despite_an_http_error(self):
        self.write("calls.sh", """for n in 1 2 3; do
            curl -s --retry 1 -H 'Expect: 100-continue' -d $n http://pay/a; done; sleep 99""")
        self.write("lockstep.toml", """app.command = "sh calls.sh"
            services.pay = "http"
            invariant = [{ calls = "POST /a", each = "at most once" }]""")
        self.assertIn("occurs 2 times", self.lockstep("test", "--faults", "http-error", "--quick"))

    def test_no_report_has_a_secret_that_is_escaped_or_comes_from_the_shell(self):
        self.variables.update(HOOK_SECRET="HUSH-hook1", GITHUB_ACTIONS="true",
                              GITHUB_STEP_SUMMARY="summary.md")
        self.write("lockstep.toml", 'duration = "1s"\n' + APP + r"""
            prepare = ["true redis-cli -a HUSH-cli1", "true curl -u admin:HUSH-curl1"]
            env.DB_PASSWORD = "$HUSH-dollar1"
            env.SECRET_KEY = "HUSH-brace1{k}"
            env.PRIVATE_KEY = "-----\nHUSH-lines1\n-----"
            [[load]]
            post = "/hooks/{env.HOOK_SECRET}"
            """ + BROKEN)
        printed = self.lockstep("test", "--runs", "1", "-o", "out", "--junit", "junit.xml")
        self.assertIn("BUG", printed)
        self.assertNotIn("HUSH", printed)
        for pattern in "out/*.*", "lockstep-findings/*/*", "junit.xml", "summary.md":
            content = b"".join(file.read_bytes() for file in self.top.glob(pattern))
            self.assertTrue(content and b"HUSH" not in content, pattern)

    @slow
    def test_simultaneous_tests_save_their_finding_once(self):
        self.write("lockstep.toml", 'duration = "1s"\nload.post = "/"\n' + APP + BROKEN)
        for process in [self.start("test", "--runs", "1") for _ in range(2)]:
            self.assertIn("BUG", process.communicate()[0])
        self.assertEqual(len(list(self.top.glob("lockstep-findings/*"))), 1)

    def test_an_interrupted_first_run_does_not_deny_the_invariant(self):
        self.variables["TMPDIR"] = str(self.top)
        self.write("lockstep.toml", 'duration = "1h"\nload.post = "/"\n' + APP + BROKEN)
        process = self.start("test", "-j1")
        while process.poll() is None and not any(self.top.glob("lockstep-common-*")):
            time.sleep(0.05)
        time.sleep(0.5)
        process.send_signal(signal.SIGINT)
        printed = " ".join(process.communicate()[0].split())
        self.assertIn("interrupted", printed)
        self.assertNotIn("no invariant", printed)


unittest.main()
