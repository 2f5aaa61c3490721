"""Refreshes a price list."""

import asyncio

from cashews import LockedError, cache

cache.setup("redis://redis:6379/0")


@cache.locked(key="prices", ttl="10s")
async def refresh_prices():
    print('{"holds": "prices"}', flush=True)
    await asyncio.sleep(1)
    print('{"releases": "prices"}', flush=True)


async def main():
    while True:
        try:
            await refresh_prices()
        except LockedError as error:
            print(error, flush=True)
        await asyncio.sleep(2)


asyncio.run(main())
