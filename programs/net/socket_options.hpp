#pragma once
// The options of a simulated socket: what a program has set, and Linux's defaults for the rest.

#include <map>
#include <string>
#include <utility>

#include "core/time.hpp"
#include "sim/tcp_timeouts.hpp"

namespace lockstep::programs {

class SocketOptions {
 public:
  /// Returns an errno, or 0.
  int set(int level, int name, std::string value);
  /// The value in the layout of getsockopt(2).
  std::string get(int level, int name) const;

  bool is_on(int level, int name) const { return number(level, name) != 0; }
  /// `name` is SO_RCVTIMEO or SO_SNDTIMEO. Zero means no timeout.
  Duration timeout(int name) const;
  /// How long `connect` waits for an answer.
  Duration connect_timeout() const;
  /// Whether SO_LINGER is on with a time of zero, so that `close` resets the connection.
  bool resets_on_close() const;
  sim::TcpOptions tcp() const;

 private:
  int number(int level, int name) const;

  std::map<std::pair<int, int>, std::string> values_;  // by level and name
};

}  // namespace lockstep::programs
