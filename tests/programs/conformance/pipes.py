"""Pipes, FIFOs and unix sockets."""
import array
import hashlib
import os
import select
import signal
import socket
import struct
import subprocess
import threading

from probe import attempt, fork, status_of

MUCH = bytes(range(256)) * 8000


def probe_a_write_to_a_full_pipe_waits_for_the_reader():
    reader = subprocess.Popen(["md5sum"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    written = os.write(reader.stdin.fileno(), MUCH)
    return written, reader.communicate()[0].split()[0].decode() == hashlib.md5(MUCH).hexdigest()


def probe_a_pipeline_carries_more_than_a_pipe_holds():
    return subprocess.check_output("seq 60000 | (sleep 0.1; cat) | wc -l", shell=True)


def probe_a_non_blocking_pipe_fills_up():
    _, pipe = os.pipe2(os.O_NONBLOCK)
    return os.write(pipe, MUCH), attempt(os.write, pipe, b"more")


def probe_nothing_is_ready_after_a_timeout():
    empty, _ = os.pipe()
    _, full = os.pipe2(os.O_NONBLOCK)
    os.write(full, MUCH)
    results = [select.select([empty], [full], [empty], 0.05)]
    for watch, timeout in (select.poll(), 50), (select.epoll(), 0.05):
        watch.register(empty, select.POLLIN)
        watch.register(full, select.POLLOUT)
        results.append(watch.poll(timeout))
    return results


def probe_a_blocked_writer_dies_when_the_reader_is_gone():
    return subprocess.check_output(["bash", "-c", "yes | head -n 1; echo ${PIPESTATUS[0]}"])


def probe_a_signal_ends_a_write_early():
    _, pipe = os.pipe()
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.1, 0.1)
    written = os.write(pipe, MUCH)
    signal.setitimer(signal.ITIMER_REAL, 0)
    return written


def probe_opening_a_fifo_waits_for_the_other_end():
    return subprocess.check_output(
        """mkfifo fifo
        (sleep 0.1; echo late writer >fifo) & cat fifo; wait
        (sleep 0.1; cat fifo) & echo late reader >fifo; wait
        (sleep 0.1; : >fifo) & cat fifo; wait""",
        shell=True,
    )


def probe_a_large_send_waits_for_the_reader():
    one, other = socket.socketpair()
    sender = threading.Thread(target=lambda: (one.sendall(MUCH), one.close()))
    sender.start()
    return other.makefile("rb").read() == MUCH


def probe_sendfile_waits_for_the_reader():
    def send():
        with open("file", "rb") as file:
            while os.sendfile(one.fileno(), file.fileno(), None, len(MUCH)):
                pass

    with open("file", "wb") as file:
        file.write(MUCH)
    one, other = socket.socketpair()
    sender = fork(send)
    one.close()
    return other.makefile("rb").read() == MUCH, status_of(sender)


def probe_timeouts_of_a_unix_socket():
    one, _other = socket.socketpair()
    for option in socket.SO_RCVTIMEO, socket.SO_SNDTIMEO:
        one.setsockopt(socket.SOL_SOCKET, option, struct.pack("qq", 0, 20_000))
    return attempt(one.recv, 1), 0 < one.send(MUCH) < len(MUCH), attempt(one.send, MUCH)


def probe_descriptors_pass_through_a_unix_socket():
    one, other = socket.socketpair()
    reading, writing = os.pipe()
    one.sendmsg([b"!"], [(socket.SOL_SOCKET, socket.SCM_RIGHTS, array.array("i", [writing]))])
    os.write(socket.recv_fds(other, 1, 1)[1][0], b"passed")
    return os.read(reading, 9)


def probe_unix_sockets_by_name():
    seen = []
    for kind in socket.SOCK_STREAM, socket.SOCK_DGRAM:
        for name in f"socket-{kind}", f"\0{os.getcwd()}-{kind}":
            server, client = socket.socket(socket.AF_UNIX, kind), socket.socket(
                socket.AF_UNIX, kind
            )
            seen.append(attempt(client.connect, name))
            server.bind(name)
            seen.append(attempt(socket.socket(socket.AF_UNIX, kind).bind, name))
            if kind == socket.SOCK_STREAM:
                server.listen()
                client.connect(name if name[0] == "\0" else os.path.abspath(name))
                client.send(b"stream")
                server = server.accept()[0]
            else:
                client.sendto(b"datagram", name)
            seen.append(server.recv(99))
    return seen
