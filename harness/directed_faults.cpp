#include "harness/directed_faults.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace lockstep {

bool DirectedFaults::on_point(sim::Node& client, const std::string& point) {
  if (nemesis_.is_resting()) return false;
  const std::uint32_t occurrence = ++visits_[point];
  std::vector<Fault> faults =
      director_.faults_at(point, client.name(), occurrence, record_, world_.now());
  for (Fault& fault : faults) {
    fault.when = {.step = point, .occurrence = occurrence};
    scenario_.faults.push_back(std::move(fault));
    nemesis_.inject_newest(client);
  }
  return !faults.empty();
}

void DirectedFaults::on_grant(const Env& holder) {
  const std::vector<FaultSpan>& spans = record_.faults;
  if (spans.empty() || spans.back().to != never) return;
  if (spans.back().fault + 1 != scenario_.faults.size() || !director_.ends_at_grant() ||
      spans.back().targets.front() == holder.name()) {
    return;
  }
  Duration& lasts = scenario_.faults.back().lasts;
  const auto until_now =
      std::chrono::ceil<std::chrono::microseconds>(world_.now() - spans.back().from);
  lasts = std::min<Duration>(lasts, until_now + 1us);
  nemesis_.shorten_newest();
}

void DirectedFaults::run() {
  const WorldTime begin = record_.cluster.ready_at;
  scenario_.duration = {};
  do {
    const Duration idle = director_.idle_until() - world_.now();
    scenario_.duration += std::max<Duration>(10ms, idle / 10ms * 10ms);
    world_.run_until(begin + scenario_.duration);
  } while (!world_.was_stopped() && !director_.is_done(record_, world_.now()));
}

}  // namespace lockstep
