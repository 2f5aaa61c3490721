"""Lists a parcel's label as pending while it books the pickup, and then attaches the label.

Wrong: it takes the newest pending label to be its own. If the request that began first also ends
first, the two parcels get each other's labels.
"""
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"


def ship(parcel):
    label = f"label-{parcel}"
    redis("LPUSH", "pending", label)
    redis("SADD", "pickups", parcel)
    if RIGHT:
        redis("LREM", "pending", 1, label)
    else:
        label = redis("LPOP", "pending")
    redis("HSET", "labels", parcel, label)


serve({"/ship": ship})
