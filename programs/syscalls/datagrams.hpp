#pragma once
// UDP as programs ask for it.

#include "programs/net/network.hpp"
#include "programs/syscalls/table.hpp"

namespace lockstep::programs {

/// Answers a read, recvfrom or recvmsg of a socket for datagrams; `file` is a double of it.
Reply take_datagram(const Thread& thread, Socket& socket, const Descriptor& file);

/// Answers a sendto, sendmsg or sendmmsg that names a destination, unless the kernel can execute
/// it. `socket` is null for a unix socket.
std::optional<Reply> send_to_address(Kernel& kernel, Thread& thread, Socket* socket);

}  // namespace lockstep::programs
