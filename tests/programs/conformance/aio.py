"""Linux AIO: io_setup(2), io_submit(2), io_getevents(2) and io_destroy(2)."""
import ctypes
import errno
import mmap
import os
import platform
import select
import signal
import struct

from probe import fork, status_of

NUMBERS = {
    "x86_64": {"setup": 206, "destroy": 207, "getevents": 208, "submit": 209, "cancel": 210},
    "aarch64": {"setup": 0, "destroy": 1, "submit": 2, "cancel": 3, "getevents": 4},
}[platform.machine()]
PREAD, PWRITE, FSYNC, FDSYNC, PREADV, PWRITEV = 0, 1, 2, 3, 7, 8
libc = ctypes.CDLL(None, use_errno=True)


def io(name, *arguments):
    """The result of io_NAME, or the name of its errno."""
    words = [ctypes.c_long(each) if isinstance(each, int) else each for each in arguments]
    result = libc.syscall(NUMBERS[name], *words)
    return result if result >= 0 else errno.errorcode[ctypes.get_errno()]


def setup(events=8):
    context = ctypes.c_long(0)
    assert io("setup", events, ctypes.byref(context)) == 0
    return context.value


def page(content=b""):
    """Memory that is aligned for O_DIRECT."""
    memory = (ctypes.c_char * 4096).from_buffer(mmap.mmap(-1, 4096))
    memory[:len(content)] = content
    return memory


def block(opcode, file, buffer=None, size=0, offset=0, flags=0, data=0, eventfd=None):
    address = 0 if buffer is None else ctypes.addressof(buffer)
    made = ctypes.create_string_buffer(struct.pack(
        "QIIHhIQQqQII", data, 0, flags, opcode, 0, file, address, size, offset, 0,
        eventfd is not None, eventfd or 0))
    made.buffer = buffer
    return made


def submit(context, *blocks):
    pointers = (ctypes.c_void_p * len(blocks))(*map(ctypes.addressof, blocks))
    return io("submit", context, len(blocks), pointers)


def events(context, least, most=8, nanoseconds=None):
    """The data and the result of each event, ordered by data."""
    buffer = ctypes.create_string_buffer(32 * 8)
    timeout = None if nanoseconds is None else struct.pack("qq", 0, nanoseconds)
    count = io("getevents", context, least, most, buffer, timeout)
    if isinstance(count, str):
        return count
    return sorted(each[::2] for each in struct.iter_unpack("QQqq", buffer[:32 * count]))


def complete(context, one):
    return submit(context, one), events(context, 1)


def create(flags=0):
    return os.open("file", os.O_RDWR | os.O_CREAT | flags)


def probe_reads_and_writes_use_their_offsets_and_keep_the_files_position():
    context, file, read = setup(), create(), page()
    return [complete(context, block(PWRITE, file, page(b"hello"), 5, offset=2, data=7)),
            complete(context, block(PWRITE, file, page(b"!"), 1, flags=os.RWF_APPEND)),
            complete(context, block(PREAD, file, read, 100, offset=1)), read[:8],
            complete(context, block(PREAD, file, read, 100, offset=50)),
            os.lseek(file, 0, os.SEEK_CUR)]


def probe_vectors_are_gathered_and_scattered():
    context, file, one, two = setup(), create(), page(b"ab"), page(b"cde")
    vector = (ctypes.c_long * 4)(ctypes.addressof(one), 2, ctypes.addressof(two), 3)
    return [complete(context, block(PWRITEV, file, vector, 2)),
            complete(context, block(PREADV, file, vector, 2, offset=1)), one[:2], two[:3]]


def probe_an_eventfd_counts_the_completions():
    context, file, counter = setup(), create(os.O_DSYNC), os.eventfd(0)
    write = block(PWRITE, file, page(), 4096, data=1, eventfd=counter)
    submitted = submit(context, write, block(FDSYNC, file, data=2, eventfd=counter))
    total = 0
    while total < 2:
        select.select([counter], [], [])
        total += os.eventfd_read(counter)
    return submitted, total, events(context, 0, nanoseconds=0)


def probe_a_wait_ends_at_its_timeout_with_the_events_so_far():
    context, file = setup(), create()
    empty = events(context, 1, nanoseconds=20_000_000)
    submit(context, block(PWRITE, file, page(), 1))
    return empty, events(context, 2, nanoseconds=20_000_000), events(context, 0)


def probe_a_signal_interrupts_a_wait_without_losing_events():
    context, file = setup(), create()
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.05, 0.05)
    interrupted = events(context, 1)
    submit(context, block(PWRITE, file, page(), 1))
    result = interrupted, events(context, 2)
    signal.setitimer(signal.ITIMER_REAL, 0)
    return result


def probe_submission_stops_at_the_first_invalid_block():
    context, file = setup(), create()
    good, read_only = block(PWRITE, file, page(), 1), os.open("file", os.O_RDONLY)
    bad = [block(PWRITE, 999, page(), 1), block(PWRITE, read_only, page(), 1), block(99, file),
           block(PWRITE, file, page(), 1, offset=-5), block(FSYNC, file, page(), 1),
           block(PWRITE, file, page(), 1, flags=1 << 30), block(PWRITEV, file, None, 1),
           block(PWRITE, file, page(), 1, eventfd=file)]
    return [submit(context, each) for each in bad], submit(context, good, bad[0], good)


def probe_invalid_arguments_are_rejected():
    context, zero, used = setup(), ctypes.c_long(0), ctypes.c_long(1)
    return [io("setup", 0, ctypes.byref(zero)), io("setup", 1, ctypes.byref(used)),
            io("setup", 1, None), io("submit", context, -1, None), io("submit", context, 1, None),
            io("submit", context, 0, None), events(context, 2, 1), events(context, -1),
            io("cancel", context, block(PREAD, 0), page())]


def probe_destruction_waits_for_the_operations():
    context, file, counter = setup(), create(), os.eventfd(0, os.EFD_NONBLOCK)
    sync = block(FSYNC, file, eventfd=counter)
    return [submit(context, sync), io("destroy", context), os.eventfd_read(counter),
            io("destroy", context), submit(context, sync), events(context, 0)]


def probe_a_child_does_not_inherit_a_context():
    context = setup()
    return status_of(fork(lambda: int(io("destroy", context) == "EINVAL"))), io("destroy", context)


def probe_the_memory_at_a_contexts_id_is_readable_as_libaio_expects():
    return len(ctypes.string_at(setup(), 32))
