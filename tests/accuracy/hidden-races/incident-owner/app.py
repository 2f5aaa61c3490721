"""Hands an incident to an engineer, whose inbox is their pending entries in a consumer group.

Wrong: the claim and the dashboard's owner are separate writes. The dashboard can then name an
engineer whose inbox is empty.
"""
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
INCIDENT = "1-1"
PREPARE = """
if redis.call('EXISTS', KEYS[1]) == 1 then return end
redis.call('XADD', KEYS[1], ARGV[1], 'title', 'disk full')
redis.call('XGROUP', 'CREATE', KEYS[1], 'oncall', 0)
redis.call('XREADGROUP', 'GROUP', 'oncall', 'triage', 'STREAMS', KEYS[1], '>')
"""
TAKE = """
redis.call('XCLAIM', KEYS[1], 'oncall', ARGV[1], 0, ARGV[2], 'JUSTID')
redis.call('SET', KEYS[2], ARGV[1])
"""


def take(engineer):
    if RIGHT:
        redis("EVAL", TAKE, 2, "incidents", "owner", engineer, INCIDENT)
        return
    redis("XCLAIM", "incidents", "oncall", engineer, 0, INCIDENT, "JUSTID")
    redis("SET", "owner", engineer)


redis("EVAL", PREPARE, 1, "incidents", INCIDENT)
serve({"/take": take})
