"""leases.py LOCK...: takes each lock in turn, forever.

A LOCK is STORE:LEASE:RENEWAL:WORKS in seconds, such as `redis:4:0:1,3`. The renewal 0 means none.
The works are those of successive turns. Each client starts with another lock and another work.
"""

import _socket
import os
import sys
import time

RENEW = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('pexpire', KEYS[1], ARGV[2])"
RELEASE = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])"


class RedisLease:
    server = None

    def __init__(self, name: str, lease: float) -> None:
        self.name, self.lease_ms, self.owner = name, round(lease * 1000), os.urandom(8).hex()

    def succeeds(self, *words: object) -> bool:
        if not RedisLease.server:
            RedisLease.server = _socket.socket()
            self.server.connect(("redis", 6379))
        parts = [f"${len(word)}\r\n{word}\r\n" for word in map(str, words)]
        self.server.sendall(f"*{len(parts)}\r\n{''.join(parts)}".encode())
        return self.server.recv(100) in (b"+OK\r\n", b":1\r\n")

    def attempt(self) -> bool:
        return self.succeeds("SET", self.name, self.owner, "NX", "PX", self.lease_ms)

    def renew(self) -> bool:
        return self.succeeds("EVAL", RENEW, 1, self.name, self.owner, self.lease_ms)

    def release(self) -> None:
        self.succeeds("EVAL", RELEASE, 1, self.name, self.owner)


class FileLease:
    """Each hold creates the next numbered directory. No call shows the lease, which is its age."""

    def __init__(self, name: str, lease: float) -> None:
        self.directory, self.lease, self.path = f"/dev/shm/shared/{name}", lease, ""
        os.makedirs(self.directory, exist_ok=True)

    def attempt(self) -> bool:
        last = max(map(int, os.listdir(self.directory)), default=0)
        if last and time.time() - os.stat(f"{self.directory}/{last}").st_mtime < self.lease:
            return False
        self.path = f"{self.directory}/{last + 1}"
        try:
            os.mkdir(self.path)
        except FileExistsError:
            return False
        return True

    def release(self) -> None:
        os.utime(self.path, (0, 0))


def work(lock: RedisLease | FileLease, seconds: float, renewal: float) -> bool:
    """Returns false if the lock was lost."""
    while 0 < renewal < seconds:
        time.sleep(renewal)
        seconds -= renewal
        if not lock.renew():
            return False
    time.sleep(seconds)
    return True


def hold(name: str, description: str, turn: int) -> None:
    store, lease, renewal, works = description.split(":")
    seconds = [float(one) for one in works.split(",")]
    lock = {"redis": RedisLease, "file": FileLease}[store](name, float(lease))
    while not lock.attempt():
        time.sleep(0.25)
    os.write(1, f'{{"holds": "{name}"}}\n'.encode())
    is_kept = work(lock, seconds[turn % len(seconds)], float(renewal))
    os.write(1, f'{{"{"releases" if is_kept else "lost"}": "{name}"}}\n'.encode())
    lock.release()


def main(descriptions: list[str]) -> None:
    step = int(os.environ["LOCKSTEP_NODE"].rpartition("-")[2]) - 1
    turns = [step] * len(descriptions)
    while True:
        index = step % len(descriptions)
        hold(("orders", "stock", "mail")[index], descriptions[index], turns[index])
        turns[index] += 1
        step += 1
        time.sleep(0.5)


main(sys.argv[1:])
