#include "reports/text/summary_without_overlap.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "reports/diagnosis/timeline_lanes.hpp"
#include "reports/html/picture/fault_text.hpp"
#include "reports/text/violation_words.hpp"

namespace lockstep::reports {
namespace {

/// Describes the first clock fault on `client` up to `at` as a capitalized clause. Returns an empty
/// string if there was none.
std::string clock_fault_text(const Outcome& outcome, const std::string& client, WorldTime at) {
  for (const FaultSpan& fault : outcome.record.faults) {
    const bool targeted = std::ranges::find(fault.targets, client) != fault.targets.end();
    if (targeted && fault.kind.starts_with("clock") && fault.from <= at) {
      return sentence_case(describe_fault(outcome, fault));
    }
  }
  return "";
}

/// Names the client that asked first and the client that overtook it.
CauseAndEffect overtaken(const Outcome& outcome, const Verdict& verdict) {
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
    return {clock_fault_text(outcome, winner, last.at),
            fmt::format("{} got the lock before {}, which had asked first", winner, first)};
  }
  return {};
}

/// Names the client that did a job and the client that repeated it.
CauseAndEffect done_again(const Outcome& outcome, const Verdict& verdict) {
  const Record& record = outcome.record;
  const ResourceEvent* first = nullptr;
  for (const ResourceEvent& event : record.resource) {
    if (!event.access.write || !event.access.accepted) continue;
    const bool in_witness =
        std::ranges::find(verdict.witness, event.at, &Evidence::at) != verdict.witness.end();
    if (!in_witness) continue;
    if (first != nullptr && event.access.resource == first->access.resource) {
      const std::string again = client_name(record, event.process);
      const std::string clock = clock_fault_text(outcome, again, event.at);
      return {fmt::format("{}{} came when {} had done {} and given the lock back",
                          clock.empty() ? "" : clock + ", and ", again,
                          client_name(record, first->process), event.access.resource),
              fmt::format("{} did it again", again)};
    }
    first = &event;
  }
  return {};
}

/// Explains a critical section whose second write was rejected.
CauseAndEffect partly_rejected(const Outcome& outcome, const Verdict& verdict) {
  if (verdict.breach.kind != BreachKind::cut_section) return {};
  const Record& record = outcome.record;
  for (const ResourceEvent& event : record.resource) {
    const std::string client = client_name(record, event.process);
    const Evidence& last = verdict.witness.back();  // the rejection, or the reply that reports it
    const bool in_witness = event.at == last.at ||
                            (client == last.who && event.at < last.at && last.at - event.at < 1s);
    if (event.access.accepted || !event.access.write || !in_witness) continue;
    std::string why;
    for (const FaultSpan& fault : record.faults) {
      const bool targeted = std::ranges::find(fault.targets, client) != fault.targets.end();
      if (targeted && fault.from <= event.at) why = sentence_case(describe_fault(outcome, fault));
    }
    return {fmt::format("{} between its two writes, and the data refused the second one",
                        why.empty() ? client + " lost the lock" : why)};
  }
  return {};
}

/// Explains a release that ended the wrong grant.
CauseAndEffect released(const Outcome& outcome, const Story& story) {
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

LockMismatch find_lock_mismatch(const Record& record) {
  const auto late = std::ranges::find_if(record.resource, loses_update);
  const auto hold_of = [&](std::uint64_t section) {
    return std::ranges::find(record.beliefs, section, &Belief::section);
  };
  if (late == record.resource.end() || hold_of(late->access.section) == record.beliefs.end()) {
    return {};
  }
  const Belief& writer = *hold_of(late->access.section);
  for (const ResourceEvent& event : record.resource) {
    const bool overwritten = event.access.write && event.access.accepted &&
                             event.access.resource == late->access.resource &&
                             event.access.version > late->access.based_on &&
                             event.access.version < late->access.version;
    const auto other = hold_of(event.access.section);
    if (!overwritten || other == record.beliefs.end() || other->lock == writer.lock) continue;
    return {late->access.resource, client_name(record, other->process), other->lock,
            client_name(record, writer.process), writer.lock};
  }
  return {};
}

CauseAndEffect explain_without_overlap(const Outcome& outcome, const Story& story) {
  const Verdict& verdict = outcome.verdicts[story.verdict];
  CauseAndEffect result;
  if (verdict.property == "bounded-wait") result = overtaken(outcome, verdict);
  if (!result.effect.empty()) return result;
  if (verdict.property == "job-once") result = done_again(outcome, verdict);
  if (result.cause.empty()) result = partly_rejected(outcome, verdict);
  if (result.cause.empty()) result = released(outcome, story);
  if (!result.cause.empty()) return result;
  const LockMismatch mismatch = find_lock_mismatch(outcome.record);
  if (!mismatch.lock.empty()) {
    return {
        fmt::format("{} took {} and {} took {} for the same data, and different locks do not "
                    "exclude each other",
                    mismatch.client, mismatch.lock, mismatch.other_client, mismatch.other_lock)};
  }
  return {first_sentence(story.why)};
}

}  // namespace lockstep::reports
