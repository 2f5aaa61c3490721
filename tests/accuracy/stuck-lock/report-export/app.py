"""Exports a report under a lease. A handler is cancelled when its caller disconnects."""
import asyncio
import os

IS_RIGHT = os.environ.get("VARIANT") == "right"
RELEASE = "if redis.call('GET',KEYS[1])==ARGV[1] then return redis.call('DEL',KEYS[1]) end"


async def redis(*words):
    reader, writer = await asyncio.open_connection("localhost", 6379)
    try:
        parts = [str(word).encode() for word in words]
        writer.write(
            b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(p), p) for p in parts))
        return (await reader.readline()).strip()
    finally:
        writer.close()


async def export():
    token = os.urandom(8).hex()
    if await redis("SET", "lock:export", token, "NX", "PX", 5000) != b"+OK":
        return 409
    try:
        await redis("HGET", "report", "rows")
        await redis("HSET", "report", "rows", 7)
    except OSError:
        pass
    except asyncio.CancelledError:
        if not IS_RIGHT:
            raise
    await asyncio.shield(redis("EVAL", RELEASE, 1, "lock:export", token))
    return 200


async def serve(reader, writer):
    try:
        await reader.readuntil(b"\r\n\r\n")
        handler, departure = asyncio.create_task(export()), asyncio.create_task(reader.read())
        await asyncio.wait([handler, departure], return_when=asyncio.FIRST_COMPLETED)
        departure.cancel()
        if not handler.cancel():
            writer.write(b"HTTP/1.1 %d X\r\nContent-Length: 0\r\n" % handler.result())
            writer.write(b"Connection: close\r\n\r\n")
    except (OSError, asyncio.IncompleteReadError):
        pass
    finally:
        writer.close()


async def main():
    await (await asyncio.start_server(serve, port=8000)).serve_forever()


asyncio.run(main())
