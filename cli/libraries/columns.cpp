#include "cli/libraries/columns.hpp"

#include <utility>

namespace lockstep {

const std::vector<FaultColumn>& fault_columns() {
  using enum reports::ResponsibleParty;
  constexpr std::string_view fence = "make the resource check fencing tokens";
  constexpr std::string_view write_through_lock =
      "write through the connection that holds the lock, or check fencing tokens";
  constexpr std::string_view slew = "let NTP slew the clock, and never step it";
  // clang-format off
  static const std::vector<FaultColumn> columns{
      {"none", "no-fault", "no fault occurs",
       user, "keep the wait and the work shorter than the lease"},
      {"pause", "pause", "a client is paused", nobody, fence},
      {"work", "long-work", "the work takes longer than the lease",
       user, "request a lease that is longer than the work, or renew it during the work"},
      {"clock", "server-clock-jump", "the server's clock jumps ahead",
       service, slew},
      {"restart", "server-restart", "the server crashes and restarts",
       user, write_through_lock},
      {"disk", "state-loss", "the server restarts with an empty disk",
       service, "use a replicated service"},
      {"cut", "partition", "the holder cannot reach the server", user, fence},
      {"network", "packet-loss", "messages are lost or delayed",
       user, fence},
      {"crash", "client-crash", "a client crashes and restarts", user, fence},
      {"failover", "failover", "a server fails and another takes over",
       service, fence},
      {"reset", "connection-reset", "a connection is reset",
       user, write_through_lock},
      {"sigterm", "sigterm", "a client gets SIGTERM",
       user, "finish the work before the program releases the lock"},
      {"race", "release-race", "a release races with a renewal", user, fence},
      {"errors", "failed-calls", "an SQL statement or an HTTP call fails",
       user, "retry the call, or end the program"},
      {"commits", "slow-disk", "the server's disk is slow", service, fence},
      {"client-clock", "client-clock-jump", "the clients' clocks jump ahead",
       user, slew}};
  // clang-format on
  return columns;
}

const FaultColumn* find_fault_column(std::string_view word) {
  // The names in `lockstep list faults`, and those that the columns had in earlier releases.
  // clang-format off
  constexpr std::pair<std::string_view, std::string_view> aliases[] = {
      {"gc-pause", "pause"}, {"process-pause", "pause"}, {"client-pause", "pause"},
      {"clock-jump", "clock"}, {"server-clock-forward", "clock"},
      {"server-state-loss", "disk"}, {"client-partition", "cut"}, {"power-loss", "failover"},
      {"loss", "network"}, {"delay", "network"}, {"slow-network", "network"},
      {"loss-with-retry", "network"}, {"loss-and-delay", "network"}};
  // clang-format on
  for (const auto& [alias, code] : aliases) {
    if (word == alias) word = code;
  }
  for (const FaultColumn& column : fault_columns()) {
    if (word == column.code || word == column.name) return &column;
  }
  return nullptr;
}

}  // namespace lockstep
