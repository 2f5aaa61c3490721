#include "reports/diagnosis/reason_late_write.hpp"

#include <fmt/format.h>

#include "checker/late_copy.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {

std::optional<Reason> stale_write_reason(const Outcome& outcome) {
  if (outcome.scenario.resource != ResourcePolicy::same_store) return std::nullopt;
  const Record& record = outcome.record;
  const auto copy = first_late_copy(outcome.scenario, record);
  if (!copy) return std::nullopt;
  if (copy->released == nullptr) {
    return Reason{Assumption::delivered_in_time, source_of(record.service, *copy->grant),
                  fmt::format("{0} had lost its grant at {1} s, and at {2} s the same owner was "
                              "granted the lock once "
                              "more, by an acquire that came late or twice. So the store let the "
                              "old write of {3} in: "
                              "it knows holders by name, and cannot tell one hold from the next.",
                              client_name(record, copy->write->process), to_text(copy->ended->at),
                              to_text(copy->grant->at), copy->write->access.value)};
  }
  return Reason{
      Assumption::delivered_in_time, source_of(record.resource, *copy->write),
      fmt::format(
          "{} sent its write of {} at {} s, in time, and a copy of it arrived at {} s, after "
          "its release. The store let it in, for the same owner had the lock again: it knows "
          "holders by name, and cannot tell one hold from the next.",
          client_name(record, copy->write->process), copy->write->access.value,
          to_text(copy->sent->time), to_text(copy->write->at))};
}

}  // namespace lockstep::reports
