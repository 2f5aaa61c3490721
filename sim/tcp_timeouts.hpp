#pragma once
// The timers with which Linux ends a TCP connection whose peer does not answer: keepalive probes
// and retransmissions, as tcp(7) describes them.

#include <optional>

#include "core/time.hpp"
#include "sim/agenda.hpp"

namespace lockstep::sim {

class Channel;

/// The defaults are those of Linux.
struct TcpOptions {
  bool keepalive = false;         // SO_KEEPALIVE
  Duration keepalive_idle = 2h;   // TCP_KEEPIDLE
  Duration probe_interval = 75s;  // TCP_KEEPINTVL
  int probe_count = 9;            // TCP_KEEPCNT
  Duration user_timeout{};        // TCP_USER_TIMEOUT; 0: the retransmission limit applies
};

/// Runs for one end of a channel. The timers belong to the kernel, so they also run while the
/// process is paused.
class TcpTimeouts {
 public:
  TcpTimeouts(Channel& channel, int side);
  ~TcpTimeouts();
  TcpTimeouts(const TcpTimeouts&) = delete;
  TcpTimeouts& operator=(const TcpTimeouts&) = delete;

  void configure(const TcpOptions& options);
  /// This end has sent a segment that will arrive at `arrives`.
  void on_sent(WorldTime arrives);
  /// A segment from this end has reached a machine without power.
  void on_lost();
  void on_received();

 private:
  static void fire(void* timeouts);
  void check_retransmission(Duration since);
  void check_keepalive();
  bool is_acknowledged() const;
  void schedule_next();
  Duration retransmission_limit() const;
  /// Reads the machine's monotonic clock.
  Duration now() const;

  Channel& channel_;
  int side_;
  TcpOptions options_;
  Duration heard_at_;
  Duration probed_at_{};
  int unanswered_probes_ = 0;
  std::optional<Duration> unacknowledged_since_;
  WorldTime unacknowledged_sent_{};
  Duration backoff_{};
  Agenda::Slot slot_ = Agenda::none;
};

}  // namespace lockstep::sim
