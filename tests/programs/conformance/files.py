"""File times and directory operations."""
import ctypes
import os
import subprocess
import time

from probe import attempt


def is_recent(seconds):
    return abs(time.time() - seconds) < 3600


def make_old(path):
    os.utime(path, (1000, 2000))


def probe_new_entries_have_the_current_time():
    open("file", "w").close()
    os.mkdir("directory")
    os.symlink("file", "symlink")
    os.mkfifo("fifo")
    return [
        [is_recent(t) for t in (s.st_atime, s.st_mtime, s.st_ctime)]
        for s in map(os.lstat, ["file", "directory", "symlink", "fifo"])
    ]


def probe_which_calls_change_the_modification_time():
    with open("file", "w") as file:
        number = file.fileno()
        calls = {
            "write": lambda: os.write(number, b"text"),
            "empty write": lambda: os.write(number, b""),
            "pwrite": lambda: os.pwrite(number, b"text", 2),
            "writev": lambda: os.writev(number, [b"te", b"xt"]),
            "ftruncate": lambda: os.ftruncate(number, 1),
            "truncate": lambda: os.truncate("file", 99),
            "O_TRUNC": lambda: open("file", "w").close(),
            "O_APPEND": lambda: open("file", "a").close(),
            "O_EXCL": lambda: attempt(
                os.open, "file", os.O_CREAT | os.O_EXCL | os.O_TRUNC | os.O_WRONLY
            ),
            "chmod": lambda: os.chmod("file", 0o600),
            "link": lambda: os.link("file", "other"),
            "read": lambda: open("file").read(),
            "utime": lambda: os.utime("file"),
            "futimens": lambda: os.utime(number),
            "touch": lambda: subprocess.run(["touch", "file"], check=True),
        }
        changed = {}
        for name, call in calls.items():
            make_old("file")
            call()
            changed[name] = is_recent(os.fstat(number).st_mtime)
    return changed


def probe_which_calls_change_the_time_of_the_directory():
    calls = {
        "create": lambda: open("a", "w").close(),
        "open again": lambda: open("a", "w").close(),
        "rename": lambda: os.rename("a", "b"),
        "failed rename": lambda: attempt(os.rename, "a", "b"),
        "link": lambda: os.link("b", "c"),
        "unlink": lambda: os.unlink("b"),
        "mkdir": lambda: os.mkdir("d"),
        "failed mkdir": lambda: attempt(os.mkdir, "d"),
        "rmdir": lambda: os.rmdir("d"),
    }
    changed = {}
    for name, call in calls.items():
        make_old(".")
        call()
        changed[name] = is_recent(os.stat(".").st_mtime)
    return changed


def probe_times_that_are_set_follow_the_file():
    open("file", "w").close()
    os.utime("file", ns=(5_000_000_001, 7_000_000_002))
    os.rename("file", "moved")
    os.symlink(os.path.abspath("moved"), "symlink")
    seen = os.stat("symlink")
    by_statx = subprocess.check_output(["stat", "-c", "%X %Y", "moved"])
    return seen.st_atime_ns, seen.st_mtime_ns, is_recent(seen.st_ctime), by_statx


def probe_paths_relative_to_a_descriptor():
    os.mkdir("directory")
    directory = os.open("directory", os.O_RDONLY)
    os.close(os.open("file", os.O_CREAT | os.O_WRONLY, dir_fd=directory))
    os.symlink("target", "directory/dangling")
    open("directory/dangling", "w").close()
    return [
        is_recent(os.stat(name, dir_fd=directory).st_mtime)
        for name in ("file", "target", "../directory/")
    ]


def probe_hard_links_are_one_file():
    open("a", "w").close()
    os.link("a", "b")
    return os.path.samefile("a", "b"), os.stat("a").st_nlink, attempt(os.link, "a", "b")


def probe_stat_reports_errors():
    open("file", "w").close()
    os.symlink("loop", "loop")
    return [attempt(os.stat, path) for path in ("missing", "file/below", "file/", "loop", "")]


def probe_exchange():
    for name in "ab":
        with open(name, "w") as file:
            file.write(name)
    make_old("a")
    current_directory, exchange = -100, 2
    result = ctypes.CDLL(None).renameat2(current_directory, b"a", current_directory, b"b", exchange)
    return result, open("a").read(), is_recent(os.stat("a").st_mtime), os.stat("b").st_mtime


def probe_a_file_that_was_just_written_can_be_executed():
    subprocess.run(["cp", "/bin/echo", "echo"], check=True)
    return subprocess.check_output(["./echo", "runs"]), is_recent(os.stat("echo").st_mtime)


def probe_sync_of_a_pipe():
    return attempt(os.fsync, os.pipe()[1])
