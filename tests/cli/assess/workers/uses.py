"""uses.py USE [LEASE]: one way to use a Redis key as a lock. Without a lease, it never expires."""
import fcntl
import os
import random
import socket
import sys
import threading
import time

from tiny_redis import connect, say

IF_OWNER = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call({}) or 0"
LEASE = ["PX", int(sys.argv[2]) * 1000] if sys.argv[2:] else []
TOKEN = os.urandom(8).hex()
call = connect()


def acquire(key="job"):
    return call("SET", key, TOKEN, "NX", *LEASE)


def wait_for(key="job"):
    while not acquire(key):
        time.sleep(0.5)


def renew(send=call):
    return send("EVAL", IF_OWNER.format("'PEXPIRE', KEYS[1], ARGV[2]"), 1, "job", TOKEN, LEASE[1])


def release(key="job"):
    call("EVAL", IF_OWNER.format("'DEL', KEYS[1]"), 1, key, TOKEN)


def work():
    say("holds")
    time.sleep(1)
    say("releases")


def every_two_minutes():
    while True:
        if acquire():
            work()
            release()
        time.sleep(120 - time.time() % 120)


def migration():
    if acquire():
        work()


def eight_jobs():
    while True:
        wait_for()
        if call("INCR", "done") <= 8:
            work()
        release()
        time.sleep(0.5)


def leader():
    wait_for()
    say("holds")
    while not LEASE or renew():
        time.sleep(1)
    say("lost")


def leader_whose_renewals_do_nothing():
    wait_for()
    say("holds")
    while call("PTTL", "job") > 1500:
        call("SET", "job", TOKEN, "XX", "KEEPTTL")
        time.sleep(1)
    say("lost")


def opposite_orders():
    keys = ["a", "b"] if os.environ["LOCKSTEP_NODE"] == "client-1" else ["b", "a"]
    while True:
        for key in keys:
            wait_for(key)
            print(f'{{"holds": "{key}"}}', flush=True)
            time.sleep(0.5)
        for key in keys:
            print(f'{{"releases": "{key}"}}', flush=True)
            release(key)


def turn(key):
    if acquire(key):
        print(f'{{"holds": "{key}"}}', flush=True)
        time.sleep(0.4)
        print(f'{{"releases": "{key}"}}', flush=True)
        release(key)


def two_locks():
    while True:
        turn("mail")
        turn("report")
        time.sleep(0.5)


def lock_of_its_own():
    while True:
        turn("mail")
        turn("report:" + os.environ["LOCKSTEP_NODE"])
        time.sleep(0.5)


def lease_beside_file_lock():
    """Only the lock that is taken once in 20 s can expire."""
    due = time.time() + 20
    while True:
        with open("/dev/shm/shared/job", "w") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            work()
        if time.time() > due:
            due += 20
            turn("report")
        time.sleep(2)


def jobs(has_rare_kind=False):
    """Every fourth job is of the rare kind, whose key has no expiry."""
    while True:
        call("SETNX", "start", int(time.time()))
        for number in range(1, (int(time.time()) - call("INCRBY", "start", 0)) // 8 + 7):
            key = f"job:{number}"
            if call("SISMEMBER", "done", key):
                continue
            is_rare = has_rare_kind and number % 4 == 0
            if not (call("SETNX", key, TOKEN) if is_rare else acquire(key)):
                continue
            if not call("SISMEMBER", "done", key):
                print(f'{{"holds": "{key}"}}', flush=True)
                time.sleep(0.4)
                call("SADD", "done", key)
                print(f'{{"releases": "{key}"}}', flush=True)
            release(key)
        time.sleep(2)


def jobs_of_two_kinds():
    jobs(has_rare_kind=True)


def jobs_from_queue():
    """The queue hands out each job once, and one client also renews a key now and then."""
    while True:
        call("RPUSH", "queue", call("INCR", "last"))
        if call("SET", "janitor", TOKEN, "NX", "PX", 5000):
            call("PEXPIRE", "janitor", 5000)
        if job := call("LPOP", "queue"):
            print(f'{{"holds": "export-{job}"}}', flush=True)
            time.sleep(0.5)
            print(f'{{"releases": "export-{job}"}}', flush=True)
        turn("report")
        time.sleep(1)


def rare_start_that_breaks_the_lock():
    is_rare = random.randrange(25) == 0
    while True:
        while not acquire():
            if is_rare:
                call("DEL", "job")
            time.sleep(0.5)
        work()
        release()
        time.sleep(1)


def read_resource():
    with socket.create_connection(("resource", 80)) as server:
        server.sendall(b"GET /counter HTTP/1.0\r\n\r\n")
        server.recv(1000)


def watchdog(stop, renewals):
    send = connect()
    while renewals > 0 and not stop.wait(1):
        renew(send)
        renewals -= 1


def renewing_job(stops_early=False, renewals=1000):
    while True:
        wait_for()
        stop = threading.Event()
        threading.Thread(target=watchdog, args=(stop, renewals), daemon=True).start()
        say("holds")
        time.sleep(1.2)
        read_resource()
        if stops_early:
            stop.set()
        read_resource()
        say("releases")
        stop.set()
        release()
        time.sleep(1)


def job_with_early_stop():
    renewing_job(stops_early=True)


def job_with_limit():
    renewing_job(renewals=2)


globals()[sys.argv[1]]()
