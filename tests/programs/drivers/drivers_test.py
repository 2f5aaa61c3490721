#!/usr/bin/python3
"""drivers_test.py LOCKSTEP DRIVER: compares decoded SQL with the server's own log.

A client of a real driver runs once. The server's command line client then prints what the server
has logged in the same simulation. Both must agree on each statement, its parameters, its row counts
and its error code."""

import base64
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import datetime
from decimal import Decimal
from itertools import zip_longest
from pathlib import Path
from typing import Any, NoReturn

Json = dict[str, Any]


@dataclass
class Statement:
    """One execution. A field is None if the server does not log it."""

    sql: str | None
    parameters: list[str | None] | None
    rows: int | None = None  # returned or matched
    changed_rows: int | None = None
    error: str = ""


# The log collector is a separate process, which needs time to write the last lines.
PRINT_POSTGRES_LOG = """sleep 1
psql -X -At -h db -U ann shop -c "SELECT pg_read_file('log/server.json')" """


def postgres_parameters(text: str) -> list[str | None]:
    """Reads "parameters: $1 = 'it''s', $2 = NULL"."""
    literals = re.findall(r"\$\d+ = (NULL|'(?:[^']|'')*')", text)
    return [None if one == "NULL" else one[1:-1].replace("''", "'") for one in literals]


def add_postgres_plan(statements: list[Statement], explained: Json) -> None:
    """The server logs a plan when its portal is closed, which can be after later statements."""
    plan = explained["Plan"]
    if plan["Node Type"] == "ModifyTable":  # It returns no rows, so count the rows that it got.
        plan = plan["Plans"][0]
    parts = explained["Query Text"].split("; ")
    statement = next(one for one in statements
                     if one.sql in parts and one.rows is None and not one.error)
    statement.rows = plan["Actual Rows"]


def read_postgres_log(entries: list[Json]) -> list[Statement]:
    assert any(re.match(r"execute \w+: INSERT", entry["message"]) for entry in entries), (
        "the client used no named statement")
    statements: list[Statement] = []
    running: Statement | None = None
    for entry in entries:
        if entry.get("application_name") == "psql":
            continue
        message = entry["message"]
        heading, _, sql = message.partition(": ")
        if entry["error_severity"] == "ERROR":
            # A statement that fails in Parse or Bind has no earlier line in the log.
            if running is None or running.sql != entry["statement"]:
                parameters = postgres_parameters(entry.get("context", ""))
                running = Statement(entry["statement"], parameters or None)
                statements.append(running)
            running.error, running = entry["state_code"], None
        elif heading == "duration":
            explained = json.loads(message.partition("plan:")[2])
            add_postgres_plan(statements, explained)
            if running is not None and running.rows is not None:
                running = None
        elif heading.startswith("execute fetch from "):
            running = next(one for one in reversed(statements) if one.sql == sql)
        elif heading.startswith("execute "):
            running = Statement(sql, postgres_parameters(entry.get("detail", "")))
            statements.append(running)
        elif heading == "statement":
            statements += [Statement(part.rstrip(";"), []) for part in sql.split("; ")]
            running = statements[-1]
    return statements


PRINT_MARIADB_LOG = """mariadb --no-defaults --batch --raw --skip-column-names -h db -u root -e "
  SELECT JSON_OBJECT('result_of', event_name, 'error', mysql_errno, 'sent', rows_sent,
                     'affected', rows_affected, 'message', message_text)
  FROM performance_schema.events_statements_history_long ORDER BY thread_id, event_id;
  SELECT JSON_OBJECT('command', command_type, 'sql', argument)
  FROM mysql.general_log WHERE user_host LIKE '%[ann]%'" """
UPDATE_MESSAGE = r"Rows matched: (\d+)  Changed: (\d+)"
MARIADB_LITERAL = r"(NULL|[-+.\de]+|(?:TIMESTAMP|DATE|TIME)?'(?:[^'\\]|\\.)*')"


def mariadb_value(literal: str) -> str | None:
    if not literal.endswith("'"):
        return None if literal == "NULL" else literal
    return re.sub(r"\\(.)", r"\1", literal[literal.index("'") + 1:-1])


def mariadb_execution(expanded: str, prepared: list[str]) -> Statement:
    """The log replaces the placeholders of a prepared statement with literals."""
    for sql in prepared:
        parts = re.split(r"(?<!')\?", sql)
        if match := re.fullmatch(MARIADB_LITERAL.join(map(re.escape, parts)), expanded):
            return Statement(sql, [mariadb_value(literal) for literal in match.groups()])
    sys.exit(f"error: no prepared statement matches this line of the log: {expanded}")


def read_mariadb_log(entries: list[Json]) -> list[Statement]:
    prepared = [entry["sql"] for entry in entries if entry.get("command") == "Prepare"]
    executed = (entry for entry in entries if entry.get("command") in ("Query", "Execute"))
    statements: list[Statement] = []
    for result in entries:
        kind = result.get("result_of", "").removeprefix("statement/")
        if kind == "com/Prepare" and result["error"]:  # The general log leaves it out.
            statements.append(Statement(None, None, error=str(result["error"])))
        elif kind == "com/Fetch":
            statements[-1].rows += result["sent"]
        elif kind == "com/Execute" or kind.startswith("sql/"):
            entry = next(executed)
            one = (Statement(entry["sql"], []) if entry["command"] == "Query"
                   else mariadb_execution(entry["sql"], prepared))
            if result["error"]:
                one.error = str(result["error"])
            elif counts := re.match(UPDATE_MESSAGE, result["message"] or ""):
                one.rows, one.changed_rows = int(counts[1]), int(counts[2])
            else:
                one.rows = result["sent"] + result["affected"]
            statements.append(one)
    if entry_without_result := next(executed, None):
        sys.exit(f"error: the Performance Schema has no result for {entry_without_result}")
    return statements


@dataclass
class Server:
    package: str
    program: str  # a pattern for its path
    service: str  # a file with its part of lockstep.toml
    print_log: str  # a shell command, which prints a JSON object on each line
    read_log: Callable[[list[Json]], list[Statement]]


POSTGRES = Server("postgresql", "usr/lib/postgresql/*/bin/postgres", "postgres.toml",
                  PRINT_POSTGRES_LOG, read_postgres_log)
MARIADB = Server("mariadb-server", "usr/sbin/mariadbd", "mariadb.toml",
                 PRINT_MARIADB_LOG, read_mariadb_log)


@dataclass
class Driver:
    server: Server
    command: str
    needs: dict[str, str]  # for each reason to skip, a shell command that fails if it applies
    build: str = "true"
    # The driver sends these values as text, and the server logs them in its own notation.
    as_text: tuple[Callable[[str], object], ...] = ()
    has_pooler: bool = False


def timestamp(text: str) -> datetime:
    return datetime.strptime(re.sub(r"([+-]\d\d)$", r"\1:00", text.replace("T", " ")),
                             "%Y-%m-%d %H:%M:%S.%f%z")


def boolean(text: str) -> bool:
    return {"t": True, "true": True, "f": False, "false": False}[text]


def java(server: Server, name: str, package: str, jar: str) -> Driver:
    path = f"/usr/share/java/{jar}.jar"
    options = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Duser.timezone=UTC"
    return Driver(server, f"java {options} -cp {path}:. {name} db",
                  {"Debian's default-jdk-headless": "command -v javac",
                   f"Debian's {package}": f"test -f {path}"},
                  build=f"javac -encoding UTF-8 {name}.java")


PSYCOPG = {"Debian's python3-psycopg": "/usr/bin/python3 -c 'import psycopg'"}
DRIVERS = {
    "postgres-jdbc": replace(
        java(POSTGRES, "PostgresClient", "libpostgresql-jdbc-java", "postgresql"),
        as_text=(timestamp,)),
    "psycopg": Driver(POSTGRES, "/usr/bin/python3 psycopg_client.py db", PSYCOPG),
    "pgbouncer": Driver(POSTGRES, "/usr/bin/python3 psycopg_client.py pooler",
                        {**PSYCOPG, "Debian's pgbouncer": "test -x /usr/sbin/pgbouncer"},
                        has_pooler=True),
    "pgx": Driver(POSTGRES, "./pgx_client db",
                  {"Debian's golang-go": "command -v go",
                   "the Go module pgx": "go mod download github.com/jackc/pgx/v5"},
                  build="go build -buildvcs=false pgx_client.go"),
    "node-postgres": Driver(POSTGRES, "node pg_client.mjs db",
                            {"Debian's nodejs and npm": "command -v node && command -v npm",
                             "the npm package pg": "NODE_OPTIONS=--use-openssl-ca npm ci "
                             "--prefer-offline --ignore-scripts --no-audit --no-fund"},
                            as_text=(timestamp, boolean)),
    "mysql2": Driver(MARIADB, "ruby mysql2_client.rb db",
                     {"Debian's ruby-mysql2": "ruby -e 'require \"mysql2\"'"}, as_text=(Decimal,)),
    "mariadb-jdbc": java(MARIADB, "MariadbClient", "libmariadb-java", "mariadb-java-client"),
}

POOLER = """
[services.pooler]
command = "/usr/sbin/pgbouncer pgbouncer.ini"
ready = { port = 5432 }
depends_on = ["db"]
"""
POOLER_SETTINGS = """[databases]
shop = host=db user=ann
[pgbouncer]
listen_addr = *
listen_port = 5432
unix_socket_dir =
auth_type = any
pool_mode = transaction
"""


def skip(reason: str) -> NoReturn:
    print(f"skipped: {reason}")
    sys.exit(77)


def check_requirements(lockstep: str, driver: Driver) -> None:
    doctor = subprocess.run([lockstep, "doctor"], capture_output=True, text=True)
    if "seccomp=" in doctor.stdout and os.environ.get("LOCKSTEP_REQUIRE_PROGRAMS", "") in ("", "0"):
        skip("real programs can't run here")
    if not any(Path("/").glob(driver.server.program)):
        skip(f"the driver test needs Debian's {driver.server.package}")
    for reason, command in driver.needs.items():
        if subprocess.run(command, shell=True, stdout=subprocess.DEVNULL).returncode != 0:
            skip(f"the driver test needs {reason}")


def simulate(lockstep: str, driver: Driver) -> list[Json]:
    """Runs the client in the current directory, and returns the events."""
    server = driver.server
    # The trace shortens long lines, so the log is printed in Base64.
    script = f"set -e\n{driver.command}\n{server.print_log} >log\nbase64 log | sed 's/^/log /'\n"
    Path("client.sh").write_text(script)
    as_root = "user = nobody\n" if os.getuid() == 0 else ""
    Path("pgbouncer.ini").write_text(POOLER_SETTINGS + as_root)
    Path("lockstep.toml").write_text(f"""duration = "10s"

{Path(server.service).read_text()}
{POOLER if driver.has_pooler else ""}
[app]
command = "sh client.sh"
""")
    subprocess.run([lockstep, "run", "lockstep.toml", "--export", "events=../events.jsonl"],
                   check=True)
    return [json.loads(line) for line in Path("../events.jsonl").read_bytes().splitlines()[1:]]


def server_log(events: list[Json]) -> list[Json]:
    lines = [event["text"] for event in events
             if event["action"] == "print" and event["client"] == "app-1"]
    encoded = "".join(line[4:] for line in lines if line.startswith("log "))
    if not encoded:
        sys.exit("\n".join(["error: the client failed. Its output was:", *lines]))
    return [json.loads(line) for line in base64.b64decode(encoded).splitlines() if line]


def decoded_statements(events: list[Json], client: str) -> list[Statement]:
    """The statements on the node's first connection, except those that the server skipped."""
    sent = [event for event in events if event["client"] == client and event["statement"]]
    return [Statement(event["statement"].strip(), event["parameters"], event["row_count"],
                      event["changed_rows"], event["code"])
            for event in sent
            if event["connection"] == sent[0]["connection"] and event["status"] != "skipped"]


def is_same_value(decoded: str | None, logged: str | None, driver: Driver) -> bool:
    if decoded is not None and logged is not None and decoded != logged:
        for parse in driver.as_text:
            with suppress(ValueError, KeyError, ArithmeticError):
                return parse(decoded) == parse(logged)
    return decoded == logged


def agrees(decoded: Statement, logged: Statement, driver: Driver) -> bool:
    ours, theirs = decoded.parameters or [], logged.parameters
    return (logged.sql in (None, decoded.sql)
            and logged.rows in (None, decoded.rows)
            and logged.changed_rows in (None, decoded.changed_rows)
            and logged.error == decoded.error
            and (theirs is None or len(ours) == len(theirs)
                 and all(is_same_value(a, b, driver) for a, b in zip(ours, theirs))))


def differences(decoded: list[Statement], logged: list[Statement], driver: Driver) -> list[str]:
    return [f"decoded: {ours}\nlogged:  {theirs}" for ours, theirs in zip_longest(decoded, logged)
            if ours is None or theirs is None or not agrees(ours, theirs, driver)]


def corruptions(logged: Statement) -> Iterator[Statement]:
    """Copies of a statement, each with one wrong field."""
    yield replace(logged, error=logged.error + "1")
    if logged.sql is not None:
        yield replace(logged, sql=logged.sql[:-1])
    if logged.rows is not None:
        yield replace(logged, rows=logged.rows + 1)
    if logged.changed_rows is not None:
        yield replace(logged, changed_rows=logged.changed_rows + 1)
    values = logged.parameters or []
    for i, value in enumerate(values):
        wrong = "NULL" if value is None else value + "1"
        yield replace(logged, parameters=[*values[:i], wrong, *values[i + 1:]])


def check_log(logged: list[Statement], driver: Driver) -> None:
    """Makes sure that the comparison cannot pass because it has nothing to compare."""
    assert any(re.search("advisory_unlock|RELEASE_LOCK", one.sql or "") for one in logged)
    assert any(one.error for one in logged)
    assert any(None in (one.parameters or []) for one in logged)
    if driver.server is MARIADB:
        assert any(one.rows and one.changed_rows == 0 for one in logged)
    for one in logged:
        if re.match("SELECT|INSERT|UPDATE|DELETE", one.sql or "") and not one.error:
            assert one.rows is not None, f"the log has no row count for {one}"
        for wrong in corruptions(one):
            assert not agrees(wrong, one, driver), f"the comparison accepts {wrong} for {one}"


def compare(events: list[Json], client: str, logged: list[Statement], driver: Driver) -> bool:
    found = differences(decoded_statements(events, client), logged, driver)
    for difference in found:
        print(difference, end="\n\n")
    counts = sum((one.rows is not None) + (one.changed_rows is not None) for one in logged)
    print(f"{client}: {len(found)} differences in {len(logged)} statements, with "
          f"{sum(len(one.parameters or []) for one in logged)} parameters, {counts} row counts and "
          f"{sum(bool(one.error) for one in logged)} errors")
    return not found


def main() -> int:
    if len(sys.argv) != 3 or sys.argv[2] not in DRIVERS:
        sys.exit(f"usage: drivers_test.py LOCKSTEP {'|'.join(DRIVERS)}")
    lockstep, driver = os.path.abspath(sys.argv[1]), DRIVERS[sys.argv[2]]
    with tempfile.TemporaryDirectory() as work:
        os.environ["LOCKSTEP_CACHE"] = f"{work}/cache"
        os.chdir(shutil.copytree(Path(__file__).resolve().parent, f"{work}/app"))
        check_requirements(lockstep, driver)
        subprocess.run(driver.build, shell=True, check=True)
        events = simulate(lockstep, driver)
    logged = driver.server.read_log(server_log(events))
    clients = ["app-1", "pooler-1"] if driver.has_pooler else ["app-1"]
    results = [compare(events, client, logged, driver) for client in clients]
    check_log(logged, driver)
    acquired = any(lock["kind"] == "acquire" and lock["succeeded"]
                   for event in events for lock in event["locks"])
    assert acquired, "the events show no successful acquire"
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
