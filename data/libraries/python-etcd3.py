# Library: python-etcd3
# Install: pypi etcd3==0.12.0 protobuf==3.20.3
# Service: etcd
# Source:  https://github.com/kragniz/python-etcd3
# Claims:  lease
# Known:   https://github.com/kragniz/python-etcd3/issues/2149
# Report:  python-etcd3 0.12.0
#
# Its generated code does not load with protobuf 4 or later.
import etcd3

from worker import change, repeat

client = etcd3.client("etcd")


def once() -> None:
    with client.lock("job", ttl=10) as lock:
        change(lock.is_acquired)


repeat(once)
