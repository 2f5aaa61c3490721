#include "reports/html/picture/remarks.hpp"

#include <algorithm>

#include "formats/wording/plain.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/text/violation_words.hpp"

namespace lockstep::reports {
namespace {

std::size_t believers(const Scene& scene, WorldTime at) {
  const auto& clients = scene.participants.clients();
  return static_cast<std::size_t>(std::ranges::count_if(clients, [&](std::int64_t client) {
    return !scene.participants.client_at(client, at).held.empty();
  }));
}

}  // namespace

std::vector<Remark> remarks(const Outcome& outcome, const Scene& scene, const Moment& moment) {
  const Record& record = outcome.record;
  std::vector<Remark> list;
  for (const StoryStep& step : moment.steps) {
    if (step.flag == StepFlag::no_progress) list.push_back({Severity::stuck, "stuck"});
    if (step.flag == StepFlag::overtaking) list.push_back({Severity::warning, "out of order"});
    const ResourceEvent* access = event_of(step, record.resource);
    const std::uint64_t lost = access != nullptr ? updates_lost_by(*access) : 0;
    if (step.flag == StepFlag::data_damage && lost == 0) {
      list.push_back({Severity::harm, describe_violation(worst_harm(violated_by(outcome)))});
      continue;
    }
    const Belief* hold = event_of(step, record.beliefs);
    const auto permits = static_cast<std::size_t>(std::max<std::int64_t>(permits_of(outcome), 1));
    const bool one_lock = scene.participants.locks().size() < 2;
    if (hold != nullptr && !moment.again && !hold->shared && one_lock &&
        believers(scene, hold->from) > permits) {
      const bool one_more = believers(scene, hold->from) == permits + 1;
      list.push_back(
          {Severity::warning, one_more && permits == 1 ? "two holders" : "too many holders"});
    }
    if (access == nullptr) continue;
    if (!access->access.accepted) list.push_back({Severity::fine, "rejected"});
    if (lost > 0 && severity_of(violated_by(outcome)) == Severity::harm) {
      list.push_back(
          {Severity::harm, lost == 1 ? "update lost" : counted(lost, "update") + " lost"});
    } else if (access->access.accepted && step.flag == StepFlag::stale_write) {
      list.push_back({Severity::warning, "stale write"});
    }
  }
  return list;
}

}  // namespace lockstep::reports
