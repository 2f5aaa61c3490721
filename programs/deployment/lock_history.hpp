#pragma once
// Follows each lock through the statements of a run: who got it, and how each grant ended.

#include <map>
#include <string>
#include <vector>

#include "core/record.hpp"
#include "programs/deployment/wire_log.hpp"

namespace lockstep::deployment {

struct Grant {
  InferredHold hold;
  WorldTime from = never;  // stays so if no majority of the lock's servers granted it
  WorldTime to = never;
  BeliefEnd end = BeliefEnd::run_ended;
  WorldTime expires = never;
  std::size_t votes = 0;
};

/// Leaves out a key that was granted twice for no reason: what looked like a lock was none.
std::map<std::string, std::vector<Grant>> grants_by_lock(const WireLog& wire, const Record& record,
                                                         WorldTime now);

}  // namespace lockstep::deployment
