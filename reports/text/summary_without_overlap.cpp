#include "reports/text/summary_without_overlap.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "reports/diagnosis/timeline_lanes.hpp"
#include "reports/html/picture/fault_words.hpp"
#include "reports/text/violation_words.hpp"

namespace lockstep::reports {
namespace {

/// Describes the first clock fault on `client` up to `at` as a capitalized clause. Returns an empty
/// string if there was none.
std::string clock_of(const Outcome& outcome, const std::string& client, WorldTime at) {
  for (const FaultSpan& fault : outcome.record.faults) {
    const bool its = std::ranges::find(fault.targets, client) != fault.targets.end();
    if (its && fault.kind.starts_with("clock") && fault.from <= at) {
      return begun(in_plain_words(outcome, fault));
    }
  }
  return "";
}

/// Who asked first, and who got the lock before.
Explained overtaken(const Outcome& outcome, const Verdict& verdict) {
  const Record& record = outcome.record;
  for (const Evidence& evidence : verdict.witness) {
    if (evidence.source.of != Source::Of::op) continue;
    const Op& asked = record.history[evidence.source.index];
    const std::string first = client_name(record, asked.process);
    const Evidence& last = verdict.witness.back();
    const std::string winner = last.source.of == Source::Of::service
                                   ? client_name(record, record.service[last.source.index].holder)
                                   : last.who;
    if (asked.f != "acquire" || asked.type != OpType::invoke || winner == first) continue;
    return {clock_of(outcome, winner, last.at),
            fmt::format("{} got the lock before {}, which had asked first", winner, first)};
  }
  return {};
}

/// Who did a job, and who did it again.
Explained done_again(const Outcome& outcome, const Verdict& verdict) {
  const Record& record = outcome.record;
  const ResourceEvent* first = nullptr;
  for (const ResourceEvent& event : record.resource) {
    if (!event.access.write || !event.access.accepted) continue;
    const bool told =
        std::ranges::find(verdict.witness, event.at, &Evidence::at) != verdict.witness.end();
    if (!told) continue;
    if (first != nullptr && event.access.resource == first->access.resource) {
      const std::string again = client_name(record, event.process);
      const std::string clock = clock_of(outcome, again, event.at);
      return {fmt::format("{}{} came when {} had done {} and given the lock back",
                          clock.empty() ? "" : clock + ", and ", again,
                          client_name(record, first->process), event.access.resource),
              fmt::format("{} did it again", again)};
    }
    first = &event;
  }
  return {};
}

/// Half of what belongs together was refused.
Explained cut_in_two(const Outcome& outcome, const Verdict& verdict) {
  if (verdict.breach.kind != BreachKind::cut_section) return {};
  const Record& record = outcome.record;
  for (const ResourceEvent& event : record.resource) {
    const std::string client = client_name(record, event.process);
    const Evidence& last = verdict.witness.back();  // the refusal, or that its client hears of it
    const bool told = event.at == last.at ||
                      (client == last.who && event.at < last.at && last.at - event.at < 1s);
    if (event.access.accepted || !event.access.write || !told) continue;
    std::string why;
    for (const FaultSpan& fault : record.faults) {
      const bool its = std::ranges::find(fault.targets, client) != fault.targets.end();
      if (its && fault.from <= event.at) why = begun(in_plain_words(outcome, fault));
    }
    return {fmt::format("{} between its two writes, and the data refused the second one",
                        why.empty() ? client + " lost the lock" : why)};
  }
  return {};
}

/// Who ended whose.
Explained released(const Outcome& outcome, const Story& story) {
  const Source decisive = story.decisive ? story.steps[*story.decisive].source : Source();
  if (decisive.of != Source::Of::service) return {};
  const Record& record = outcome.record;
  const ServiceEvent& end = record.service[decisive.index];
  const std::string holder = client_name(record, end.holder);
  const bool given_back = end.change == GrantChange::released && end.by >= 0 && end.holder >= 0;
  if (!given_back) return {};
  if (end.by != end.holder) {
    return {fmt::format("{} released the lock of {}", client_name(record, end.by), holder)};
  }
  if (story.assumption != Assumption::own_commands_spare_it) return {};
  return {fmt::format("an old release of {} came late and ended its next hold", holder)};
}

}  // namespace

Estranged estranged_by_locks(const Record& record) {
  const auto late = std::ranges::find_if(record.resource, loses_update);
  const auto hold_of = [&](std::uint64_t section) {
    return std::ranges::find(record.beliefs, section, &Belief::section);
  };
  if (late == record.resource.end() || hold_of(late->access.section) == record.beliefs.end()) {
    return {};
  }
  const Belief& writer = *hold_of(late->access.section);
  for (const ResourceEvent& event : record.resource) {
    const bool wiped = event.access.write && event.access.accepted &&
                       event.access.resource == late->access.resource &&
                       event.access.version > late->access.based_on &&
                       event.access.version < late->access.version;
    const auto other = hold_of(event.access.section);
    if (!wiped || other == record.beliefs.end() || other->lock == writer.lock) continue;
    return {late->access.resource, client_name(record, other->process), other->lock,
            client_name(record, writer.process), writer.lock};
  }
  return {};
}

Explained explain_alone(const Outcome& outcome, const Story& story) {
  const Verdict& verdict = outcome.verdicts[story.verdict];
  Explained told;
  if (verdict.property == "bounded-wait") told = overtaken(outcome, verdict);
  if (!told.effect.empty()) return told;
  if (verdict.property == "job-once") told = done_again(outcome, verdict);
  if (told.cause.empty()) told = cut_in_two(outcome, verdict);
  if (told.cause.empty()) told = released(outcome, story);
  if (!told.cause.empty()) return told;
  const Estranged two = estranged_by_locks(outcome.record);
  if (!two.lock.empty()) {
    return {
        fmt::format("{} took {} and {} took {} for the same data, and different locks do not "
                    "exclude each other",
                    two.client, two.lock, two.other_client, two.other_lock)};
  }
  return {first_sentence(story.why)};
}

}  // namespace lockstep::reports
