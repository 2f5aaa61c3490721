"""Indexes a data set's documents. This is a reconstruction of the reported design."""

import asyncio
import contextlib
import os
import time

from sqlalchemy import text
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine

FIXED = os.environ.get("VARIANT") == "right"
WAIT = 60

engine = create_async_engine("postgresql+asyncpg://", pool_pre_ping=True)


@contextlib.asynccontextmanager
async def open_session():
    binding = engine.connect() if FIXED else contextlib.nullcontext(engine)
    async with binding as bind, AsyncSession(bind) as session:
        yield session


@contextlib.asynccontextmanager
async def dataset_lock(session):
    deadline = time.monotonic() + WAIT
    while not await session.scalar(text("SELECT pg_try_advisory_lock(7)")):
        if time.monotonic() > deadline:
            raise TimeoutError("could not acquire the data set's lock")
        await asyncio.sleep(0.5)
    print('{"holds": "dataset"}', flush=True)
    try:
        yield
    finally:
        print('{"releases": "dataset"}', flush=True)
        await session.rollback()
        await session.execute(text("SELECT pg_advisory_unlock(7)"))


async def index_documents():
    async with open_session() as session, dataset_lock(session):
        await session.execute(text("CREATE TABLE IF NOT EXISTS documents (body text)"))
        await asyncio.sleep(1)
        await session.execute(text("INSERT INTO documents VALUES ('population')"))
        await session.commit()


async def check_health():
    async with AsyncSession(engine) as session:
        await session.execute(text("SELECT 1"))


async def repeat(job, interval):
    while True:
        try:
            await job()
        except (SQLAlchemyError, OSError) as error:
            print(error, flush=True)
        await asyncio.sleep(interval)


async def main():
    await asyncio.gather(repeat(index_documents, 3), repeat(check_health, 10))


asyncio.run(main())
