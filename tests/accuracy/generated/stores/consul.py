"""A client for the writes of Consul's HTTP API."""
# Service: consul

import json
import os

from stores.http import Http


class Consul(Http):
    def __init__(self) -> None:
        super().__init__(os.environ["LOCKSTEP_SERVERS"], 8500)

    async def __call__(self, method: str, path: str, **fields: str) -> object:
        """Returns the response's JSON, or None if the session does not exist."""
        response = await self.request(method, f"/v1/{path}", json.dumps(fields) if fields else "")
        return None if response.status == 404 else json.loads(response.require(200).body)
