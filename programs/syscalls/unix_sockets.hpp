#pragma once
// Unix sockets. The kernel runs them, but a program may only reach those of its own node.

#include <cstdint>

#include "programs/net/address.hpp"
#include "programs/syscalls/table.hpp"

namespace lockstep::programs {

Reply bind_unix_socket(Kernel& kernel, const Thread& thread);

/// Returns the errno with which a call to the socket address at `address` must fail, or 0.
int check_unix_address(Kernel& kernel, const Thread& thread, std::uint64_t address,
                       std::uint64_t size);

/// Accepts for the program, so that Lockstep knows both ends. The call must not have to wait.
Reply accept_unix_socket(Kernel& kernel, const Thread& thread, const Descriptor& listener,
                         int flags);

/// The service that takes the place of the unix socket in a connect call, if there is one.
std::optional<Address> service_behind_unix_socket(Kernel& kernel, const Thread& thread);

}  // namespace lockstep::programs
