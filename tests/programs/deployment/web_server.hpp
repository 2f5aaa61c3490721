#pragma once
// The source of a small application, for tests.

#include <string>

namespace lockstep {

/// A web server with a minimal Redis client. Each request calls `handle(number)`.
inline std::string web_server(const std::string& handler) {
  return R"(
import os, socket, time
def call(*words):
    with socket.create_connection(("cache", 6379)) as wire:
        wire.sendall(b"*%d\r\n" % len(words) + b"".join(
            b"$%d\r\n%s\r\n" % (len(str(word)), str(word).encode()) for word in words))
        return wire.recv(999).split()[-1].decode().lstrip(":+").replace("$-1", "")
)" + handler +
         R"(
listener = socket.create_server(("", 8000))
while True:
    with listener.accept()[0] as client:
        number = int(client.recv(999).split()[1][1:])
        try: status = handle(number) or 200
        except Exception: status = 500
        try: client.sendall(b"HTTP/1.1 %d X\r\nContent-Length: 0\r\n\r\n" % status)
        except OSError: pass
)";
}

}  // namespace lockstep
