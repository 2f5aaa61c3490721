# Library: kazoo
# Install: pypi kazoo==2.11.0
# Service: zookeeper
# Source:  https://github.com/python-zk/kazoo
# Claims:  session
from kazoo.client import KazooClient, KazooState

from worker import change, lost, repeat

lost_states = []
client = KazooClient("zookeeper", timeout=10)


def listen(state: str) -> None:
    if state != KazooState.CONNECTED:
        lost_states.append(state)
        lost(state)


def once() -> None:
    with client.Lock("/job"):
        lost_states.clear()
        change(lambda: not lost_states)


client.add_listener(listen)
client.start(timeout=60)
repeat(once)
