"""Counts a team's points, and publishes each new total. A scoreboard shows the last message.

Wrong: the earlier total can be published last, and then the scoreboards keep it.
"""
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
ADD_AND_PUBLISH = "redis.call('PUBLISH', ARGV[1], redis.call('INCR', KEYS[1]))"


def add_point(_):
    if RIGHT:
        redis("EVAL", ADD_AND_PUBLISH, 1, "score", "scoreboard")
    else:
        redis("PUBLISH", "scoreboard", redis("INCR", "score"))


serve({"/points": add_point})
