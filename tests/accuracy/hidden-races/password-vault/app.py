"""Adds entries to an encrypted vault. The encryption runs outside the lock, because it is slow.

Wrong: under the lock, it checks only that the vault still exists, and not that it is unchanged.
"""
import hashlib
import json
import os
import uuid

from mini import redis, release, serve

RIGHT = os.environ.get("VARIANT") == "right"
KEY = b"a key for tests"


def apply_cipher(nonce, data):
    stream = hashlib.shake_256(KEY + nonce).digest(len(data))
    return bytes(a ^ b for a, b in zip(data, stream))


def encrypt(entries):
    nonce = os.urandom(12)
    return (nonce + apply_cipher(nonce, json.dumps(entries).encode())).hex()


def decrypt(text):
    data = bytes.fromhex(text)
    return json.loads(apply_cipher(data[:12], data[12:]))


def add_entry(name):
    old = redis("GET", "vault")
    new = encrypt(decrypt(old) + [name])
    token = uuid.uuid4()
    if not redis("SET", "lock:vault", token, "NX", "PX", 30000):
        return 409
    try:
        current = redis("GET", "vault")
        if current is None:
            return 410
        if RIGHT and current != old:
            return 409
        redis("SET", "vault", new)
    finally:
        release("lock:vault", token)


redis("SETNX", "vault", encrypt([]))
serve({"/entries": add_entry})
