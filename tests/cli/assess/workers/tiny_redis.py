"""A Redis client and the worker protocol, without any package."""
import json
import socket


def connect(host="redis"):
    stream = socket.create_connection((host, 6379)).makefile("rwb")

    def call(*words):
        parts = [str(word).encode() for word in words]
        stream.write(b"*%d\r\n" % len(parts))
        stream.writelines(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)
        stream.flush()
        line = stream.readline().strip()
        if line.startswith(b":"):
            return int(line[1:])
        if line.startswith(b"$") and line != b"$-1":
            return stream.readline().strip().decode()
        if line not in (b"+OK", b"$-1"):
            raise ConnectionError(line)
        return line == b"+OK"
    return call


def say(event, **fields):
    print(json.dumps({event: "job", **fields}), flush=True)
