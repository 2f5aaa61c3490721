"""Keeps a record in a hash, its value in a list or set if it is one, and a log in a list."""

import json
import os
import socket
import time

import values
from store import Conflict, Store

READ = {"hash": ("HGET", "value"), "list": ("LRANGE", 0, -1), "set": ("SMEMBERS",)}
ADD = {"list": "RPUSH", "set": "SADD"}
RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end"

# A script gets two keys for each name: that of the value or log, and that of the record's hash.
# If it generates numbers, their counter follows.
PRELUDE = """local fresh, limit, now = ARGV[1], tonumber(ARGV[2]), ARGV[3]
local function size(value) return {kind.lua_size} end
local function grown(value) {draw}return {kind.lua_grown} end
local function touch(key) if now ~= '' then redis.call('HSET', key, 'updated_at', now) end end
"""
DRAW = "fresh = tostring(redis.call('INCR', KEYS[#KEYS])) "
IN_HASH = """local function get(key) return redis.call('HGET', key, 'value') end
local function put(key, value) redis.call('HSET', key, 'value', value) end
"""
IN_COLLECTION = """local function get(key)
  local items = redis.call('{read}', key{range})
  return #items > 0 and cjson.encode(items)
end
local function put(key, value)
  redis.call('DEL', key)
  redis.call('{add}', key, unpack(cjson.decode(value)))
end
"""
ACCESS = {
    "hash": IN_HASH,
    "list": IN_COLLECTION.format(read="LRANGE", range=", 0, -1", add="RPUSH"),
    "set": IN_COLLECTION.format(read="SMEMBERS", range="", add="SADD"),
}
GROW = """if limit and size(get(KEYS[1])) >= limit then return 0 end
for i = 1, #KEYS - 1, 2 do put(KEYS[i], grown(get(KEYS[i]))) touch(KEYS[i + 1]) end
return 1"""
GROW_FROM = "put(KEYS[1], grown(get(KEYS[3]))) touch(KEYS[2]) return 1"
APPEND_NEXT = """if limit and redis.call('LLEN', KEYS[1]) >= limit then return 0 end
redis.call('RPUSH', KEYS[1], grown(redis.call('LINDEX', KEYS[1], -1))) touch(KEYS[2])
return 1"""


class Connection:
    def __init__(self, path=None):
        self.socket = socket.socket(socket.AF_UNIX if path else socket.AF_INET)
        self.socket.connect(path or ("redis", 6379))
        self.replies = self.socket.makefile("rb")

    def send(self, *commands):
        """Sends the commands in one write, and returns the last reply."""
        data = b""
        for command in commands:
            words = [str(word).encode() for word in command]
            data += b"*%d\r\n" % len(words)
            data += b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)
        self.socket.sendall(data)
        return [self.reply() for _ in commands][-1]

    def reply(self):
        line = self.replies.readline().decode().strip()
        if not line or line[0] == "-":
            raise OSError(line or "the connection was closed")
        if line in ("$-1", "*-1"):
            return None
        if line[0] == "*":
            return [self.reply() for _ in range(int(line[1:]))]
        if line[0] == "$":
            return self.replies.read(int(line[1:]) + 2)[:-2].decode()
        return int(line[1:]) if line[0] == ":" else line[1:]

    def close(self):
        self.replies.close()
        self.socket.close()


class RedisStore(Store):
    queued = None  # the writes of the open transaction
    watches = False

    def read(self, name):
        command = self.read_command(name)
        return self.decoded(self.query(*command))

    def read_together(self, *names):
        return [self.decoded(one) for one in self.multi(map(self.read_command, names))]

    def write(self, name, value, note=None):
        key, layout = self.key(name), self.kind.layout
        if layout == "hash":
            commands = [("HSET", key, "value", value) if value else ("HDEL", key, "value")]
        else:
            commands = [("DEL", key)] + ([(ADD[layout], key, *json.loads(value))] if value else [])
        self.change(name, *commands, *([("HSET", name, "note", note)] if note else []))

    def grow(self, *names, limit=None):
        """Changes nothing and returns False if the first value has reached the limit."""
        if len(names) > 1 or limit or self.kind not in map(values.VALUES.get, ("integer", "list")):
            keys = [key for name in names for key in (self.key(name), name)]
            return self.script(GROW, keys, limit)
        if self.kind.layout == "list":
            item = json.loads(self.kind.fresh(self))
            return self.change(names[0], ("RPUSH", self.key(names[0]), item))
        return self.change(names[0], ("HINCRBY", names[0], "value", 1))

    def grow_from(self, name, source):
        return self.script(GROW_FROM, [self.key(name), name, self.key(source)])

    def annotate(self, name, note):
        return self.change(name, ("HSET", name, "note", note))

    def count(self, log):
        return self.query("LLEN", f"{log}:rows")

    def last(self, log):
        return self.query("LINDEX", f"{log}:rows", -1)

    def append(self, log, value):
        self.change(log, ("RPUSH", f"{log}:rows", value))

    def append_next(self, log, limit=None):
        return self.script(APPEND_NEXT, [f"{log}:rows", log], limit)

    def next_number(self):
        """The counter is data too, so a transaction that is retried must not skip a number."""
        if not self.watches:
            return self.connection.send(("INCR", self.sequence))
        assert not self.queued, "a queued script may take a number first"
        self.queued.append(("INCR", self.sequence))
        return int(self.query("GET", self.sequence) or 0) + 1

    def start_session(self, name, user):
        self.multi([("HSET", name, "note", user), ("EXPIRE", name, values.DAY)])

    def user_of(self, session):
        return self.query("HGET", session, "note")

    def refresh(self, session):
        self.multi([("HSET", session, "updated_at", values.stamp()),
                    ("EXPIRE", session, values.DAY)])

    def transaction(self, work, is_checked=False):
        """Sends the writes with MULTI. Only a checked transaction watches what it reads."""
        self.queued, self.watches = [], is_checked
        result = work(self)
        writes, self.queued, self.watches = self.queued, None, False
        if (writes or is_checked) and self.multi(writes) is None:
            raise Conflict
        return result

    def acquire(self, lock):
        self.owner = os.urandom(16).hex()
        while not self.connection.send(("SET", f"lock:{lock}", self.owner, "NX", "PX", 30000)):
            time.sleep(0.02)

    def release(self, lock):
        self.connection.send(("EVAL", RELEASE, 1, f"lock:{lock}", self.owner))

    def key(self, name):
        return name if self.kind.layout == "hash" else f"{name}:items"

    def read_command(self, name):
        verb, *arguments = READ[self.kind.layout]
        return (verb, self.key(name), *arguments)

    def decoded(self, reply):
        if self.kind.layout == "hash" or not reply:
            return reply or None
        items = sorted(reply) if self.kind.layout == "set" else reply
        return json.dumps(items, separators=(",", ":"))

    def query(self, verb, key, *arguments):
        if self.watches:
            self.connection.send(("WATCH", key))
        return self.connection.send((verb, key, *arguments))

    def multi(self, commands):
        return self.connection.send(("MULTI",), *commands, ("EXEC",))

    def change(self, name, *commands):
        if self.has_updated_at:
            commands += (("HSET", name, "updated_at", values.stamp()),)
        if self.queued is not None:
            self.queued += commands
        elif len(commands) > 1:
            self.multi(commands)
        else:
            self.connection.send(*commands)
        return True

    def script(self, body, keys, limit=None):
        if self.kind is values.VALUES["generated-number"]:
            draw, keys, fresh = DRAW, [*keys, self.sequence], ""
        else:
            draw, fresh = "", self.kind.fresh(self)
        source = PRELUDE.format(kind=self.kind, draw=draw) + ACCESS[self.kind.layout] + body
        now = values.stamp() if self.has_updated_at else ""
        command = ("EVAL", source, len(keys), *keys, fresh, limit or "", now)
        if self.queued is None:
            return bool(self.connection.send(command))
        assert not limit, "a queued script cannot report a refusal"
        self.queued.append(command)
        return True
