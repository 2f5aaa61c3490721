"""A client for one object in the S3 bucket `locks`, which it creates on demand."""
# Service: s3

from stores.aws import Aws
from stores.http import Response


class S3(Aws):
    def __init__(self) -> None:
        super().__init__("s3")

    async def __call__(self, method: str, *conditions: str, body: str = "") -> Response | None:
        """Returns None if the object is missing, a condition is false, or a rival's write won."""
        response = await self.request(method, "/locks/job", body, *conditions)
        if b"NoSuchBucket" in response.body:
            await self.request("PUT", "/locks", "")
            response = await self.request(method, "/locks/job", body, *conditions)
        return None if response.status in (404, 409, 412) else response.require(200, 204)
