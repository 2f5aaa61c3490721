"""A client for etcd's unary gRPC calls. Lockstep reads those, but not the JSON gateway's."""

from stores.connection import Connection

DATA, HEADERS, RST_STREAM, SETTINGS, PING, GOAWAY, WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8
END_STREAM = ACK = 1
END_HEADERS = 4


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number: int, value: int | bytes) -> bytes:
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    return varint(number << 3 | 2) + varint(len(value)) + value


def after_header(response: bytes) -> bytes:
    """Each response starts with a header of under 128 bytes. Protobuf omits empty fields."""
    return response[2 + response[1]:]


def frame(kind: int, flags: int, stream: int, body: bytes = b"") -> bytes:
    return len(body).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + body


def headers(method: str) -> bytes:
    pairs = {":method": "POST", ":scheme": "http", ":path": f"/etcdserverpb.{method}"}
    pairs |= {":authority": "etcd", "content-type": "application/grpc", "te": "trailers"}
    return "".join(f"\0{len(name):c}{name}{len(v):c}{v}" for name, v in pairs.items()).encode()


class Etcd(Connection):
    def __init__(self) -> None:
        super().__init__("etcd", 2379)
        self.stream = 1

    async def __call__(self, method: str, *fields: bytes) -> bytes:
        """Returns the response's fields after its header."""
        with self:
            self.stream += 2
            if await self.open():
                self.stream = 1
                window = frame(WINDOW_UPDATE, 0, 0, (1 << 30).to_bytes(4, "big"))
                self.send(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0) + window)
            request = b"".join(fields)
            self.send(
                frame(HEADERS, END_HEADERS, self.stream, headers(method))
                + frame(DATA, END_STREAM, self.stream, len(request).to_bytes(5, "big") + request)
            )
            if not (message := await self.message()):
                raise OSError(f"{method} failed")
            return after_header(message[5:])

    async def message(self) -> bytes:
        message = b""
        while True:
            head = await self.read(9)
            kind, flags, stream = head[3], head[4], int.from_bytes(head[5:], "big")
            body = await self.read(int.from_bytes(head[:3], "big"))
            if kind in (SETTINGS, PING) and not flags & ACK:
                self.send(frame(kind, ACK, 0, body if kind == PING else b""))
            elif kind == GOAWAY or (kind == RST_STREAM and stream == self.stream):
                raise ConnectionError("the server ended the call")
            elif kind == DATA:
                message += body
            elif kind == HEADERS and flags & END_STREAM:
                return message
