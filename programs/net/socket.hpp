#pragma once
// A TCP, UDP or netlink socket of a program.

#include <sys/socket.h>

#include <cstdint>
#include <deque>
#include <memory>
#include <string>

#include "env/env.hpp"
#include "programs/descriptor.hpp"
#include "programs/net/address.hpp"
#include "programs/net/socket_options.hpp"
#include "programs/net/tls_end.hpp"
#include "programs/program.hpp"

namespace lockstep::programs {

/// The program has one end of a socketpair, so the kernel handles buffers, flags, dup and fork.
/// Lockstep has the other end, `wire`, and recognizes the program's end by its inode.
struct Socket {
  Socket() = default;
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;

  /// Whether packets for `to` can reach this socket, by the address that it is bound to.
  bool receives_at(const Address& to) const;
  /// Whether `other` keeps this socket from being bound to its address, as in socket(7).
  bool conflicts_with(const Socket& other) const;
  /// Passes the options on to the simulated connection, if there is one.
  void apply_options() const;
  /// Returns the pending error and clears it, as SO_ERROR does. `file` is the program's end.
  int take_error(const Descriptor& file);
  /// Moves `arrived` into the program's buffer. Returns false if some of it has to wait for room.
  bool deliver();
  /// What the tap will see when the program has written these bytes.
  std::string preview(std::string bytes) const;

  std::uint64_t inode = 0;
  Descriptor wire;         // closed once the connection has failed, so that polls see POLLHUP
  Descriptor unaccepted;   // the program's end, until the program accepts it
  Descriptor connecting;   // the program's end, whose buffer is kept full until it is connected
  int family = AF_INET;    // or AF_INET6, AF_NETLINK
  int protocol = 0;        // for netlink
  bool datagrams = false;  // UDP or netlink
  Address own;
  Address peer;
  SocketOptions options;
  bool listens = false;
  bool settled = false;    // `connect` has succeeded or failed
  bool is_closed = false;  // no process has a descriptor for it
  int error = 0;
  std::size_t max_backlog = 0;
  std::deque<Socket*> backlog;  // The listener's end has one byte to read for each.
  std::deque<Address> senders;  // one for each datagram in the program's buffer
  std::string written;          // an incomplete message for the codec
  std::string arrived;          // for which the program's buffer has no room yet
  std::size_t tapped = 0;       // how much of it the tap has seen
  ThreadId writer;              // of the last bytes
  std::unique_ptr<Codec> codec;
  std::unique_ptr<Tap> tap;
  std::unique_ptr<TlsEnd> tls;  // null unless Lockstep has the server's key
  ConnectionPtr connection;
  Task<void> task{nullptr};     // reads `connection`, so it must be destroyed first
  Task<void> delayed{nullptr};  // sends `written` when the tap allows it
};

}  // namespace lockstep::programs
