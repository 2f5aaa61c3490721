"""Serves a queue with a limit on its workers. This is a reconstruction of the reported design."""

import time
import uuid

import redis

KEY = "t:qlock:mailbox"
MAX_WORKERS = 1
LEASE = 60
ACQUIRE = """
local worker, limit, lease, now = ARGV[1], tonumber(ARGV[2]), ARGV[3], ARGV[4]
redis.call("ZREMRANGEBYSCORE", KEYS[1], 0, now - lease)
if not redis.call("ZSCORE", KEYS[1], worker) and redis.call("ZCARD", KEYS[1]) >= limit then
  return 0
end
redis.call("ZADD", KEYS[1], now, worker)
redis.call("EXPIRE", KEYS[1], 2 * lease)
return 1
"""

store = redis.Redis(host="redis")
acquire = store.register_script(ACQUIRE)
worker = str(uuid.uuid4())

while True:
    if acquire(keys=[KEY], args=[worker, MAX_WORKERS, LEASE, time.time()]):
        print('{"holds": "mailbox"}', flush=True)
        time.sleep(1)
        print('{"releases": "mailbox"}', flush=True)
        store.zrem(KEY, worker)
    time.sleep(1)
