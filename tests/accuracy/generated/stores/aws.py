"""What the clients of DynamoDB and S3 share."""

import os

from stores.http import Http, Response


class Aws(Http):
    def __init__(self, service: str) -> None:
        host, port = os.environ[f"AWS_ENDPOINT_URL_{service.upper()}"].split("//")[1].split(":")
        super().__init__(host, int(port))
        # moto verifies no signature, but both it and Lockstep read the service's name here.
        self.login = (
            f"Authorization: AWS4-HMAC-SHA256 Credential=lockstep/20250101/us-east-1/{service}"
            "/aws4_request, SignedHeaders=host, Signature=0"
        )

    async def request(self, method: str, target: str, body: str, *headers: str) -> Response:
        """Repeats the request after a broken connection, as the SDKs do."""
        try:
            return await super().request(method, target, body, self.login, *headers)
        except ConnectionError:
            return await super().request(method, target, body, self.login, *headers)
