#include "programs/workers/cpu_time_watch.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::workers {
namespace {

/// Less than this is normal for an interpreter that loads a module on first use.
constexpr Duration least_noticeable = 50ms;

/// Measurements vary between runs, so only their order of magnitude is used.
Duration round_up(Duration measured) {
  Duration rounded = least_noticeable;
  while (rounded < measured) rounded *= 2;
  return rounded;
}

}  // namespace

void CpuTimeWatch::sample(std::int64_t process, Duration cpu_time, std::uint64_t hold) {
  const Duration before = std::exchange(last_samples_[process], cpu_time);
  if (hold != 0) cpu_times_[hold] += cpu_time - before;
}

std::vector<Fault> CpuTimeWatch::equivalent_pauses(const Record& record, Duration lease) const {
  std::vector<Fault> pauses;
  std::map<std::string, std::uint32_t> holds_by_client;
  for (const Belief& belief : record.beliefs) {
    const std::string& client = record.processes.at(static_cast<std::size_t>(belief.process));
    const std::uint32_t occurrence = ++holds_by_client[client];
    const auto measured = cpu_times_.find(belief.section);
    if (measured == cpu_times_.end() || measured->second < least_noticeable) continue;
    const Duration simulated = belief.to - belief.from;
    const bool outlasts_lease = simulated < lease && simulated + measured->second >= lease;
    if (measured->second < simulated / 2 && !outlasts_lease) continue;
    const Trigger when{.step = "granted", .client = client, .occurrence = occurrence};
    pauses.push_back({"pause", {client}, when, round_up(measured->second)});
  }
  return pauses;
}

}  // namespace lockstep::workers
