"""An item in DynamoDB with an owner and a deadline. One conditional write acquires the lock."""

import time

from lock import LEASE, BaseLock
from stores.dynamodb import DynamoDb

SERVICE = "dynamodb"
RIGHT = "risk"
FLAWS = {
    "no-takeover": "client-crash",  # It relies on DynamoDB's TTL, which may take days to delete.
    "blind-release": "pause",  # A late holder deletes its successor's item.
}
LEFT_OUT = {
    "*": ["loop-gives-up", "schedule-tries", "once-waits", "once-gives-up", "threads", "tasks"],
}

KEY = {"id": {"S": "job"}}


class Lock(BaseLock):
    def __init__(self, flaw: str) -> None:
        super().__init__(flaw)
        self.dynamodb = DynamoDb()

    async def attempt(self) -> bool:
        now, owner = time.time(), {"S": self.owner}
        # A repeated request may find the item that the first one wrote.
        condition, values = "attribute_not_exists(id) OR holder = :me", {":me": owner}
        if self.flaw != "no-takeover":
            condition += " OR expires < :now"
            values[":now"] = {"N": f"{now:.3f}"}
        return await self.dynamodb(
            "PutItem",
            Item={**KEY, "holder": owner, "expires": {"N": f"{now + LEASE:.3f}"}},
            ConditionExpression=condition,
            ExpressionAttributeValues=values,
        )

    async def release(self) -> None:
        if self.flaw == "blind-release":
            await self.dynamodb("DeleteItem", Key=KEY)
        else:
            await self.dynamodb(
                "DeleteItem",
                Key=KEY,
                ConditionExpression="holder = :me",
                ExpressionAttributeValues={":me": {"S": self.owner}},
            )
