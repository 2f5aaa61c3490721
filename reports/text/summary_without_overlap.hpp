#pragma once
// Why a run went wrong in which no two held one lock at once: somebody was overtaken, did a job
// that was done, released what was not his, or took another lock than the others.

#include <string>

#include "core/outcome.hpp"
#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

/// The two halves of a sentence, between which stands ", so".
struct Explained {
  std::string cause{};
  std::string effect{};  // empty: what the violated property says
};
Explained explain_alone(const Outcome& outcome, const Story& story);

/// Two clients that took different locks for the same data; without locks: nobody did.
struct Estranged {
  std::string resource{};
  std::string client{};
  std::string lock{};
  std::string other_client{};
  std::string other_lock{};
};
Estranged estranged_by_locks(const Record& record);

}  // namespace lockstep::reports
