#pragma once
// Taps the unix sockets on which a program talks to a data store on its own node. Linux still
// carries their bytes, so credentials work and the network's faults do not apply.

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "programs/descriptor.hpp"
#include "programs/program.hpp"

namespace lockstep::programs {

class Kernel;

/// A socket is identified by its inode.
class LocalConnections {
 public:
  explicit LocalConnections(Kernel& kernel) : kernel_(kernel) {}

  /// Call this after a program's connect, whatever its result was.
  void on_connect(const Descriptor& client);
  void on_accept(const Descriptor& listener, const Descriptor& server);

  /// Whether no bytes have shown yet what the socket is for.
  bool is_new(std::uint64_t socket) const;
  /// Taps a new connection if these bytes begin the protocol of a data store.
  void recognize(std::uint64_t socket, std::string_view first_bytes);
  /// Null if the socket is not tapped.
  Tap* tap_of(std::uint64_t socket) const;
  /// Sends on a tapped socket for a thread, and returns what a non-blocking send(2) does.
  ssize_t send(std::uint64_t socket, const Descriptor& file, std::string bytes, ThreadId thread);
  /// Ends the connections of which one end was closed.
  void remove_closed();

 private:
  struct Link {
    std::uint64_t client = 0;
    std::uint64_t server = 0;  // 0 until it is accepted
    bool is_new = true;
    std::unique_ptr<Tap> client_tap{};
    std::unique_ptr<Tap> server_tap{};
  };

  std::uint64_t watch(const Descriptor& socket, const std::shared_ptr<Link>& link);

  Kernel& kernel_;
  Descriptor hang_ups_;                                   // an epoll instance
  std::map<std::uint64_t, std::shared_ptr<Link>> links_;  // by each of their sockets
  /// By the listener's process and address, in the order in which Linux queues them.
  std::map<std::pair<int, std::string>, std::deque<std::shared_ptr<Link>>> unaccepted_;
};

}  // namespace lockstep::programs
