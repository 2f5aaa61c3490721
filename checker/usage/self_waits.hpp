#pragma once
// Finds a holder that waits in vain for the lock that it already has.

#include <optional>
#include <string_view>

#include "core/record.hpp"
#include "core/verdict.hpp"

namespace lockstep {

/// The Op::error of an acquire's invocation, if the same named holder has that lock.
constexpr std::string_view asked_by_holder = "its holder already has the lock";

struct SelfWait {
  const Belief* hold;
  const Op* acquire;  // its invocation
  WorldTime until;
};

/// Only in a run of real programs without faults, in which nothing else can delay the acquire. One
/// that has not returned counts after `bound`.
std::optional<SelfWait> find_self_wait(const Record& record, Duration bound);

bool is_self_wait(const Record& record, const Verdict& violation);

}  // namespace lockstep
