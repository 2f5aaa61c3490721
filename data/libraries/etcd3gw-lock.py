# Library: etcd3gw
# Install: pypi etcd3gw==2.8.0
# Service: etcd
# Source:  https://opendev.org/openstack/etcd3gw
# Claims:  lease
import time

from etcd3gw.client import Etcd3Client

from worker import change, repeat

client = Etcd3Client("etcd", api_path="/v3/")


def once() -> None:
    lock = client.lock("job", ttl=10)
    while not lock.acquire():
        time.sleep(0.5)
    try:
        change(lock.is_acquired)
    finally:
        lock.release()


repeat(once)
