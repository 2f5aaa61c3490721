#pragma once
// The simulated Redis and a real one, each as a program sees it: bytes go in and bytes come out.

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "backends/redis/client_bytes.hpp"
#include "sim/world.hpp"
#include "tests/conformance/servers/redis_process.hpp"

namespace lockstep::redis {

/// Whole RESP values, followed by `connection_closed` if the server closed the connection.
using Received = std::vector<std::string>;
inline constexpr std::string_view connection_closed = "(closed)";

/// Connections are numbered by the caller, and opened at their first use.
class SimulatedServer {
 public:
  SimulatedServer();

  /// Also lets enough time pass for the replies to arrive.
  void send(int connection, std::string bytes);
  void pass(Duration length) { world_.run_until(world_.now() + length); }
  /// What has arrived since the last call.
  Received receive(int connection);
  /// Sends a command on connection 1 and returns the bytes of the replies.
  std::string call(const Words& words);

  /// The features that the server reported as unsupported.
  std::vector<std::string> unsupported;

 private:
  struct Line {
    Connection* connection = nullptr;  // null: closed
    Received received;
  };
  Task<void> listen(Line& line);

  ClientBytes codec_;
  std::map<int, Line> lines_;
  sim::World world_;
  sim::Node* server_ = nullptr;
  sim::Node* client_ = nullptr;
};

class RealServer {
 public:
  RealServer();
  ~RealServer();
  RealServer(const RealServer&) = delete;
  RealServer& operator=(const RealServer&) = delete;

  /// Returns when the server has read the bytes, even if it does not answer them.
  void send(int connection, std::string_view bytes);
  /// Waits for `count` values. Returns fewer if they do not come.
  Received receive(int connection, std::size_t count);
  /// Bytes that have arrived and were not taken by `receive`.
  std::string leftovers();
  /// Closes all connections, and removes all data and settings.
  void reset();
  /// Sends a command on a connection of its own.
  Reply call(const Words& words) { return control_.call(words); }

 private:
  struct Line {
    int socket = -1;
    std::string buffer;
  };
  void synchronize();
  void close_all();

  RedisProcess process_;
  RedisConnection control_;
  std::map<int, Line> lines_;
};

}  // namespace lockstep::redis
