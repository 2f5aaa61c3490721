"""A Redis client, and what the designs on Redis share."""

from lock import BaseLock
from stores.connection import Connection

RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end"
NOW = "local time = redis.call('time') local now = time[1] * 1000 + math.floor(time[2] / 1000) "


class Redis(Connection):
    def __init__(self, host: str = "redis", timeout: float = 2) -> None:
        super().__init__(host, 6379, timeout)

    async def __call__(self, *words: object) -> object:
        with self:
            await self.open()
            parts = [f"${len(word)}\r\n{word}\r\n" for word in map(str, words)]
            self.send(f"*{len(parts)}\r\n{''.join(parts)}".encode())
            return await self.reply()

    async def reply(self) -> object:
        line = await self.line()
        kind, text = line[0], line[1:]
        if kind == "-":
            raise OSError(text)
        if kind in "+:":
            return text if kind == "+" else int(text)
        if text == "-1":
            return None
        if kind == "$":
            return (await self.read(int(text) + 2))[:-2].decode()
        return [await self.reply() for _ in range(int(text))]


class RedisLock(BaseLock):
    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.redis = Redis()

    async def release(self) -> None:
        await self.redis("EVAL", RELEASE, 1, "job", self.owner)
