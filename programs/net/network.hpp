#pragma once
// TCP and UDP between real programs, and from them to simulated servers, on top of Env.

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "env/env.hpp"
#include "programs/net/local_connections.hpp"
#include "programs/net/socket.hpp"
#include "sim/node.hpp"

namespace lockstep::programs {

class Kernel;

class Network {
 public:
  explicit Network(Kernel& kernel);

  /// The socket behind a program's descriptor; null if the descriptor is something else.
  Socket* find(const Descriptor& file) const;
  Socket* find(std::uint64_t inode) const;
  const std::vector<std::unique_ptr<Socket>>& sockets() const { return sockets_; }
  /// Creates a socket. `theirs` receives the end for the program.
  Socket& make(Descriptor& theirs, bool datagrams = false);

  // These return an errno, or 0.
  int bind(Socket& socket, Address to);
  int listen(Socket& socket, int backlog);
  /// After EINPROGRESS, `settled` becomes true later. `own` is the program's end.
  int connect(Socket& socket, const Address& to, const Descriptor& own, bool blocks);
  /// Sends a datagram, or answers it if it is for the resolver or the kernel.
  void post(Socket& socket, Address to, std::string bytes);

  /// Decides on a request for a connection; see sim::KernelHooks.
  sim::Admission admit(NodeId from, Ports ports, std::size_t queued) const;

  /// The abstract names of unix sockets that programs of this node have bound.
  std::set<std::string>& abstract_names() { return abstract_names_; }
  LocalConnections& local() { return local_; }

  /// Makes carry() also collect the node's output from this pipe.
  void watch_output(int pipe);
  /// Sends what programs have written, and closes the sockets that they have closed. Do not call
  /// it while the task of a socket is on the stack.
  void flush();
  /// Call this before the programs are killed.
  void close();

 private:
  /// The two addresses of a connection, as the accepting side sees them.
  struct Endpoints {
    Address own;
    Address peer;
  };
  NodeId node_behind_localhost(const Address& to) const;
  Endpoints endpoints_of(NodeId from, Ports ports) const;
  Socket* listener_for(const Endpoints& ends) const;
  bool is_address_in_use(const Socket& socket) const;
  void bind_automatically(Socket& socket, const Address& peer);
  std::uint16_t free_port();

  Task<void> welcome(std::uint16_t port);
  Task<void> dial(Socket& socket, NodeId to);
  Task<void> pump(Socket& socket);
  Task<void> send_later(Socket& socket);
  Task<void> receive_datagrams();
  void note_input(const Socket& socket, std::string_view what, int detail = 0) const;
  void report_message(NodeId to) const;
  void deliver(Socket& socket, Address from, const std::string& bytes);
  void settle(Socket& socket, int error);
  void break_connection(Socket& socket, int error);
  void carry_stream(Socket& socket);
  void check_tls(const Socket& socket) const;
  void send_written(Socket& socket, bool ended);
  void send_datagrams(Socket& socket);
  void remove_finished_sockets();

  Kernel& kernel_;
  Descriptor wires_;  // an epoll instance that watches all wires
  std::uint16_t next_port_;
  std::set<std::string> abstract_names_;
  LocalConnections local_{kernel_};
  std::vector<std::unique_ptr<Socket>> sockets_;  // in the order of their creation
  /// Without a wire there is no event when the program closes a socket, so these stay.
  std::vector<std::unique_ptr<Socket>> broken_;
  std::map<std::uint64_t, Socket*> by_inode_;
  bool has_finished_sockets_ = false;
  std::map<std::uint16_t, Task<void>> acceptors_;  // by port
  Task<void> datagrams_{nullptr};
};

}  // namespace lockstep::programs
