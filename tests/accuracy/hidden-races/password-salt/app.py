"""Changes a password, which is stored as a random salt and a hash.

Wrong: the two are written separately. One request's salt with another's hash locks the user out.
"""
import hashlib
import os

from mini import redis, serve

RIGHT = os.environ.get("VARIANT") == "right"


def change_password(password):
    salt = os.urandom(16)
    digest = hashlib.pbkdf2_hmac("sha256", password.encode(), salt, 10)  # Few rounds save time.
    if RIGHT:
        redis("MSET", "salt:ann", salt.hex(), "hash:ann", digest.hex())
        return
    redis("SET", "salt:ann", salt.hex())
    redis("SET", "hash:ann", digest.hex())


serve({"/password": change_password})
