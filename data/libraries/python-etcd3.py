# Library: python-etcd3
# Install: debian python3-etcd3
# Service: etcd
# Source:  https://github.com/kragniz/python-etcd3
# Claims:  lease
# Known:   https://github.com/kragniz/python-etcd3/issues/2149
import etcd3

from worker import change, repeat

client = etcd3.client("etcd")


def once() -> None:
    with client.lock("job"):
        change()


repeat(once)
