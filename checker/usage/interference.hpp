#pragma once
// Finds the request that took away what a hold relied on. This needs no healthy hold to compare.

#include <optional>
#include <vector>

#include "checker/usage/lock_data.hpp"

namespace lockstep {

/// A request that deleted or replaced something which a hold relied on.
struct Interference {
  const Belief* hold = nullptr;
  const Event* own = nullptr;  // with which that hold had written or opened the object
  const Event* request = nullptr;
  const DataAccess* access = nullptr;
};

/// `holds` are elements of Record::beliefs, the earliest first.
std::optional<Interference> first_interference(const std::vector<const Belief*>& holds,
                                               const LockData& data, const Record& record,
                                               WorldTime until);

/// Whether the key may have been gone at that time, by the last TTL that its client had set.
bool may_have_expired(const Interference& found, const EventLog& log);

}  // namespace lockstep
