"""TCP and UDP on the loopback interface."""
import select
import socket
import struct
import subprocess
import threading
import time
from socket import IPPROTO_TCP, SOL_SOCKET

from probe import attempt, wait_until


def connected_pair():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return socket.create_connection(server.getsockname()), server.accept()[0]


def bound_socket(address="127.0.0.1", port=0, *options):
    made = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)
    for option in options:
        made.setsockopt(SOL_SOCKET, option, 1)
    made.bind((address, port))
    return made


def port_of(bound):
    return bound.getsockname()[1]


def reset(connection):
    connection.setsockopt(SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    connection.close()


def events_of(connection, wanted):
    poll = select.poll()
    poll.register(connection, wanted)
    return poll.poll()[0][1]


def probe_default_options():
    options = [
        (SOL_SOCKET, socket.SO_KEEPALIVE),
        (SOL_SOCKET, socket.SO_REUSEADDR),
        (SOL_SOCKET, socket.SO_ERROR),
        (SOL_SOCKET, socket.SO_TYPE),
        (IPPROTO_TCP, socket.TCP_NODELAY),
        (IPPROTO_TCP, socket.TCP_USER_TIMEOUT),
    ]
    fresh = socket.socket()
    return [fresh.getsockopt(*option) for option in options], fresh.getsockopt(
        SOL_SOCKET, socket.SO_LINGER, 8
    )


def probe_an_accepted_socket_inherits_options():
    server = bound_socket("127.0.0.1", 0, socket.SO_KEEPALIVE)
    server.setsockopt(IPPROTO_TCP, socket.TCP_KEEPIDLE, 12)
    server.listen()
    with socket.create_connection(server.getsockname()), server.accept()[0] as accepted:
        return accepted.getsockopt(SOL_SOCKET, socket.SO_KEEPALIVE), accepted.getsockopt(
            IPPROTO_TCP, socket.TCP_KEEPIDLE
        )


def probe_options_out_of_range():
    return [
        attempt(socket.socket().setsockopt, IPPROTO_TCP, name, value)
        for name, value in [
            (socket.TCP_KEEPIDLE, 0),
            (socket.TCP_KEEPCNT, 128),
            (socket.TCP_USER_TIMEOUT, -1),
        ]
    ]


def probe_linger_zero_resets():
    one, other = connected_pair()
    reset(one)
    return attempt(other.recv, 1), attempt(other.recv, 1), attempt(other.send, b"!")


def probe_data_is_read_before_a_reset():
    one, other = connected_pair()
    one.send(b"last words")
    events_of(other, select.POLLIN)
    reset(one)
    events_of(other, 0)
    return attempt(other.recv, 99), attempt(other.recv, 99)


def probe_closing_with_unread_data_resets():
    one, other = connected_pair()
    other.send(b"unread")
    events_of(one, select.POLLIN)
    one.close()
    return attempt(other.recv, 1)


def probe_writing_to_a_closed_peer():
    one, other = connected_pair()
    one.close()
    seen = [other.recv(1), other.send(b"!")]
    events_of(other, 0)
    return seen + [attempt(other.send, b"!"), attempt(other.recv, 1)]


def probe_half_close():
    one, other = connected_pair()
    one.shutdown(socket.SHUT_WR)
    other.send(b"x")
    return other.recv(1), one.recv(1), attempt(one.send, b"!")


def probe_a_large_send():
    one, other = connected_pair()
    threading.Thread(target=lambda: (one.sendall(bytes(3_000_000)), one.close())).start()
    return len(other.makefile("rb").read())


def probe_receive_timeouts():
    one, _other = connected_pair()
    server = socket.create_server(("127.0.0.1", 0))
    for each in one, server:
        each.setsockopt(SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("qq", 0, 20_000))
    return attempt(one.recv, 1), attempt(server.accept)


def probe_an_unconnected_socket():
    fresh = socket.socket()
    return (
        attempt(fresh.recv, 1),
        attempt(fresh.send, b"!"),
        attempt(fresh.getpeername),
        attempt(fresh.accept),
    )


def probe_a_full_backlog_delays_connections():
    server = socket.create_server(("127.0.0.1", 0), backlog=1)
    clients = [socket.socket() for _ in range(4)]
    for client in clients:
        client.setblocking(False)
        client.connect_ex(server.getsockname())
    wait_until(lambda: len(select.select([], clients, [], 0)[1]) >= 2)
    time.sleep(0.1)
    return len(select.select([], clients, [], 0)[1])


def probe_closing_a_listener_resets_its_backlog():
    with socket.create_server(("127.0.0.1", 0)) as server:
        client = socket.create_connection(server.getsockname())
        events_of(server, select.POLLIN)
    return attempt(client.recv, 1)


def probe_who_may_bind_a_port_again():
    seen = {}
    for name, options in {
        "plain": [],
        "address": [socket.SO_REUSEADDR],
        "port": [socket.SO_REUSEPORT],
    }.items():
        for listens in False, True:
            with bound_socket("127.0.0.1", 0, *options) as first:
                if listens:
                    first.listen()
                seen[name, listens] = [
                    attempt(lambda: bound_socket(address, port_of(first), *options).close())
                    for address in ("127.0.0.1", "0.0.0.0", "127.0.0.2")
                ]
    return seen


def probe_a_port_is_free_after_its_close():
    with socket.create_server(("127.0.0.1", 0)) as first:
        port = port_of(first)
    return attempt(lambda: socket.create_server(("127.0.0.1", port)).close())


def probe_binding_twice_or_to_a_foreign_address():
    return attempt(bound_socket().bind, ("127.0.0.1", 0)), attempt(bound_socket, "192.0.2.1")


def probe_a_listener_is_reached_at_its_address_only():
    server = bound_socket("127.0.0.2")
    server.listen()
    refused = attempt(socket.create_connection, ("127.0.0.1", port_of(server)))
    with socket.create_connection(server.getsockname()) as client:
        accepted, peer = server.accept()
        return refused, accepted.getsockname()[0], peer == client.getsockname()


def probe_a_refused_non_blocking_connect():
    nobody = bound_socket()
    client = socket.socket()
    client.setblocking(False)
    seen = [attempt(client.connect, nobody.getsockname())]
    seen.append(
        events_of(client, select.POLLOUT) & (select.POLLOUT | select.POLLERR | select.POLLHUP)
    )
    return seen + [client.getsockopt(SOL_SOCKET, socket.SO_ERROR) for _ in range(2)]


def probe_a_socket_connects_after_a_refusal():
    seen = []
    for timeout in None, 30:
        server, client = bound_socket(), socket.socket()
        client.settimeout(timeout)
        seen.append(attempt(client.connect, server.getsockname()))
        server.listen()
        wait_until(lambda: attempt(client.connect, server.getsockname()) is None)
        client.send(b"second try")
        seen.append(server.accept()[0].recv(99))
    return seen


def probe_udp_is_received_at_the_bound_address_only():
    server, client = socket.socket(type=socket.SOCK_DGRAM), socket.socket(type=socket.SOCK_DGRAM)
    server.bind(("127.0.0.2", 0))
    client.sendto(b"elsewhere", ("127.0.0.3", port_of(server)))
    time.sleep(0.02)
    client.sendto(b"here", server.getsockname())
    return server.recv(99)


def probe_proc_net_tcp_lists_a_listener():
    server = socket.create_server(("127.0.0.1", 0))
    own = f"0100007F:{port_of(server):04X}"
    return [
        line.split()[2:4]
        for line in open("/proc/net/tcp")
        if line.split()[1] == own and " 0A " in line
    ]


def probe_ss_lists_a_listener_and_its_process():
    server = socket.create_server(("127.0.0.1", 0), backlog=7)
    listed = subprocess.check_output(
        ["ss", "-ltnpH", f"src 127.0.0.1:{port_of(server)}"], text=True, stderr=subprocess.STDOUT
    )
    return listed.split()[:3], "python3" in listed


def probe_the_loopback_interface():
    return socket.if_nametoindex("lo"), socket.if_indextoname(1)
