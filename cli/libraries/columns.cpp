#include "cli/libraries/columns.hpp"

namespace lockstep {

const std::vector<FaultColumn>& fault_columns() {
  using enum reports::ResponsibleParty;
  constexpr std::string_view fence = "make the resource check fencing tokens";
  constexpr std::string_view write_through_lock =
      "write through the connection that holds the lock, or check fencing tokens";
  constexpr std::string_view slew = "let NTP slew the clock, and never step it";
  // clang-format off
  static const std::vector<FaultColumn> columns{
      {"contention", "no fault occurs",
       user, "keep the wait and the work shorter than the lease"},
      {"pause", "a client is paused", nobody, fence, "late-release"},
      {"long-work", "the work takes longer than the lease",
       user, "request a lease that is longer than the work, or renew it during the work"},
      {"server-clock-jump", "the server's clock jumps ahead",
       service, slew},
      {"server-restart", "the server crashes and restarts",
       user, write_through_lock},
      {"state-loss", "the server restarts with an empty disk",
       service, "use a replicated service"},
      {"partition", "the holder cannot reach the server", user, fence},
      {"packet-loss", "messages are lost or delayed", user, fence, "message-delay"},
      {"client-crash", "a client crashes and restarts", user, fence},
      {"failover", "a server fails and another takes over",
       service, fence},
      {"connection-reset", "a connection is reset",
       user, write_through_lock},
      {"sigterm", "a client gets SIGTERM",
       user, "finish the work before the program releases the lock"},
      {"sigint", "a holder gets SIGINT",
       user, "finish the work before the program releases the lock"},
      {"timer-race", "a call races with the program's timers", user, fence},
      {"work-error", "a call fails during the work", user, "release the lock on every path"},
      {"time-zone", "the clients have different time zones", user, "run all clients in one zone"},
      {"sql-error", "an SQL statement fails", user, "retry the call, or end the program",
       "sql-timeout"},
      {"http-error", "an HTTP call fails", user, "retry the call, or end the program"},
      {"no-responders", "a NATS request fails", user, "retry the call, or end the program"},
      {"slow-disk", "the server's disk is slow", service, fence},
      {"client-clock-jump", "the clients' clocks jump ahead",
       user, slew}};
  // clang-format on
  return columns;
}

const FaultColumn* find_fault_column(std::string_view word) {
  for (const FaultColumn& column : fault_columns()) {
    if (column.shows(word)) return &column;
  }
  return nullptr;
}

}  // namespace lockstep
