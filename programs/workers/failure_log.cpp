#include "programs/workers/failure_log.hpp"

#include <algorithm>
#include <utility>

#include "formats/protocols/output_line.hpp"
#include "formats/text/without_digits.hpp"

namespace lockstep::workers {
namespace {

/// Errors that differ in each repetition must not fill the screen.
constexpr std::size_t most_distinct_errors = 8;

/// A program that has worked since the last fault may just keep finding the lock taken.
constexpr std::ptrdiff_t failures_of_a_crash_loop = 2;
constexpr std::ptrdiff_t failures_of_a_crash_loop_after_progress = 5;

WorldTime end_of_faults(const Record& record) {
  WorldTime end{};
  for (const FaultSpan& fault : record.faults) {
    end = std::max({end, fault.from, std::min(fault.to, record.healed_at)});
  }
  return end;
}

}  // namespace

void FailureLog::started(const std::string& node, WorldTime at) {
  Client& client = clients_[node];
  client.started = at;
  client.lacks_dependency = false;
}

void FailureLog::made_progress(const std::string& node, WorldTime at) {
  Client& client = clients_[node];
  client.last_progress = at;
  client.failed_starts.clear();
}

void FailureLog::failed(ProgramError error) {
  const std::string pattern = without_digits(error.text);
  auto same = std::ranges::find_if(errors_, [&](const ProgramError& known) {
    return known.server == error.server && known.ending == error.ending &&
           without_digits(known.text) == pattern;
  });
  if (!error.server) {
    Client& client = clients_[error.node];
    const auto index = static_cast<std::size_t>(same - errors_.begin());
    // `flock -n ... || exit 1` fails silently whenever the lock is taken.
    const bool got_nowhere = !client.last_progress || *client.last_progress < client.started;
    if (got_nowhere && !error.text.empty()) {
      client.failed_starts.push_back({client.started, error.at, index});
      client.lacks_dependency =
          !client.last_progress && protocols::reports_missing_dependency(error.text);
    }
  }
  if (same == errors_.end()) {
    errors_.push_back(std::move(error));
  } else {
    ++same->count;
  }
}

bool FailureLog::lacks_dependency(const std::string& node) const {
  return clients_.at(node).lacks_dependency;
}

void FailureLog::restarted(ProgramError error) {
  const auto same = std::ranges::find_if(restarts_, [&](const ProgramError& known) {
    return without_digits(known.text) == without_digits(error.text);
  });
  if (same == restarts_.end()) return restarts_.push_back(std::move(error));
  ++same->count;
}

bool FailureLog::is_in_crash_loop(const Client& client, const Record& record, WorldTime now) {
  if (client.failed_starts.empty()) return false;
  if (client.lacks_dependency) return true;
  const FailedStart& last = client.failed_starts.back();
  const bool outlived_it =
      client.started > last.failed && now - client.started > 2 * (last.failed - last.started) + 1s;
  if (outlived_it) return false;
  // A program may fail during a fault, and until the service has recovered from it.
  const WorldTime calm = end_of_faults(record);
  const auto first_hold = std::ranges::lower_bound(record.beliefs, calm, {}, &Belief::from);
  if (first_hold != record.beliefs.end() && first_hold->from > last.failed) return false;
  const std::ptrdiff_t failures = std::ranges::count_if(
      client.failed_starts, [calm](const FailedStart& one) { return one.started >= calm; });
  const bool worked = client.last_progress && *client.last_progress >= calm;
  return failures >= (worked ? failures_of_a_crash_loop_after_progress : failures_of_a_crash_loop);
}

std::vector<ProgramError> FailureLog::errors(const Record& record, WorldTime now,
                                             bool nothing_happened) const {
  std::vector<ProgramError> all = errors_;
  auto fatal = std::ranges::find(all, true, &ProgramError::server);
  if (fatal == all.end() && nothing_happened) fatal = all.begin();
  for (const auto& [node, client] : clients_) {
    if (fatal != all.end() || !is_in_crash_loop(client, record, now)) continue;
    fatal = all.begin() + static_cast<std::ptrdiff_t>(client.failed_starts.back().error);
  }
  if (fatal != all.end()) fatal->fatal = true;
  all.insert(all.end(), restarts_.begin(), restarts_.end());
  std::vector<ProgramError> kept;
  for (ProgramError& error : all) {
    if (error.fatal || kept.size() < most_distinct_errors) kept.push_back(std::move(error));
  }
  return kept;
}

}  // namespace lockstep::workers
