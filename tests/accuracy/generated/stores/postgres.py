"""A PostgreSQL client with trust authentication and simple queries."""

from stores.connection import Connection


def sized(body: bytes) -> bytes:
    return (len(body) + 4).to_bytes(4, "big") + body


class Postgres(Connection):
    def __init__(self, host: str = "postgres", port: int = 5432) -> None:
        super().__init__(host, port)

    async def __call__(self, statement: str) -> list[str]:
        """Returns the rows of a result with one column."""
        with self:
            if await self.open():
                self.send(sized(b"\0\3\0\0user\0postgres\0database\0postgres\0\0"))
                await self.rows()
            self.send(b"Q" + sized(statement.encode() + b"\0"))
            return await self.rows()

    async def rows(self) -> list[str]:
        rows = []
        while True:
            head = await self.read(5)
            body = await self.read(int.from_bytes(head[1:], "big") - 4)
            if head[:1] == b"E":
                raise OSError(body.replace(b"\0", b" ").decode())
            if head[:1] == b"D":
                rows.append(body[6:].decode())
            if head[:1] == b"Z":
                return rows
