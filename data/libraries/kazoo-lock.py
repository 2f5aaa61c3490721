# Library: kazoo
# Install: debian python3-kazoo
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


def check() -> None:
    if lost_states:
        raise RuntimeError(lost_states[0])


def once() -> None:
    with client.Lock("/job"):
        lost_states.clear()
        change(check)


client.add_listener(listen)
client.start(timeout=60)
repeat(once)
