"""A Lease in Kubernetes. Each patch names the resourceVersion that its client last saw."""

import time
from datetime import datetime, timezone

from lock import LEASE, BaseLock
from stores.kubernetes import Kubernetes

SERVICE = "kubernetes"
RIGHT = "risk"
FLAWS = {
    "no-version": "pause",  # Two clients see a free Lease, and both patches succeed.
}
LEFT_OUT = {
    "*": ["loop-gives-up", "schedule-tries", "once-waits", "once-gives-up", "once-tries", "threads",
          "tasks"],
}


def is_held(spec: dict) -> bool:
    end = datetime.fromisoformat(spec["renewTime"]).timestamp() + spec["leaseDurationSeconds"]
    return bool(spec.get("holderIdentity")) and time.time() < end


class Lock(BaseLock):
    lease = None

    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.api = Kubernetes()

    def unchanged(self) -> dict[str, str]:
        return {"resourceVersion": self.lease["metadata"]["resourceVersion"]}

    async def attempt(self) -> bool:
        self.lease = await self.api("GET", "/job")
        now = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        spec = {"holderIdentity": self.owner, "leaseDurationSeconds": LEASE, "renewTime": now}
        if not self.lease:
            self.lease = await self.api("POST", "", metadata={"name": "job"}, spec=spec)
        elif is_held(self.lease["spec"]):
            return False
        else:
            metadata = {} if self.flaw == "no-version" else self.unchanged()
            self.lease = await self.api("PATCH", "/job", metadata=metadata, spec=spec)
        return bool(self.lease)

    async def release(self) -> None:
        await self.api("PATCH", "/job", metadata=self.unchanged(), spec={"holderIdentity": ""})
