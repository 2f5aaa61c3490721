#include "programs/syscalls/unix_sockets.hpp"

#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <cstddef>

#include "programs/kernel/kernel.hpp"
#include "programs/syscalls/paths.hpp"

namespace lockstep::programs {
namespace {

/// A path, or an abstract name with its leading zero byte. Empty if the address has neither.
std::string read_unix_name(const Thread& thread, std::uint64_t address, std::uint64_t size) {
  constexpr std::size_t name_offset = offsetof(sockaddr_un, sun_path);
  size = std::min<std::uint64_t>(static_cast<socklen_t>(size), sizeof(sockaddr_un));
  if (size <= name_offset || thread.peek<sa_family_t>(address) != AF_UNIX) return {};
  std::string name(size - name_offset, '\0');
  thread.read(address + name_offset, name.data(), name.size());
  return name.front() == '\0' ? name : name.substr(0, name.find('\0'));
}

std::string bound_name(const Descriptor& socket) {
  sockaddr_un address{};
  socklen_t size = sizeof address;
  ::getsockname(socket.number(), reinterpret_cast<sockaddr*>(&address), &size);
  return {address.sun_path, size - offsetof(sockaddr_un, sun_path)};
}

}  // namespace

Reply bind_unix_socket(Kernel& kernel, const Thread& thread) {
  const FileName name{AT_FDCWD, read_unix_name(thread, thread.argument(1), thread.argument(2)),
                      false};
  if (!name.path.empty() && name.path.front() != '\0') {
    if (!kernel.has_disk()) return refuse_change_without_disk(kernel, thread, name);
    watch_creation(kernel, locate(kernel, thread, name));
    return by_kernel;
  }
  // Binding an abstract name needs no path and no permission, so Lockstep can do it and see the
  // result. A name that is taken belongs to somebody else.
  const Descriptor socket = thread.borrow(thread.integer(0));
  auto address = sockaddr_un{};
  const auto size = std::min<socklen_t>(static_cast<socklen_t>(thread.argument(2)), sizeof address);
  thread.read(thread.argument(1), &address, size);
  if (::bind(socket.number(), reinterpret_cast<sockaddr*>(&address), size) != 0)
    return failed(errno);
  kernel.network().abstract_names().insert(bound_name(socket));
  return {};
}

Reply accept_unix_socket(Kernel& kernel, const Thread& thread, const Descriptor& listener,
                         int flags) {
  sockaddr_storage peer{};
  socklen_t size = sizeof peer;
  const Descriptor server(::accept4(listener.number(), reinterpret_cast<sockaddr*>(&peer), &size,
                                    flags | SOCK_CLOEXEC));
  if (!server) return failed(errno);
  if (thread.argument(1) != 0) {
    thread.write(thread.argument(1), &peer,
                 std::min(size, thread.peek<socklen_t>(thread.argument(2))));
    thread.poke(thread.argument(2), size);
  }
  kernel.network().local().on_accept(listener, server);
  return kernel.install_descriptor(thread, server, (flags & SOCK_CLOEXEC) != 0);
}

std::optional<Address> service_behind_unix_socket(Kernel& kernel, const Thread& thread) {
  const std::string path = read_unix_name(thread, thread.argument(1), thread.argument(2));
  for (const Forward& forward : kernel.shared_run().forwards) {
    const bool is_named = std::ranges::count(forward.sockets, path.substr(path.rfind('/') + 1)) > 0;
    if (is_named && forward.node != kernel.env().id())
      return Address{ip_of(forward.node), forward.port};
  }
  return std::nullopt;
}

int check_unix_address(Kernel& kernel, const Thread& thread, std::uint64_t address,
                       std::uint64_t size) {
  const std::string name = read_unix_name(thread, address, size);
  if (name.empty()) return 0;
  if (name.front() == '\0')
    return kernel.network().abstract_names().contains(name) ? 0 : ECONNREFUSED;
  const Location file = locate(kernel, thread, {AT_FDCWD, name, true});
  if (!file.exists()) return file.storage == Storage::proc ? ECONNREFUSED : ENOENT;
  // A socket in the shared directory may be another node's, which NFS does not connect either.
  return kernel.files().is_own_socket(file) ? 0 : ECONNREFUSED;
}

}  // namespace lockstep::programs
