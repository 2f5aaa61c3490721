"""Fails if a parcel has another parcel's label."""
import sys

from mini import redis

COUNT_WRONG = """
local labels, wrong = redis.call('HGETALL', KEYS[1]), 0
for i = 1, #labels, 2 do
  if labels[i + 1] ~= 'label-' .. labels[i] then wrong = wrong + 1 end
end
return wrong
"""

sys.exit(1 if redis("EVAL", COUNT_WRONG, 1, "labels") else 0)
