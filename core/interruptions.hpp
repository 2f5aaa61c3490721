#pragma once
// What the plan, the checkers and the injection must agree on about the faults that interrupt a
// real program's work without stopping the program.

#include <string_view>

#include "core/fault_kinds.hpp"
#include "core/time.hpp"

namespace lockstep {

/// Whether the fault may raise an exception in a hold, which then skips the `releases` line.
constexpr bool interrupts_work(std::string_view kind) {
  return kind == FaultKindId::timer_race || kind == FaultKindId::work_error ||
         kind == FaultKindId::sigint || kind == FaultKindId::disconnect;
}

/// SIGINT comes this long after its point, when the program has gone on into its call or its work.
constexpr Duration delay_of_sigint = 2ms;

namespace timer_race {

// The values of Fault::detail: what is held back, and when it goes on.
constexpr std::string_view reply_after = "reply-after";
constexpr std::string_view reply_before = "reply-before";
constexpr std::string_view call_after = "call-after";
constexpr std::string_view call_before = "call-before";
// The reply goes on when the timer causes a request, and overtakes that request or its reply.
constexpr std::string_view overtakes_request = "overtakes-request";
constexpr std::string_view overtakes_reply = "overtakes-reply";

/// What a timer causes within this time, such as a cleanup on a new connection, comes "before" the
/// call that was held back.
constexpr Duration time_to_react = 10ms;
/// A race that finds no timer ends this long after its call and its `amount`.
constexpr Duration search_without_timer = 21ms;

}  // namespace timer_race
}  // namespace lockstep
