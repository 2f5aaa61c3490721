# Library: etcd3gw (context manager)
# Install: pypi etcd3gw==2.8.0
# Service: etcd
# Source:  https://opendev.org/openstack/etcd3gw
# Claims:  lease
# Report:  etcd3gw 2.8.0
from etcd3gw.client import Etcd3Client

from worker import change, repeat

client = Etcd3Client("etcd", api_path="/v3/")


def once() -> None:
    with client.lock("job", ttl=10) as lock:
        change(lock.is_acquired)


repeat(once)
