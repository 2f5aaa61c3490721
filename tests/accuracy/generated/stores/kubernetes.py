"""A client for the Leases of Kubernetes, with the token of Lockstep's kubeconfig."""
# Service: kubernetes

import json
import os
import ssl

from stores.http import Http

LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases"


class Kubernetes(Http):
    def __init__(self) -> None:
        super().__init__(os.environ["LOCKSTEP_SERVERS"], 6443)
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        # The server signs its own certificate.
        self.context.check_hostname, self.context.verify_mode = False, ssl.CERT_NONE

    async def __call__(self, method: str, path: str, **fields: object) -> dict | None:
        """Returns the Lease, or None if it is missing or a rival's write won."""
        kind = "merge-patch+json" if method == "PATCH" else "json"
        headers = ["Authorization: Bearer lockstep", f"Content-Type: application/{kind}"]
        body = json.dumps(fields) if fields else ""
        response = await self.request(method, LEASES + path, body, *headers)
        if response.status in (404, 409):
            return None
        return json.loads(response.require(200, 201).body)

    async def open(self) -> bool:
        if not await super().open():
            return False
        self.incoming, self.outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self.tls = self.context.wrap_bio(self.incoming, self.outgoing)
        while True:
            try:
                self.tls.do_handshake()
                return True
            except ssl.SSLWantReadError:
                super().send(self.outgoing.read())
                self.incoming.write(await self.next_bytes())

    def send(self, data: bytes) -> None:
        self.tls.write(data)
        super().send(self.outgoing.read())

    async def receive(self) -> None:
        while True:
            try:
                if not (data := self.tls.read(65536)):
                    raise ConnectionError("the server closed the connection")
                self.received += data
                return
            except ssl.SSLWantReadError:
                self.incoming.write(await self.next_bytes())
