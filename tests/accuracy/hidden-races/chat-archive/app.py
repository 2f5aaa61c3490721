"""Stores the messages of support chats, and moves a chat's transcript to the archive.

Wrong: it copies the transcript and then deletes it, so a message in between is lost.
"""
import os
from urllib.parse import parse_qsl

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
MOVE = """
local transcript = redis.call('GET', KEYS[1])
if transcript then redis.call('SADD', KEYS[2], transcript) redis.call('DEL', KEYS[1]) end
"""


def add_message(query):
    fields = dict(parse_qsl(query))
    redis("APPEND", f"chat:{fields['chat']}", fields["text"] + ";")


def archive(query):
    chat = dict(parse_qsl(query))["chat"]
    if RIGHT:
        redis("EVAL", MOVE, 2, f"chat:{chat}", f"archive:{chat}")
        return
    transcript = redis("GET", f"chat:{chat}")
    if transcript:
        redis("SADD", f"archive:{chat}", transcript)
        redis("DEL", f"chat:{chat}")


redis("MSET", "chat:1", "Welcome;", "chat:2", "Welcome;")
serve({"/messages": add_message, "/archive": archive})
