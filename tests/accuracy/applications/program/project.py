"""project.py RACE GUARD VALUE STORE SESSION SOURCE ADDITION [FAULTS]: writes what a user would.

That is lockstep.toml, and schema.sql and visit.har if the case needs them.
"""

import json
import sys
from pathlib import Path

from additions import RECORDS, TRIALS, record_of_job
from races import RACES
from values import VALUES
from visit import LOGIN, endpoints_of, visit

RECORDED_SESSION = "9f2c41d07be35a68c1d4e07f3b9a5c62"
TYPES = {"postgres": {"timestamp": "TIMESTAMP", "id": "SERIAL"},
         "mariadb": {"timestamp": "DATETIME", "id": "INTEGER AUTO_INCREMENT"}}


def tables_of(race, value, addition):
    """Returns each table's type of value and first rows. A log has None instead of rows."""
    records = [(name, value) for name in RACES[race].records]
    if addition in RECORDS:
        records.append(RECORDS[addition])
    if addition == "job":
        records.append((record_of_job(RACES[race]), value))
    tables = {"sessions": (value, []), "locks": ("integer", ["orders", "stock"])}
    for name, kind in records:
        table, key = name.split(":")
        tables.setdefault(table, (kind, []))[1].append(key)
    return tables | {log.split(":")[0]: (value, None) for log in RACES[race].logs}


def schema_of(tables, store):
    statements = ["CREATE SEQUENCE numbers", "CREATE SEQUENCE job_numbers"]
    for table, (kind, rows) in tables.items():
        keys = "name VARCHAR(40) PRIMARY KEY"
        if rows is None:
            keys = "id {id} PRIMARY KEY, name VARCHAR(40)"
        columns = f"{keys}, value {VALUES[kind].column}, note TEXT, updated_at {{timestamp}}"
        statements.append(f"CREATE TABLE {table} ({columns.format(**TYPES[store])})")
    return statements


def rows_of(tables):
    return [f"INSERT INTO {table} (name) VALUES ('{key}')"
            for table, (_, rows) in tables.items() for key in rows or []]


def recorded_response(path, session):
    if path == "/login" and session == "cookie":
        return {"set-cookie": f"sid={RECORDED_SESSION}; Path=/; HttpOnly"}, {"ok": True}
    special = {"/login": {"token": RECORDED_SESSION}, "/report": {"orders": None, "payments": None}}
    return {}, special.get(path, {"ok": True})


def har_message(headers, body):
    return {"httpVersion": "HTTP/1.1", "cookies": [], "headersSize": -1, "bodySize": len(body),
            "headers": [{"name": name, "value": value} for name, value in headers.items()]}


def har_of(race, session, addition):
    entries = []

    def record(method, path, headers, body):
        request = {"method": method, "url": f"http://localhost:8000{path}", "queryString": [],
                   **har_message(headers, body)}
        if body:
            request["postData"] = {"mimeType": headers["Content-Type"], "text": body}
        headers, data = recorded_response(path, session)
        text = json.dumps(data)
        response = {"status": 200, "statusText": "OK", "redirectURL": "",
                    "content": {"size": len(text), "mimeType": "application/json", "text": text},
                    **har_message({"content-type": "application/json", **headers}, text)}
        entries.append({"startedDateTime": f"2025-01-08T10:00:{len(entries):02}.000Z", "time": 5,
                        "request": request, "response": response, "cache": {},
                        "timings": {"send": 0, "wait": 5, "receive": 0}})
        return headers, data

    visit(race, session, addition, record)
    return {"log": {"version": "1.2", "creator": {"name": "project.py", "version": "1"},
                    "entries": entries}}


def written_load(race, session, addition):
    lines = []
    if session != "none":
        capture = ', capture.token = "json:token"' if session == "bearer" else ""
        lines += ["[login]", f'setup = [{{ post = "/login", body = "{LOGIN}"{capture} }}]']
    if session == "bearer":
        lines.append('headers.Authorization = "Bearer {token}"')
    for endpoint in dict.fromkeys(endpoints_of(race, addition)):
        lines += ["[[load]]", f'{endpoint.method.lower()} = "{endpoint.path}"']
    return lines


def configuration_of(race, guard, value, store, session, source, addition, faults=None):
    # Only the drivers for SQL need site-packages.
    python = "python3 -S -E" if store == "redis" else "python3 -E"
    choices = f"{race} {guard} {value} {store} {session} {addition}"
    service = f'db = {{ kind = "{store}", init = "schema.sql" }}'
    lines = ['duration = "2s"', "[services]", 'redis = "redis"' if store == "redis" else service]
    lines += ["[app]", f'command = "{python} app.py web {choices}"', "replicas = 2"]
    lines.append("ready.port = 8000")
    if addition == "job":
        lines += ["[nodes.job]", f'command = "{python} app.py job {choices}"']
    lines += {
        "written": written_load(race, session, addition),
        "har": ["[[load]]", 'har = "visit.har"'],
        "tests": ["[[load]]", f'tests = "python3 -S -E visit.py {race} {session} {addition}"'],
    }[source]
    if addition == "invariant":
        query = f'sql = "SELECT {VALUES["list"].sql_size} FROM trials"'
        lines += ["[[invariant]]", 'name = "the free trials are limited"', f"at_most = {TRIALS}"]
        lines.append('redis = "LLEN trials:1:items"' if store == "redis" else query)
    if faults:
        lines += ["[test]", f'faults = "{faults}"']
        lines += ["serializable = true"] if addition == "invariant" else []
    return "".join(f"\n{line}\n" if line[0] == "[" else f"{line}\n" for line in lines)


def main(*arguments):
    race, _, value, store, session, source, addition = arguments[:7]
    Path("lockstep.toml").write_text(configuration_of(*arguments))
    if store != "redis":
        tables = tables_of(race, value, addition)
        statements = schema_of(tables, store) + rows_of(tables)
        Path("schema.sql").write_text("".join(f"{one};\n" for one in statements))
    if source == "har":
        Path("visit.har").write_text(json.dumps(har_of(race, session, addition), indent=1))


if __name__ == "__main__":
    main(*sys.argv[1:])
