"""A TCP connection that opens on demand, and closes after any error. It repeats no request."""

import _socket

import runtime


class Connection:
    def __init__(self, host: str, port: int, timeout: float = 2) -> None:
        self.address, self.timeout = (host, port), timeout
        self.socket: _socket.socket | None = None
        self.received = b""

    def __enter__(self) -> None:
        pass

    def __exit__(self, error_type: type | None, *_: object) -> None:
        if error_type and self.socket:
            self.socket.close()
            self.socket, self.received = None, b""

    async def open(self) -> bool:
        """Returns whether the connection is new."""
        if self.socket:
            return False
        self.socket = _socket.socket(type=_socket.SOCK_STREAM | _socket.SOCK_NONBLOCK)
        self.socket.connect_ex(self.address)  # A failure shows in the first `send`.
        await runtime.ready(self.socket, self.timeout, writing=True)
        return True

    def send(self, data: bytes) -> None:
        self.socket.sendall(data)

    async def next_bytes(self) -> bytes:
        await runtime.ready(self.socket, self.timeout)
        if not (data := self.socket.recv(65536)):
            raise ConnectionError("the server closed the connection")
        return data

    async def receive(self) -> None:
        self.received += await self.next_bytes()

    async def line(self) -> str:
        while b"\r\n" not in self.received:
            await self.receive()
        return (await self.read(self.received.index(b"\r\n") + 2))[:-2].decode()

    async def read(self, size: int) -> bytes:
        while len(self.received) < size:
            await self.receive()
        data, self.received = self.received[:size], self.received[size:]
        return data
