"""An HTTP/1.1 client for small responses, which come with their length."""

from stores.connection import Connection


class Response:
    def __init__(self, status: int, headers: dict[str, str], body: bytes) -> None:
        self.status, self.headers, self.body = status, headers, body

    def require(self, *statuses: int) -> "Response":
        if self.status not in statuses:
            raise OSError(f"{self.status} {self.body!r}")
        return self


class Http(Connection):
    async def request(self, method: str, target: str, body: str, *headers: str) -> Response:
        host, port = self.address
        lines = [f"{method} {target} HTTP/1.1", f"Host: {host}:{port}", *headers]
        with self:
            await self.open()
            self.send("\r\n".join([*lines, f"Content-Length: {len(body)}", "", body]).encode())
            status, fields = int((await self.line()).split()[1]), {}
            while line := await self.line():
                name, _, value = line.partition(":")
                fields[name.lower()] = value.strip()
            content = b"" if status == 204 else await self.read(int(fields["content-length"]))
            return Response(status, fields, content)
