"""Keeps an album as a JSON array with the newest photo first. One photo is marked as the cover.

Wrong: it finds the photo's index and then marks that index. An upload in between shifts the array,
so another photo becomes the cover.
"""
import json
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"
EDIT = """
local photos = cjson.decode(redis.call('GET', KEYS[1]))
%s
redis.call('SET', KEYS[1], cjson.encode(photos))
"""
PREPEND = EDIT % "table.insert(photos, 1, {name = ARGV[1]})"
MARK = EDIT % "for i, photo in ipairs(photos) do photo.cover = (%s) or nil end"


def upload(number):
    redis("EVAL", PREPEND, 1, "album", f"photo-{number}")


def set_cover(name):
    if RIGHT:
        redis("EVAL", MARK % "photo.name == ARGV[1]", 1, "album", name)
    else:
        names = [photo["name"] for photo in json.loads(redis("GET", "album"))]
        redis("EVAL", MARK % "i == tonumber(ARGV[1])", 1, "album", names.index(name) + 1)


redis("SET", "album", json.dumps([{"name": "beach"}, {"name": "harbor", "cover": True}]))
serve({"/upload": upload, "/cover": set_cover})
