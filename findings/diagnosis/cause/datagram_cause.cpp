#include "findings/diagnosis/cause/datagram_cause.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <ranges>

#include "core/datagram_log.hpp"
#include "core/events.hpp"
#include "core/fault_kinds.hpp"
#include "findings/diagnosis/blame.hpp"
#include "findings/diagnosis/cause/acquisition.hpp"
#include "findings/diagnosis/cause/request_code.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"

namespace lockstep {
namespace {

using Found = std::optional<Reason>;

/// Each rule recognizes one mistake from the messages alone, and states what it has seen.
class DatagramCauses {
 public:
  DatagramCauses(const Outcome& outcome, const Failure& failure)
      : outcome_(outcome),
        record_(outcome.record),
        blame_(outcome, failure),
        first_(acquisition_of(record_, *failure.incident->first)),
        second_(acquisition_of(record_, *failure.incident->second)),
        overlap_(failure.incident->second->from) {}

  /// A mistake of a holder explains more than what its servers have recorded.
  Found mistake_of_holder() const {
    for (const std::optional<Acquisition>& one : {second_, first_}) {
      if (!one) continue;
      if (Found miscount = miscounted_replies(*one, "acquired the lock")) return miscount;
      const std::optional<Acquisition> phase = phase_before(record_, *one);
      const auto is_majority = [&](std::size_t count) { return count * 2 > phase->asked.size(); };
      if (phase && is_majority(phase->consents.size()) && !is_majority(phase->voters().size()))
        return miscounted_replies(*phase, fmt::format("went on to \"{}\"", one->request->kind));
    }
    return first_ ? late_timer(*first_) : std::nullopt;
  }

  /// Two quorums have a node in common, which has agreed to both holds.
  Found mistake_of_voter() const {
    if (!first_ || !second_) return std::nullopt;
    Found observation;
    for (const std::string& voter : first_->voters()) {
      const Arrival* const again = second_->consent_of(voter);
      if (again == nullptr) continue;
      const WorldTime from = first_->consent_of(voter)->datagram->at;
      const WorldTime to = again->datagram->at;
      if (Found found = restart_between(voter, from, to)) return found;
      if (Found found = old_message_between(voter, from, to)) return found;
      observation = Reason{.clause = fmt::format("the cause is not known: {}",
                                                 agreed_twice(voter, "and", "also sent it")),
                           .title = "Cause not known",
                           .fix_kind = FixKind::none};
    }
    return observation;
  }

 private:
  bool needed_fault_of(const SentDatagram& sent, FaultKindId kind) const {
    return std::ranges::any_of(record_.faults, [&](const FaultSpan& fault) {
      return fault.kind == kind && fault.from == sent.at && fault.targets[0] == sent.from &&
             fault.targets[1] == sent.to && blame_.is_needed(fault);
    });
  }

  Found miscounted_replies(const Acquisition& made, std::string_view next_step) const {
    const std::size_t voters = made.voters().size();
    // A client that waits for a single message, such as a token, counts nothing.
    if (voters >= made.asked.size() || made.consents.size() < 2) return std::nullopt;
    for (const Arrival& consent : std::views::reverse(made.consents)) {
      const SentDatagram& reply = *consent.datagram;
      const bool is_old = reply.at < made.request->at;
      if (!is_old && &consent == made.consent_of(reply.from)) continue;
      // A peer may count its own vote, which is no message.
      const bool lacks_majority =
          voters * 2 <= made.asked.size() && std::ranges::count(record_.processes, reply.from) == 0;
      if (!lacks_majority && !needed_fault_of(reply, FaultKindId::duplicate_message) &&
          !needed_fault_of(reply, FaultKindId::delay_message))
        continue;
      const std::string count =
          fmt::format("it {} with \"{}\" from only {} of the {} that it had asked", next_step,
                      reply.kind, voters, counted(made.asked.size(), "node"));
      if (is_old) {
        return Reason{.clause = fmt::format("{} counted {}'s reply to an earlier request: {}",
                                            made.client, reply.from, count),
                      .title = "Old reply counted",
                      .fix = "Give each request an ID, and count only the replies that have it."};
      }
      return Reason{.clause = fmt::format("{} got {}'s reply twice and counted both: {}",
                                          made.client, reply.from, count),
                    .title = "One reply counted twice",
                    .fix = "Count the nodes that have agreed, and not their messages."};
    }
    return std::nullopt;
  }

  /// The holder stops by its own clock, but later than a lease after its request.
  Found late_timer(const Acquisition& made) const {
    const Belief& hold = *made.hold;
    const Duration lease = lease_of(outcome_, hold);
    const bool has_wrong_clock = std::ranges::any_of(record_.faults, [&](const FaultSpan& fault) {
      return changes_clock(fault.kind) && !blame_.is_cleared(fault);
    });
    const bool has_timer = hold.has_deadline ||
                           (!uses_real_programs(outcome_.scenario) && record_.claims.checks_lease);
    const WorldTime granted = made.consents.front().datagram->at;
    // The lease of a real program is only measured, so it may be a little too long.
    if (!has_timer || has_wrong_clock || hold.to <= overlap_ || hold.to - hold.from > lease ||
        overlap_ - granted < lease * 19 / 20)
      return std::nullopt;
    return Reason{
        .assumption = Assumption::told_while_it_lives,
        .clause = fmt::format("{} started the timer of its {} lease when it had the replies, {} "
                              "after its request, but {} counted from that request",
                              made.client, format_rounded(lease),
                              format_rounded(hold.from - made.request->at),
                              made.consents.front().datagram->from),
        .title = "Timer started after the replies",
        .fix = "Start the lease's timer before sending the first request."};
  }

  std::string agreed_twice(const std::string& voter, std::string_view between,
                           std::string_view again) const {
    return fmt::format("{} sent \"{}\" to {}, {} {} to {} while {} still held the lock", voter,
                       first_->consents.front().datagram->kind, first_->client, between, again,
                       second_->client, first_->client);
  }

  Found restart_between(const std::string& voter, WorldTime from, WorldTime to) const {
    const bool has_restarted = std::ranges::any_of(record_.faults, [&](const FaultSpan& fault) {
      return (fault.kind == FaultKindId::crash || fault.kind == FaultKindId::power_loss) &&
             fault.from >= from && fault.from <= to &&
             std::ranges::count(fault.targets, voter) > 0 && blame_.is_needed(fault);
    });
    // After a lease, it may rightly agree again.
    const Duration lease = lease_of(outcome_, *first_->hold);
    if (!has_restarted || (lease > 0s && to - from >= lease * 19 / 20)) return std::nullopt;
    return Reason{
        Assumption::survives_restart, {}, agreed_twice(voter, "restarted, and", "then sent it")};
  }

  Found old_message_between(const std::string& voter, WorldTime from, WorldTime to) const {
    for (const Arrival& arrival : arrivals_in(record_.datagrams->sent)) {
      const SentDatagram& old = *arrival.datagram;
      if (arrival.at < from || arrival.at > to || old.to != voter || old.from != first_->client ||
          old.at >= first_->request->at || old.kind == first_->request->kind ||
          !(needed_fault_of(old, FaultKindId::delay_message) ||
            needed_fault_of(old, FaultKindId::duplicate_message)))
        continue;
      return Reason{
          .assumption = Assumption::own_commands_spare_it,
          .clause = agreed_twice(
              voter, fmt::format("got {}'s older message \"{}\", and", old.from, old.kind),
              "then sent it"),
          .title = "Old message ended a new grant",
          .fix = "Give each request an ID, and ignore the messages that have another one."};
    }
    return std::nullopt;
  }

  const Outcome& outcome_;
  const Record& record_;
  const Blame blame_;
  const std::optional<Acquisition> first_;
  const std::optional<Acquisition> second_;
  const WorldTime overlap_;
};

}  // namespace

Reason datagram_reason(const Outcome& outcome, const Failure& failure, Reason reason) {
  if (!has_datagrams(outcome.record) || !failure.incident) return reason;
  const DatagramCauses causes(outcome, failure);
  Found found = causes.mistake_of_holder();
  if (!found && !reason.assumption && reason.fix_kind == FixKind::none)
    found = causes.mistake_of_voter();
  if (!found) return reason;
  found->steps = std::move(reason.steps);
  found->has_lock_history = reason.has_lock_history;
  return std::move(*found);
}

StoryStep step_of_message(const Outcome& outcome, const FaultSpan& fault) {
  const Fault& planned = outcome.scenario.faults.at(fault.fault);
  const Duration transit(planned.amount);
  StoryStep step{.at = fault.from,
                 .kind = StepKind::fault,
                 .who = fault.targets.at(0),
                 .text = {},
                 .source = source_of(outcome.record.faults, fault),
                 .detail = {.request = planned.detail, .server = fault.targets.at(1)}};
  if (fault.kind == FaultKindId::lose_message) {
    const bool is_reset = was_streamed(outcome.record, step.who, step.detail.server, fault.from);
    step.mark = is_reset ? "lost in a reset" : "lost";
  } else if (fault.kind == FaultKindId::delay_message) {
    step.mark = format_rounded(transit) + " late";
  } else {
    step.mark = transit < 10ms ? "arrives twice" : "again after " + format_rounded(transit);
  }
  const Trace& trace = outcome.trace;
  const auto sending = std::ranges::find_if(trace.entries, [&](const TraceEntry& one) {
    return one.kind == TraceKind::send && one.at == fault.from &&
           trace.nodes[one.node] == step.who && trace.nodes[one.peer] == step.detail.server;
  });
  if (sending != trace.entries.end()) {
    step.detail.request = sending->text;
    step.detail.message = static_cast<std::size_t>(sending - trace.entries.begin());
    step.detail.code_rank = outcome.record.events ? 1 : 0;
    add_code(outcome, first_traced_message + *step.detail.message, "", step.detail);
  }
  step.text = fmt::format("sends {} to {}",
                          planned.detail.empty() ? "a message" : '"' + planned.detail + '"',
                          step.detail.server);
  return step;
}

}  // namespace lockstep
