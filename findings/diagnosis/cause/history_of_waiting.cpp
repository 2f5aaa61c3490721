// Selects what keeps a lock stuck: the last change of its data, and what the waiter meets.
#include <fmt/core.h>

#include <algorithm>

#include "checker/usage/lock_use.hpp"
#include "findings/diagnosis/cause/lock_history.hpp"
#include "findings/diagnosis/cause/request_code.hpp"
#include "findings/diagnosis/code_excerpts.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

constexpr std::size_t most_waiting_threads = 3;

/// The last hold of the lock that the request asks for, or else of any lock.
std::vector<const Belief*> last_hold_before(const Event& request, const Record& record) {
  const EventLog& log = *record.events;
  const LockUses uses = log.grants_of_holds.empty() ? learn_lock_uses(record, log) : LockUses();
  const std::string* const lock = lock_attempted_by(request, uses);
  for (std::size_t i = record.beliefs.size(); i-- > 0;) {
    const bool fits =
        log.grants_of_holds.empty()
            ? lock == nullptr || record.beliefs[i].lock == *lock
            : std::ranges::count(request.locks, log.grants.at(log.grants_of_holds.at(i)).key,
                                 &LockOperation::lock) > 0;
    if (fits) return {&record.beliefs[i]};
  }
  return {};
}

}  // namespace

LockHistory history_of_waiting(const FailedRun& run, const Event& last) {
  const std::vector<const Belief*> holds = last_hold_before(last, run.record());
  LockHistory history{.holds = holds, .data = LockData(run.record(), holds, &last), .until = never};
  const auto last_such = [&](const auto& fits) {
    const Requests& all = history.data.requests();
    const auto found = std::find_if(all.rbegin(), all.rend(), fits);
    return found == all.rend() ? nullptr : *found;
  };
  const auto add_deciding = [&](const Event* request, std::string_view mark = {}) {
    if (request == nullptr || !history.marks.try_emplace(request, mark).second) return;
    history.deciding.push_back(request);
    history.from = std::min(history.from, time_of(*request));
  };
  for (const Belief* hold : holds) {
    const Requests lead_up = history.data.lead_up_to(*hold);
    history.from = lead_up.empty() ? hold->from : time_of(*lead_up.front());
  }
  if (const Event* const change = last_such([](const Event* one) { return is_change(*one); })) {
    add_deciding(change, "last change");
    history.observation = fmt::format("the last change of the lock's data was {}'s {}",
                                      change->client, statement_name(*change, run.log()));
  }
  add_deciding(&last, last.answered == never ? "no reply" : "last request");
  add_deciding(last_such([&](const Event* one) {
    return one->client == last.client && one->sent >= history.from && !is_same_kind(*one, last);
  }));
  for (const Belief* hold : holds) add_deciding(history.data.admission_of(*hold));
  return history;
}

std::vector<StoryStep> silence_steps(const Outcome& outcome, const std::string& client) {
  const StoryStep silence{.at = outcome.record.ended_at,
                          .kind = StepKind::witness,
                          .who = client,
                          .text = "still waits",
                          .mark = "sends nothing",
                          .flag = StepFlag::silence,
                          .importance = Importance::essential,
                          .detail = {.lane = client}};
  // A thread in a library is more likely to wait for the lock than one in the program's own code.
  const bool has_library = std::ranges::any_of(outcome.waiting_stacks, [](const CallStack& one) {
    return one.called > 0 && !one.frames.empty();
  });
  std::vector<StoryStep> steps;
  for (const CallStack& stack : outcome.waiting_stacks) {
    if (stack.frames.empty() || (has_library && stack.called == 0)) continue;
    StoryStep step = silence;
    add_code(stack, step.detail);
    const std::string& call =
        stack.standard_call.empty() ? sender_line_of(step).function : stack.standard_call;
    if (!call.empty()) step.text = "waits in " + call;
    const auto is_same = [&](const StoryStep& one) {
      return one.detail.stack == step.detail.stack;
    };
    if (steps.size() < most_waiting_threads && std::ranges::none_of(steps, is_same))
      steps.push_back(std::move(step));
  }
  return steps.empty() ? std::vector{silence} : steps;
}

}  // namespace lockstep
