"""A client for the DynamoDB table `locks`, which it creates on demand."""
# Service: dynamodb

import json

from stores.aws import Aws
from stores.http import Response

TABLE = {
    "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
    "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}],
    "BillingMode": "PAY_PER_REQUEST",
}


class DynamoDb(Aws):
    def __init__(self) -> None:
        super().__init__("dynamodb")

    async def __call__(self, operation: str, **fields: object) -> bool:
        """Returns whether the write's condition was true."""
        response = await self.post(operation, fields)
        if b"ResourceNotFoundException" in response.body:
            await self.post("CreateTable", TABLE)  # It fails if another client is faster.
            response = await self.post(operation, fields)
        if b"ConditionalCheckFailedException" in response.body:
            return False
        response.require(200)
        return True

    async def post(self, operation: str, fields: dict[str, object]) -> Response:
        return await self.request(
            "POST",
            "/",
            json.dumps({"TableName": "locks", **fields}),
            "Content-Type: application/x-amz-json-1.0",
            f"X-Amz-Target: DynamoDB_20120810.{operation}",
        )
