"""An object in S3 with an owner and a deadline. Each write requires its absence or its ETag."""

import json
import time

from lock import LEASE, BaseLock
from stores.s3 import S3

SERVICE = "s3"
RIGHT = "risk"
FLAWS = {
    "blind-takeover": "client-crash,pause",  # Two clients see an expired lock, and both replace it.
    # A repeated write is refused by its own object. The client holds it, but cannot delete it.
    "forgets-etag": "connection-reset",
}
LEFT_OUT = {
    "*": ["loop-gives-up", "schedule-tries", "once-waits", "once-gives-up", "threads", "tasks"],
}


class Lock(BaseLock):
    etag = ""

    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.s3 = S3()

    async def write(self, *conditions: str) -> bool:
        record = json.dumps({"owner": self.owner, "expires": time.time() + LEASE})
        response = await self.s3("PUT", *conditions, body=record)
        self.etag = response.headers["etag"] if response else ""
        return bool(response)

    async def attempt(self) -> bool:
        if await self.write("If-None-Match: *"):
            return True
        if not (current := await self.s3("GET")):
            return False
        record, etag = json.loads(current.body), current.headers["etag"]
        if record["expires"] < time.time():
            conditions = [] if self.flaw == "blind-takeover" else [f"If-Match: {etag}"]
            return await self.write(*conditions)
        if record["owner"] != self.owner:
            return False
        # The reply to an earlier write was lost. Its lease may be nearly over, so it is renewed.
        if self.flaw == "forgets-etag":
            return record["expires"] > time.time() + LEASE / 2
        return await self.write(f"If-Match: {etag}")

    async def release(self) -> None:
        if self.etag:
            await self.s3("DELETE", f"If-Match: {self.etag}")
