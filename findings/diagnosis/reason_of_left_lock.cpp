// Why a lock stayed taken although its live client no longer held it.
#include <fmt/core.h>

#include "checker/usage/left_locks.hpp"
#include "findings/diagnosis/cause/lock_history.hpp"
#include "findings/diagnosis/reason.hpp"
#include "formats/wording/sentences.hpp"

namespace lockstep {

Reason left_lock_reason(const Outcome& outcome, const Failure& failure) {
  const LeftLock left = find_left_lock(outcome.record, outcome.scenario.programs).value();
  const std::string& client = left.taken_by->client;
  const bool had_hold = left.hold != nullptr || !outcome.record.events->grants_of_holds.empty();
  const bool knew_of_grant = left.taken_by->protocol != Protocol::file &&
                             left.taken_by->answered - left.taken_by->sent <= longest_prompt_reply;
  const auto [mechanism, what] =
      left.was_restored ? std::pair("restored-by-renewal", "wrote {} again after its release")
      : !had_hold && knew_of_grant
          ? std::pair("missing-release", "got {}, and then gave up before its hold")
      : !had_hold ? std::pair("abandoned-acquire", "got {} after it had given up waiting")
      : left.release != nullptr
          ? std::pair("failed-release", "sent a release that did not free {}")
          : std::pair("missing-release", "ended its work without releasing {}");
  Reason reason{
      .clause = fmt::format("{} {}. The lock stayed taken for {}, until {}", client,
                            fmt::format(fmt::runtime(what), left.lock),
                            format_rounded(left.until - left.since),
                            left.end == LeftLock::End::next_hold ? "that client's next hold"
                                                                 : "it expired or was taken over"),
      .title = "Lock left behind by a live client",
      .fix_kind = FixKind::none,
      .anomaly = "left-lock",
      .mechanism = mechanism,
      .is_whole_story = true,
      .has_lock_history = true};
  const auto add = [&](StoryStep step, std::string mark, int code_rank = 0) {
    step.mark = std::move(mark);
    step.importance = Importance::essential;
    step.detail.code_rank = code_rank;
    reason.steps.push_back(std::move(step));
  };
  const auto request = [&](const Event& one) { return step_of(one, one.client, outcome); };
  const auto moment = [&](WorldTime at, const std::string& text) {
    return StoryStep{at, StepKind::witness, client, text, {}, {}, {}, {}, {.lane = client}};
  };
  add(request(*left.taken_by), had_hold ? "" : "nobody holds it", left.release ? 2 : 1);
  if (had_hold) add(moment(left.since, "ends its work"), left.release ? "" : "no release");
  if (left.release != nullptr) add(request(*left.release), "no effect", 1);
  if (left.refusal != nullptr) add(request(*left.refusal), "kept out");
  if (left.end == LeftLock::End::next_hold) add(moment(left.until, "holds the lock"), "");
  if (!left.was_restored)
    add_first_deviation({outcome, failure}, *left.taken_by, left.until - 1ns, reason);
  return reason;
}

}  // namespace lockstep
