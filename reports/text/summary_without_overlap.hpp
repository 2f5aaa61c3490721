#pragma once
// Explains violations in which no two clients held one lock at once. A client was overtaken,
// repeated a job, released another client's lock, or used a different lock for the same data.

#include <string>

#include "core/outcome.hpp"
#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// The two parts of the sentence "CAUSE, so EFFECT."
struct CauseAndEffect {
  std::string cause{};
  std::string effect{};  // if empty, the caller describes the violated property
};
CauseAndEffect explain_without_overlap(const Outcome& outcome, const Story& story);

/// Two clients that used different locks for the same resource. All fields are empty if none did.
struct LockMismatch {
  std::string resource{};
  std::string client{};
  std::string lock{};
  std::string other_client{};
  std::string other_lock{};
};
LockMismatch find_lock_mismatch(const Record& record);

}  // namespace lockstep::reports
