"""A client for one key in NATS's key-value bucket `locks`, which it creates on demand.

A bucket is a JetStream stream, a key is a subject, and a revision is a message's sequence number.
"""

import binascii
import json

import runtime
from lock import LEASE
from stores.connection import Connection

KEY = "$KV.locks.job"
DELETED = "KV-Operation: DEL"
BUCKET = {
    "name": "KV_locks",
    "subjects": ["$KV.locks.>"],
    "max_msgs_per_subject": 1,
    "max_age": LEASE * 10**9,
    "discard": "new",
    "storage": "file",
    "allow_rollup_hdrs": True,
    "deny_delete": True,
}
# The values of `err_code`.
NO_MESSAGE, NO_STREAM, WRONG_LAST_SEQUENCE = 10037, 10059, 10071


class Nats(Connection):
    inbox = ""

    def __init__(self) -> None:
        super().__init__("nats", 4222)

    async def get(self) -> tuple[int, bool]:
        """Returns the key's revision, and whether it has a value. A deletion has a revision too."""
        query = json.dumps({"last_by_subj": KEY})
        reply = await self.request("$JS.API.STREAM.MSG.GET.KV_locks", query, NO_MESSAGE, NO_STREAM)
        if "message" in reply:
            headers = binascii.a2b_base64(reply["message"].get("hdrs", "")).decode()
            return reply["message"]["seq"], DELETED not in headers
        if reply["error"]["err_code"] == NO_STREAM:
            await self.request("$JS.API.STREAM.CREATE.KV_locks", json.dumps(BUCKET))
        return 0, False

    async def put(self, value: str | None, expected: int | None) -> int:
        """Returns the new revision, or 0 if the key has another one. The value None deletes it."""
        headers = f"{DELETED}\r\n" if value is None else ""
        if expected is not None:
            headers += f"Nats-Expected-Last-Subject-Sequence: {expected}\r\n"
        reply = await self.request(KEY, value or "", WRONG_LAST_SEQUENCE, headers=headers)
        return 0 if "error" in reply else reply["seq"]

    async def request(self, subject: str, body: str, *usual_errors: int, headers: str = "") -> dict:
        with self:
            if await self.open():
                await self.line()  # INFO
                self.inbox = f"_INBOX.{runtime.unique()}"
                options = '{"verbose": false, "headers": true, "no_responders": true}'
                self.send(f"CONNECT {options}\r\nSUB {self.inbox} 1\r\n".encode())
            head = f"NATS/1.0\r\n{headers}\r\n" if headers else ""
            sizes = f"{len(head)} {len(head + body)}" if head else len(body)
            verb = "HPUB" if head else "PUB"
            self.send(f"{verb} {subject} {self.inbox} {sizes}\r\n{head}{body}\r\n".encode())
            reply = json.loads(await self.message())
        if "error" in reply and reply["error"].get("err_code") not in usual_errors:
            raise OSError(reply["error"]["description"])
        return reply

    async def message(self) -> bytes:
        while True:
            verb, *words = (await self.line()).split()
            if verb == "MSG":
                return await self.read(int(words[-1]) + 2)
            if verb == "PING":
                self.send(b"PONG\r\n")
            elif verb != "INFO":  # -ERR, or an HMSG with the status "no responders"
                raise OSError(f"{verb} instead of a reply")
