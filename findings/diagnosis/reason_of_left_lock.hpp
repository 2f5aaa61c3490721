#pragma once
// Why a lock stayed taken although its live client no longer held it.

#include "findings/diagnosis/failure.hpp"

namespace lockstep {

/// The outcome must violate no-left-lock.
Reason left_lock_reason(const Outcome& outcome, const Failure& failure);

}  // namespace lockstep
