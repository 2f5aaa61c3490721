#pragma once
// What the datagrams of a run show about its failure.

#include "findings/diagnosis/failure.hpp"

namespace lockstep {

/// Replaces `reason` if the datagrams show how a client came to hold the lock.
Reason datagram_reason(const Outcome& outcome, const Failure& failure, Reason reason);

/// The sending of the message that this fault has hit, with what became of it as its mark.
StoryStep step_of_message(const Outcome& outcome, const FaultSpan& fault);

}  // namespace lockstep
