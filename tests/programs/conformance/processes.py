"""Signals, job control, timers and /proc."""
import ctypes
import os
import signal
import struct
import subprocess
import time

from probe import attempt, fork, status_of, wait_until


def state_of(pid):
    return open(f"/proc/{pid}/stat").read().rsplit(")")[1].split()[0]


def keep_writing():
    with open("progress", "ab", buffering=0) as file:
        while True:
            file.write(b".")
            time.sleep(0.005)


def probe_a_stopped_process_does_nothing_until_it_is_continued():
    child = fork(keep_writing)
    wait_until(lambda: os.path.exists("progress"))
    os.kill(child, signal.SIGSTOP)
    seen = [os.WSTOPSIG(os.waitpid(child, os.WUNTRACED)[1]), state_of(child)]
    size = os.path.getsize("progress")
    time.sleep(0.1)
    seen.append(os.path.getsize("progress") - size)
    os.kill(child, signal.SIGCONT)
    seen.append(os.WIFCONTINUED(os.waitpid(child, os.WCONTINUED)[1]))
    wait_until(lambda: os.path.getsize("progress") > size)
    os.kill(child, signal.SIGKILL)
    return seen + [status_of(child)]


def probe_a_stopped_process_dies_of_sigterm_only_when_it_is_continued():
    child = fork(lambda: os.kill(os.getpid(), signal.SIGSTOP) or time.sleep(600))
    code = os.waitid(os.P_PID, child, os.WSTOPPED).si_code
    os.kill(child, signal.SIGTERM)
    time.sleep(0.05)
    state = state_of(child)
    os.kill(child, signal.SIGCONT)
    return code, state, status_of(child)


def probe_a_signal_to_a_process_group():
    leader = subprocess.Popen(["sleep", "600"], start_new_session=True)
    os.killpg(leader.pid, signal.SIGTERM)
    return leader.wait(), attempt(os.kill, leader.pid, 0)


def probe_proc_describes_the_own_process():
    fields = open("/proc/self/stat").read().split()
    status = dict(
        line.split(":\t") for line in open(f"/proc/{os.getpid()}/status").read().splitlines()
    )
    return (
        fields[0] == str(os.getpid()),
        fields[1:3],
        fields[3] == str(os.getppid()),
        fields[19],
        status["State"],
        status["Threads"],
        int(status["VmRSS"].split()[0]) > 0,
    )


def probe_proc_shows_a_zombie_until_it_is_reaped():
    child = fork(lambda: 3)
    wait_until(lambda: state_of(child) == "Z")
    return str(child) in os.listdir("/proc"), status_of(child), os.path.exists(f"/proc/{child}")


def probe_a_later_process_has_a_later_start_time():
    time.sleep(0.05)
    own, child = open("/proc/self/stat").read(), subprocess.check_output(["cat", "/proc/self/stat"])
    return int(own.split()[21]) < int(child.split()[21])


def probe_ps_and_pgrep_find_a_child():
    child = subprocess.Popen(["sleep", "600"])
    wait_until(lambda: b"600" in open(f"/proc/{child.pid}/cmdline", "rb").read())
    listed = subprocess.check_output(["ps", "-o", "args=", "-p", str(child.pid)])
    found = subprocess.check_output(["pgrep", "-P", str(os.getpid()), "sleep"])
    child.kill()
    return listed, int(found) == child.pid, child.wait()


def probe_a_timerfd_counts_every_period():
    libc = ctypes.CDLL(None)
    timer = libc.timerfd_create(time.CLOCK_MONOTONIC, 0)
    libc.timerfd_settime(timer, 0, struct.pack("qqqq", 0, 10_000_000, 0, 10_000_000), None)
    time.sleep(0.2)
    return struct.unpack("Q", os.read(timer, 8))[0] >= 19
