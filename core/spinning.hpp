#pragma once
// Recognizes a run that ended because a thread may have waited for another one in a loop.

namespace lockstep {

/// The end of Outcome::gave_up. With another seed, the other thread may come first.
constexpr const char* may_wait_for_thread = "it may be waiting for another thread to change memory";

}  // namespace lockstep
