#include "cli/check/status.hpp"

#include <algorithm>

namespace lockstep {
namespace {

bool has_second_resolution(const CheckCase& checked) {
  const History& history = checked.file().history;
  const auto is_timed = [](const Op& op) { return op.time != WorldTime{}; };
  return !checked.discarded.has_fractions && std::ranges::any_of(history, is_timed) &&
         std::ranges::none_of(history, [](const Op& op) { return has_fraction(op.time); });
}

/// Whether another host acquired the lock at the same timestamp at which it was released. A
/// handover counts only if there are several writers, because one writer's lines are in order.
bool has_same_instant_handover(const LoggedIncident& incident) {
  const Holdings& all = incident.holdings;
  if (!all.overlaps.empty()) {
    return std::ranges::all_of(all.overlaps, [](const Overlap& one) {
      return one.ended && one.length() == Duration::zero();
    });
  }
  return incident.checked.recorded.writers > 1 && all.closest &&
         all.closest->gap == Duration::zero();
}

}  // namespace

Status decide_status(LoggedIncident& incident, Status found) {
  std::optional<Duration>& skew = incident.skew;
  if (const auto& clocks = incident.checked.recorded.clocks; clocks && (skew || clocks->differ)) {
    skew = std::min(skew.value_or(clocks->most), clocks->most);
  }
  if (!skew && has_same_instant_handover(incident) && has_second_resolution(incident.checked)) {
    skew = Duration::zero();
  }
  return incident.decided() ? found : Status::unknown;
}

}  // namespace lockstep
