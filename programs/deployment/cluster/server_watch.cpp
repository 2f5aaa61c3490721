#include "programs/deployment/cluster/server_watch.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <csignal>

#include "core/fault_kinds.hpp"
#include "sim/world.hpp"

namespace lockstep::deployment {
namespace {

/// A server may exit a few times because its peers are not back yet.
constexpr int failed_starts_of_a_broken_server = 5;
/// A server that has run this long since its last failure has started.
constexpr Duration time_to_start = 3s;

/// Heartbeats are 50 times rarer. Two servers that answer each other at once reach 3,000.
constexpr std::uint64_t stormy_messages_per_second = 1000;
constexpr std::int64_t seconds_of_a_storm = 5;
/// A cluster needs several messages for each request of a client.
constexpr std::uint64_t most_messages_per_request = 20;
/// A storm that grows, or that faults excuse, could take hours to simulate before it counts.
constexpr std::uint64_t most_messages_of_a_flood = 60'000;

/// A shell reports the signal of its child as 128 plus its number.
bool is_fatal_signal(const programs::ExitStatus& ending) {
  const int signal = ending.signal != 0 ? ending.signal : ending.status - 128;
  return signal == SIGABRT || signal == SIGSEGV || signal == SIGBUS || signal == SIGILL ||
         signal == SIGFPE;
}

bool has_fault_since(const Record& record, WorldTime since) {
  return std::ranges::any_of(record.faults,
                             [since](const FaultSpan& one) { return one.to > since; });
}

bool was_restarted(const Record& record, const std::string& server) {
  return std::ranges::any_of(record.faults, [&](const FaultSpan& fault) {
    return (fault.kind == FaultKindId::crash || fault.kind == FaultKindId::power_loss) &&
           std::ranges::count(fault.targets, server) > 0;
  });
}

/// A server that stops after a disk error does the right thing.
bool had_disk_error(const Record& record, const std::string& server, WorldTime since) {
  return std::ranges::any_of(record.faults, [&](const FaultSpan& fault) {
    return fault.kind == FaultKindId::disk_error && fault.to >= since &&
           std::ranges::count(fault.targets, server) > 0;
  });
}

}  // namespace

void ServerWatch::on_exit(sim::Node& server, const Exit& exit) {
  const bool has_failed = exit.ending.status != 0 || exit.ending.signal != 0;
  // Without a fault, the failure may come from the set-up.
  if (!has_failed || record_.faults.empty() || is_hopeless()) return;
  const WorldTime now = server.world().now();
  const std::string& name = server.name();
  if (had_disk_error(record_, name, now - time_to_start)) return;
  const WorldTime previous = std::exchange(last_failures_[name], now);
  const bool is_in_a_row = now - previous <= time_to_start && !has_fault_since(record_, previous);
  failed_starts_[name] = is_in_a_row ? failed_starts_[name] + 1 : 1;
  const bool is_permanent = exit.is_restarted
                                ? failed_starts_[name] >= failed_starts_of_a_broken_server
                                : was_restarted(record_, name);
  // A mock of another system need not handle errors, so an exception counts only in a cluster.
  const bool has_aborted = is_fatal_signal(exit.ending) ||
                           (exit.has_stack_trace && record_.cluster.group_of(name) != nullptr);
  if (is_permanent || (has_aborted && !failure_)) {
    failure_ = {name, now, exit.ending.describe(), exit.text, is_permanent};
  }
}

std::optional<std::string> ServerWatch::on_message(sim::Node& from, const sim::Node& to) {
  const WorldTime now = from.world().now();
  if (now - second_began_ >= 1s) end_second(now);
  if (record_.cluster.group_of(to.name()) == nullptr || &from == &to) return std::nullopt;
  if (record_.cluster.group_of(from.name()) == nullptr) {
    ++client_messages_;
    return std::nullopt;
  }
  const auto servers = std::minmax(from.name(), to.name());
  Exchange& exchange = exchanges_[servers];
  const std::uint64_t in_flood = exchange.in_flood + ++exchange.in_this_second;
  if (in_flood < most_messages_of_a_flood || is_hopeless() ||
      exchange.in_this_second < most_messages_per_request * client_messages_)
    return std::nullopt;
  return fmt::format("{} and {} exchanged {} messages without a break, which is the limit",
                     servers.first, servers.second, in_flood);
}

void ServerWatch::end_second(WorldTime now) {
  const std::uint64_t least =
      std::max(stormy_messages_per_second, most_messages_per_request * client_messages_);
  const bool is_calm = !has_fault_since(record_, second_began_);
  for (auto& [servers, exchange] : exchanges_) {
    const std::uint64_t count = std::exchange(exchange.in_this_second, 0);
    exchange.in_flood = count >= least ? exchange.in_flood + count : 0;
    const bool is_stormy = is_calm && count >= least;
    exchange.stormy_seconds = is_stormy ? exchange.stormy_seconds + 1 : 0;
    exchange.in_storm = is_stormy ? exchange.in_storm + count : 0;
    if (exchange.stormy_seconds < seconds_of_a_storm || storm_) continue;
    storm_ = {servers.first, servers.second, now - seconds_of_a_storm * 1s, now, exchange.in_storm};
  }
  client_messages_ = 0;
  second_began_ = now;
}

bool ServerWatch::is_undecided(WorldTime now) const {
  const auto has_just_failed = [now](const auto& one) { return now - one.second <= time_to_start; };
  const auto is_stormy = [&](const auto& one) {
    return now - second_began_ < 2s && (one.second.stormy_seconds > 0 ||
                                        one.second.in_this_second >= stormy_messages_per_second);
  };
  return std::ranges::any_of(last_failures_, has_just_failed) ||
         std::ranges::any_of(exchanges_, is_stormy);
}

void ServerWatch::complete(ClusterLog& log) const {
  log.failure = failure_;
  log.storm = storm_;
}

}  // namespace lockstep::deployment
