"""counter.py URL [1.2]: counts to three under a Redis lock, and copies a large value."""
import ssl
import sys
import time

import redis

make_context = ssl.create_default_context


def limited_context():
    context = make_context(cafile="cert.pem")
    if "1.2" in sys.argv:
        context.maximum_version = ssl.TLSVersion.TLSv1_2
    return context


ssl.create_default_context = limited_context
time.sleep(0.2)  # A server on this node has to start first.
store = redis.from_url(sys.argv[1])
for _ in range(3):
    with store.lock("job", timeout=5):
        store.incr("count")
large = b"0123456789" * 150_000
store.set("large", large)
assert store.get("large") == large
if sys.argv[1].startswith("rediss"):
    tls = store.connection_pool.get_connection("PING")._sock
    # The binding depends on Lockstep's random bytes, so the digest covers those too.
    store.set(tls.version(), tls.get_channel_binding().hex())
