"""Notes each request that a test client passes to the application within the tests' own process.

The tests run as they always do. in_process_requests.hpp describes the file that this writes.
"""

from __future__ import annotations

import contextlib
import functools
import importlib.util
import io
import os
import sys
from collections.abc import Callable, Iterable, Iterator
from importlib.machinery import ModuleSpec
from os import open as open_file
from time import CLOCK_MONOTONIC, clock_gettime_ns
from typing import Any
from urllib.parse import quote

# Tests may clear the environment, and replace functions of the standard library.
NOTES = os.environ["LOCKSTEP_REQUESTS"]
HOST = "localhost:" + os.environ.get("PORT", "80")
CSRF_TOKEN = "lockstep" * 8


def message(start: str, headers: Iterable[tuple[str, Any]], body: bytes) -> bytes:
    """The test clients invent a host name, which the real application would not use."""
    body = body.replace(b"//testserver", b"//" + HOST.encode())
    lines = [start, f"Content-Length: {len(body)}"]
    lines += [
        f"{name}: {value}"
        for name, value in headers
        if name.lower() not in ("content-length", "transfer-encoding")
    ]
    return "\r\n".join([*lines, "", ""]).replace("//testserver", "//" + HOST).encode() + body


class Note:
    """Statements during a note are no fixtures. One without a request only hides them."""

    def __init__(self, request: bytes = b"") -> None:
        self.request = request
        self.response = b""
        self.begin = clock_gettime_ns(CLOCK_MONOTONIC)

    def answer(self, status: int, headers: Iterable[tuple[str, Any]], body: bytes) -> None:
        self.response = message(f"HTTP/1.1 {status} Recorded", headers, body)

    def __enter__(self) -> Note:
        return self

    def __exit__(self, *_error: object) -> None:
        numbers = (
            self.begin,
            clock_gettime_ns(CLOCK_MONOTONIC),
            len(self.request),
            len(self.response),
        )
        with io.FileIO(open_file(NOTES, os.O_WRONLY | os.O_APPEND | os.O_CREAT), "w") as file:
            file.write(b"%d %d %d %d\n" % numbers + self.request + self.response)


def around(owner: Any, name: str) -> Callable[[Callable[..., Any]], None]:
    """Replaces a function with the decorated one, whose first argument is the original."""
    original = getattr(owner, name)

    def replace(function: Callable[..., Any]) -> None:
        @functools.wraps(original)
        def wrapper(*arguments: Any, **keywords: Any) -> Any:
            return function(original, *arguments, **keywords)

        setattr(owner, name, wrapper)

    return replace


def wsgi_request(environ: dict[str, Any], body: bytes) -> bytes:
    path = (environ.get("SCRIPT_NAME", "") + environ["PATH_INFO"]).encode("latin-1")
    target = quote(path, safe="/:@!$&'()*+,;=") + (
        "?" + environ["QUERY_STRING"] if environ.get("QUERY_STRING") else ""
    )
    headers = [
        (key[5:].replace("_", "-"), value)
        for key, value in environ.items()
        if key.startswith("HTTP_")
    ]
    if environ.get("CONTENT_TYPE") and "HTTP_CONTENT_TYPE" not in environ:
        headers.append(("Content-Type", environ["CONTENT_TYPE"]))
    return message(f"{environ['REQUEST_METHOD']} {target} HTTP/1.1", headers, body)


def add_cookie(environ: dict[str, Any], name: str, value: str) -> str:
    """Returns the cookie's value, which is that of the request if it has one."""
    cookies = [one for one in environ.get("HTTP_COOKIE", "").split("; ") if one]
    for cookie in cookies:
        if cookie.startswith(name + "="):
            return str(cookie.partition("=")[2])
    environ["HTTP_COOKIE"] = "; ".join([*cookies, f"{name}={value}"])
    return value


def with_django_credentials(handler: Any, environ: dict[str, Any]) -> dict[str, Any]:
    """Adds what the server checks, and the test client skips."""
    settings = sys.modules["django.conf"].settings
    environ = dict(environ)
    if not handler.enforce_csrf_checks and environ["REQUEST_METHOD"] not in (
        "GET",
        "HEAD",
        "OPTIONS",
    ):
        environ[settings.CSRF_HEADER_NAME] = add_cookie(
            environ, settings.CSRF_COOKIE_NAME, CSRF_TOKEN
        )
    if getattr(handler, "lockstep_session", None):
        add_cookie(environ, settings.SESSION_COOKIE_NAME, handler.lockstep_session)
    if hasattr(getattr(handler, "_force_token", None), "key"):
        environ.setdefault("HTTP_AUTHORIZATION", f"Token {handler._force_token.key}")
    return environ


def patch_django_client(module: Any) -> None:
    @around(module.ClientHandler, "__call__")
    def call(original: Any, handler: Any, environ: dict[str, Any]) -> Any:
        body = environ["wsgi.input"].read()
        environ["wsgi.input"] = module.FakePayload(body)
        with Note(wsgi_request(with_django_credentials(handler, environ), body)) as note:
            response = original(handler, environ)
            cookies = [("Set-Cookie", one.OutputString()) for one in response.cookies.values()]
            note.answer(
                response.status_code,
                [*response.items(), *cookies],
                b"" if response.streaming else response.content,
            )
            return response


def patch_rest_framework(module: Any) -> None:
    @around(module.APIClient, "force_authenticate")
    def force_authenticate(original: Any, client: Any, user: Any = None, token: Any = None) -> None:
        """The server knows nothing of a forced user, so the user gets a session."""
        original(client, user, token)
        client.handler.lockstep_session = None
        if not hasattr(user, "get_session_auth_hash") or user.pk is None:
            return
        auth, settings = sys.modules["django.contrib.auth"], sys.modules["django.conf"].settings
        with contextlib.suppress(Exception):  # The project may have no sessions.
            session = importlib.import_module(settings.SESSION_ENGINE).SessionStore()
            session[auth.SESSION_KEY] = str(user.pk)
            session[auth.BACKEND_SESSION_KEY] = settings.AUTHENTICATION_BACKENDS[0]
            session[auth.HASH_SESSION_KEY] = user.get_session_auth_hash()
            session.save()
            client.handler.lockstep_session = session.session_key


def patch_django_databases(module: Any) -> None:
    """The application's database is migrated already, and only this run sees the tests' changes."""

    def keep_database(original: Any, creation: Any, *arguments: Any, **keywords: Any) -> Any:
        if creation.connection.vendor in ("postgresql", "mysql"):
            return creation.connection.settings_dict["NAME"]
        return original(creation, *arguments, **keywords)

    for name in ("create_test_db", "clone_test_db", "destroy_test_db"):
        around(module.BaseDatabaseCreation, name)(keep_database)


def patch_django_runner(module: Any) -> None:
    @around(module.DiscoverRunner, "__init__")
    def run_serially(original: Any, runner: Any, *arguments: Any, **keywords: Any) -> None:
        original(runner, *arguments, **keywords)
        runner.parallel = 0


SPREAD_SEQUENCES = """
SELECT setval(seqrelid, first) FROM (
  SELECT *, 10000000 + 1000000 * row_number() OVER (ORDER BY seqrelid) AS first
  FROM pg_sequence) AS all_sequences
WHERE first < seqmax / 2 AND coalesce(pg_sequence_last_value(seqrelid), 0) < first"""


def patch_django_cases(module: Any) -> None:
    """Gives each table IDs of its own, so that a number alone says to which row it refers."""
    set_up_class = module.SimpleTestCase.setUpClass.__func__
    done: set[str] = set()

    def spread_sequences(cls: Any) -> None:
        set_up_class(cls)
        for alias in set(cls.databases) - done:
            done.add(alias)
            if module.connections[alias].vendor == "postgresql":
                with Note(), module.connections[alias].cursor() as cursor:
                    cursor.execute(SPREAD_SEQUENCES)

    module.SimpleTestCase.setUpClass = classmethod(spread_sequences)


def patch_werkzeug(module: Any) -> None:
    @around(module, "run_wsgi_app")
    def run(original: Any, app: Any, environ: dict[str, Any], buffered: bool = False) -> Any:
        body = environ["wsgi.input"].read()
        with Note(wsgi_request(environ, body)) as note:
            chunks, status, headers = original(
                app, {**environ, "wsgi.input": io.BytesIO(body)}, buffered
            )
            content = b""
            if "Content-Length" in headers:  # Any other response may be a stream that never ends.
                content = b"".join(chunks)
                getattr(chunks, "close", lambda: None)()
                chunks = [content]
            note.answer(int(status.split()[0]), headers.items(), content)
            return chunks, status, headers


@contextlib.contextmanager
def httpx_note(request: Any) -> Iterator[Callable[[Any, list[bytes]], Any]]:
    """The result takes a response and its chunks, and makes that response readable again."""
    headers = [header for header in request.headers.multi_items() if header[0] != "host"]
    start = f"{request.method} {request.url.raw_path.decode()} HTTP/1.1"
    with Note(message(start, headers, request.content)) as note:

        def answer(response: Any, chunks: list[bytes]) -> Any:
            note.answer(response.status_code, response.headers.multi_items(), b"".join(chunks))
            response.stream = sys.modules[type(response).__module__.split(".")[0]].ByteStream(
                b"".join(chunks)
            )
            return response

        yield answer


def send_with_httpx(original: Any, transport: Any, request: Any) -> Any:
    request.read()
    with httpx_note(request) as answer:
        response = original(transport, request)
        return answer(response, list(response.stream))


def patch_starlette(module: Any) -> None:
    if hasattr(module, "_TestClientTransport"):
        around(module._TestClientTransport, "handle_request")(send_with_httpx)


def patch_httpx(module: Any) -> None:
    around(module.WSGITransport, "handle_request")(send_with_httpx)

    @around(module.ASGITransport, "handle_async_request")
    async def send(original: Any, transport: Any, request: Any) -> Any:
        await request.aread()
        with httpx_note(request) as answer:
            response = await original(transport, request)
            return answer(response, [chunk async for chunk in response.stream])


class PatchingFinder:
    """Patches each of these modules when the tests import it."""

    def __init__(self) -> None:
        self.patches = {
            "django.db.backends.base.creation": patch_django_databases,
            "django.test.client": patch_django_client,
            "django.test.runner": patch_django_runner,
            "django.test.testcases": patch_django_cases,
            "httpx": patch_httpx,
            "httpx2": patch_httpx,
            "rest_framework.test": patch_rest_framework,
            "starlette.testclient": patch_starlette,
            "werkzeug.test": patch_werkzeug,
        }

    def find_spec(
        self, name: str, _path: object = None, _target: object = None
    ) -> ModuleSpec | None:
        if name not in self.patches:
            return None
        patch = self.patches.pop(name)
        spec = importlib.util.find_spec(name)
        self.patches[name] = patch
        if spec is not None and spec.loader is not None:

            @around(spec.loader, "exec_module")
            def execute(original: Any, module: Any) -> None:
                original(module)
                patch(module)

        return spec


def install() -> None:
    sys.meta_path.insert(0, PatchingFinder())
