"""A key in etcd that a transaction creates if it is absent, and that ends with its lease."""

import runtime
from lock import LEASE, BaseLock
from stores.etcd import Etcd, field

SERVICE = "etcd"
RIGHT = "risk"
FLAWS = {
    "unattached": "client-crash",  # The key is not attached to the lease, so it never expires.
}

# The numbers are those of etcd's rpc.proto.
KEY = field(1, b"job")
IS_ABSENT = field(2, 1) + field(3, b"job") + field(5, 0)  # Compare: its create_revision is 0
SUCCEEDED = field(2, 1)


class Lock(BaseLock):
    lease = 0

    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.etcd = Etcd()

    async def attempt(self) -> bool:
        if await self.etcd("KV/Range", KEY):
            return False
        self.lease = int(runtime.unique(), 16) >> 1
        await self.etcd("Lease/LeaseGrant", field(1, LEASE), field(2, self.lease))
        put = KEY + field(2, self.owner.encode())
        if self.flaw != "unattached":
            put += field(3, self.lease)
        response = await self.etcd("KV/Txn", field(1, IS_ABSENT), field(2, field(2, put)))
        return response.startswith(SUCCEEDED)

    async def release(self) -> None:
        if self.flaw == "unattached":
            await self.etcd("KV/DeleteRange", KEY)
        await self.etcd("Lease/LeaseRevoke", field(1, self.lease))
