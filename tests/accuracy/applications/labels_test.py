#!/usr/bin/python3
"""labels_test.py STORE: confirms the generated applications' labels without Lockstep.

On a real server, it stops each request of a visit before each of its statements, and runs each
other request, or the same one again, meanwhile. A program is wrong if the data and the responses
then match neither serial order.
"""

import itertools
import re
import sys
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).resolve().parent / "program"))

import app  # noqa: E402
import cases  # noqa: E402
import project  # noqa: E402
import servers  # noqa: E402
import values  # noqa: E402
from visit import visit  # noqa: E402

STORE = sys.argv.pop(1)
JOB = ("JOB", "", {}, "")
current = threading.local()


class Client:
    """A connection that can stop before a statement."""

    def __init__(self, connection, stop=None):
        self.connection, self.stop, self.sent = connection, stop, 0
        self.has_stopped, self.may_continue = threading.Event(), threading.Event()
        self.is_at_stop = self.lacks_lock = False

    def __getattr__(self, name):
        return getattr(self.connection, name)

    def send(self, statement, *rest):
        if self.sent == self.stop:
            self.is_at_stop = True
            self.has_stopped.set()
            self.may_continue.wait()
        self.sent += 1
        reply = self.connection.send(statement, *rest)
        self.lacks_lock = "NX" in statement[3:4] and reply is None
        # An SQL sequence is outside all transactions, so any order and any gaps are right.
        is_sequence = STORE != "redis" and statement.upper().startswith("SELECT NEXTVAL")
        return [current.number] if is_sequence else reply


def without_numbers(data):
    """Replaces each list of generated numbers with its length."""
    if isinstance(data, str) and re.fullmatch(r"\[[\d,]+\]", data):
        return data.count(",") + 1
    if isinstance(data, dict):
        return {key: without_numbers(value) for key, value in data.items()}
    if isinstance(data, list) and all(isinstance(one, int) for one in data):
        return len(data)
    return [without_numbers(one) for one in data] if isinstance(data, list | tuple) else data


class Program:
    """Times and tokens follow from a request's number, so that outcomes can be equal.

    In a wrong program, all requests get the same ones, and generated numbers do not count. So its
    race must show in more than the choice of those values.
    """

    def __init__(self, server, threads, design, side):
        self.server, self.threads, self.design = server, threads, design
        self.is_right = side == "right"
        choices = [design[one] for one in ("race", side, "value", "store", "session", "addition")]
        self.application = app.Application(*choices)
        server.create(project.tables_of(design["race"], design["value"], design["addition"]))
        self.requests, self.responses = [], []
        visit(design["race"], design["session"], design["addition"], self.record)

    def record(self, method, path, headers, body):
        request = (method, path, {name.lower(): text for name, text in headers.items()}, body)
        status, headers, data = self.run(Client(self.server.connections[0]), request, 1)
        headers = {name.lower(): text for name, text in headers.items()}
        self.requests.append(request)
        self.responses.append((status, (headers, data)))
        return headers, data

    def run(self, client, request, number):
        current.number = number if self.is_right else 1
        try:
            if request == JOB:
                return self.application.run_job(client)
            return self.application.handle(client, *request)
        finally:
            client.has_stopped.set()

    def prepare(self, before):
        self.server.reset()
        for number, request in enumerate(before, 3):
            self.run(Client(self.server.connections[0]), request, number)

    def outcome(self, *responses):
        outcome = (*responses, self.server.data())
        return outcome if self.is_right else without_numbers(outcome)

    def serial(self, before, pair, order):
        self.prepare(before)
        client = Client(self.server.connections[0])
        responses = {index: self.run(client, pair[index], index + 1) for index in order}
        return self.outcome(responses[0], responses[1])

    def interleavings(self, before, pair):
        for stop in itertools.count(1):
            self.prepare(before)
            client = Client(self.server.connections[0], stop)
            first = self.threads.submit(self.run, client, pair[0], 1)
            client.has_stopped.wait()
            if not client.is_at_stop:
                first.result()
                return
            rival = Client(self.server.connections[1])
            second = self.threads.submit(self.run, rival, pair[1], 2)
            while not wait([second], 0.002).done:
                if rival.lacks_lock or self.server.has_waiter():
                    break
            client.may_continue.set()
            yield self.outcome(first.result(), second.result())

    def racing_paths(self):
        """The paths of all pairs of requests that are not serializable."""
        units = self.requests + [JOB] * (self.design["addition"] == "job")
        start = int(self.design["session"] != "none")  # The login is one statement.
        paths = set()
        for indices in itertools.product(range(start, len(units)), repeat=2):
            before, pair = units[:min(indices)], [units[index] for index in indices]
            allowed = [self.serial(before, pair, order) for order in ((0, 1), (1, 0))]
            if [one for one in self.interleavings(before, pair) if one not in allowed]:
                paths.add(frozenset(request[1] for request in pair))
        return paths


class Labels(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(servers.started(STORE))
        cls.threads = cls.enterClassContext(ThreadPoolExecutor(2))
        for target, name, replacement in [
            (values, "clock", lambda: 1_750_000_000 + current.number),
            (values, "token", lambda: f"{current.number:032x}"),
            (values, "stamp", lambda: "2025-01-08T10:00:00"),
            (app, "new_session_key", lambda: project.RECORDED_SESSION),
        ]:
            cls.enterClassContext(mock.patch.object(target, name, replacement))

    def programs(self, side):
        for design in cases.designs():
            if design["store"] == STORE:
                yield cases.case_of(design, side)["name"], Program(
                    self.server, self.threads, design, side)

    def test_no_right_program_has_a_race(self):
        for name, program in self.programs("right"):
            with self.subTest(name):
                self.assertEqual(program.racing_paths(), set())

    def test_each_wrong_program_has_its_race_and_no_other(self):
        for name, program in self.programs("wrong"):
            with self.subTest(name):
                paths = frozenset(one.path for one in program.application.race.visit)
                self.assertEqual(program.racing_paths(), {paths})

    def test_the_har_files_have_the_real_responses(self):
        for name, program in itertools.chain(self.programs("right"), self.programs("wrong")):
            with self.subTest(name):
                recorded = [(200, project.recorded_response(path, program.design["session"]))
                            for _, path, _, _ in program.requests]
                self.assertEqual(program.responses, recorded)

    def test_twins_leave_the_same_data_if_no_requests_overlap(self):
        for design in (one for one in cases.designs() if one["store"] == STORE):
            outcomes = []
            for side in "wrong", "right":
                program = Program(self.server, self.threads, design, side)
                client = Client(self.server.connections[0])
                again = [one for one in program.requests if one[1] != "/login"] * 3
                responses = [program.run(client, request, 1) for request in again]
                outcomes.append((responses, self.server.data()))
            self.assertEqual(*outcomes, design)


unittest.main()
