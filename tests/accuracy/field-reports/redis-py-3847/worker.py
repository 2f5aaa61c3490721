"""Rebuilds a feed, with a deadline for each job."""

import asyncio

import redis.asyncio as redis


async def rebuild(lock):
    async with lock:
        print('{"holds": "feed"}', flush=True)
        try:
            await asyncio.sleep(1)
        finally:
            print('{"releases": "feed"}', flush=True)


async def run_job(lock):
    try:
        await asyncio.wait_for(rebuild(lock), timeout=5)
    except asyncio.TimeoutError:
        print("the job took too long", flush=True)
        if await lock.owned():
            await lock.release()


async def main():
    lock = redis.Redis(host="redis").lock("feed", timeout=30, sleep=0.3)
    while True:
        try:
            await run_job(lock)
        except redis.RedisError as error:
            print(error, flush=True)
        await asyncio.sleep(3)


asyncio.run(main())
