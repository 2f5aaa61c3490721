#!/usr/bin/python3 -B
"""lessons_test.py LOCKSTEP: pictures show their mechanisms, and exercises have their answers."""

import html
import re
import shlex
import subprocess
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path

LOCKSTEP = Path(sys.argv.pop(1)).resolve()
DATA = Path(__file__).resolve().parents[3] / "data/lessons"
LESSONS = {file.stem: tomllib.loads(file.read_text()) for file in sorted(DATA.glob("*.toml"))}

# From the cause to the damage. Each text must be in a later row than the one before it.
MECHANISMS = {
    "the-pause-and-the-late-write": ["acquires", "is paused", "expires", "two holders", "resumes"],
    "seal-before-you-read": ["is paused", "read counter with token 2", "stale write", "lost"],
    "two-commands-are-not-one": ["“SETNX", "EXPIRE", "crashed", "does not expire", "stuck"],
    "somebody-elses-lock": ["expires", "client-3 acquires", "“DEL", "releases client-3's"],
    "two-locks-two-orders": ["requests lock-1", "requests lock-2", "renews", "renews", "stuck"],
    "the-leaking-semaphore": ["“DECR", "crashed", "“DECR", "crashed", "No permit", "stuck"],
    "the-lost-replica": ["partitioned", "never arrives", "lost power", "takes over", "two holders"],
    "the-majority-that-took-too-long": ["to 5 servers", "expires", "“OK”", "two holders"],
    "the-clock-that-jumped": ["acquires", "clock jumped", "expires on redis-3", "two holders"],
    "restarted-without-its-memory": ["acquires", "lost power", "redis-3 loses", "two holders"],
    "the-pooled-connection": ["now holds", "you don't own", "already holds", "two holders"],
    "the-herd": ["releases", "to 11 clients", "11 clients send “getChildren", "acquires"],
    "the-session-that-died": ["“create", "new session", "“exists", "expires", "two holders"],
    "the-stale-leader": ["acquires", "partition", "elected", "expires", "raft-1 sends “ok”"],
    "the-leader-that-waits": ["starts a renewal", "two holders", "stale write", "long after"],
}


def sentence_of(row):
    return html.unescape(re.sub("<[^>]*>", "", row.split('<div class="say">')[1]))


class Lessons(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.output_of("lesson", "--all", "-o", "site")

    @classmethod
    def output_of(cls, *words):
        ran = subprocess.run([LOCKSTEP, *words], cwd=cls.folder, capture_output=True, text=True)
        assert ran.returncode in (0, 1), ran.stderr
        return " ".join(ran.stdout.split())

    def picture(self, name, fixed=False):
        """Returns the header, and the other rows."""
        page = (self.folder / "site" / name / "index.html").read_text()
        picture = re.findall('<ol class="picture".*?</ol>', page, re.S)[fixed]
        header, *rows = re.findall("<li.*?</li>", picture)
        return header, rows

    def holders(self, name, text):
        """The colors on each server's lane after the first row that has the text."""
        header, rows = self.picture(name)
        row = next(row for row in rows if text in sentence_of(row))
        lanes = dict(re.findall(r'"lane" style="grid-column:(\d+)"><div>.*?<div>(.*?)</div>', row))
        servers = re.findall(r'column:(\d+)"><b>[^<]*</b>server state', header)
        return ["".join(re.findall(r'"on (c\d)', lanes[column])) for column in servers]

    def test_each_picture_shows_its_mechanism_in_causal_order(self):
        for name in LESSONS:
            with self.subTest(name):
                rest = map(sentence_of, self.picture(name)[1])
                for text in MECHANISMS[name]:
                    self.assertTrue(any(text in sentence for sentence in rest), text)

    def test_each_chosen_message_is_in_the_run_and_has_an_arrow(self):
        for name, lesson in LESSONS.items():
            for fixed, table in enumerate(["picture", "fixed_picture"]):
                for message in lesson.get(table, {}).get("messages", []):
                    with self.subTest(name, starts=message["starts"]):
                        rows = self.picture(name, fixed)[1]
                        [row] = [row for row in rows if message["note"] in sentence_of(row)]
                        self.assertIn("arrow message", row)

    def test_a_fault_has_its_own_time_and_is_on_its_servers_lane(self):
        header, rows = self.picture("the-clock-that-jumped")
        [row] = [row for row in rows if "clock jumped" in sentence_of(row)]
        self.assertIn("<time>1.6 s", row)
        self.assertIn('grid-column:4"><b>redis-3', header)
        self.assertIn('grid-column:4">clock', row)

    def test_two_majorities_share_the_server_that_lost_its_key(self):
        for name in ["the-clock-that-jumped", "restarted-without-its-memory"]:
            self.assertEqual(self.holders(name, "client-1 acquires"), ["c0", "c0", "c0", "", ""])
            self.assertEqual(self.holders(name, "two holders"), ["c0", "c0", "c1", "c1", "c1"])

    def test_servers_beyond_the_quorum_are_drawn_with_the_grant(self):
        self.assertEqual(self.holders("the-majority-that-took-too-long", "is granted"), ["c0"] * 5)

    def test_replicas_show_their_own_state(self):
        self.assertEqual(self.holders("the-lost-replica", "client-1 acquires"), ["c0", "", ""])
        self.assertEqual(self.holders("the-stale-leader", "stale read"), ["c0", "c1", "c1"])

    def test_a_release_wakes_every_waiter_and_with_the_fix_only_one(self):
        for fixed, woken in [(False, 11), (True, 1)]:
            [row] = [row for row in self.picture("the-herd", fixed)[1] if "wake up" in row]
            self.assertEqual(row.count("arrow message"), woken)

    def test_each_solution_quotes_what_its_command_prints(self):
        for name, lesson in LESSONS.items():
            with self.subTest(name):
                output = self.output_of(*shlex.split(lesson["try"])[1:])
                quotes = re.findall('"(.*?)"', " ".join(lesson["solution"].split()))
                self.assertTrue(quotes)
                for quote in quotes:
                    self.assertIn(quote, output)

    def test_the_terminal_shows_a_solution_only_on_request(self):
        self.assertNotIn("Solution", self.output_of("lesson", "1"))
        self.assertIn("Solution", self.output_of("lesson", "1", "--answer"))


if __name__ == "__main__":
    unittest.main()
