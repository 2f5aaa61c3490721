#pragma once
// Which holds may overlap: those of readers, and as many as a semaphore has permits.

#include <algorithm>
#include <cstdint>

#include "core/record.hpp"

namespace lockstep {

inline const std::string& client_of(const Belief& hold, const Record& record) {
  return record.processes.at(static_cast<std::size_t>(hold.process));
}

inline std::int64_t permits_for(const Belief& hold, const Claims& claims) {
  return hold.permits > 0 ? hold.permits : claims.permits;
}

/// Whether the two need a permit each. One holder may have a lock in both modes.
inline bool compete(const Belief& a, const Belief& b) {
  const bool is_one_holder = a.process == b.process && !a.holder.empty() && a.holder == b.holder;
  return &a != &b && a.lock == b.lock && !(a.shared && b.shared) &&
         !(is_one_holder && a.shared != b.shared);
}

/// The permits that others had when this element of Record::beliefs began.
inline std::int64_t permits_in_use(const Belief& hold, const Record& record) {
  return std::count_if(record.beliefs.data(), &hold, [&](const Belief& other) {
    return other.to > hold.from && compete(other, hold);
  });
}

/// The most permits that a real program has declared for a lock; zero if it has no semaphore.
inline std::int64_t declared_permits(const Record& record) {
  std::int64_t most = 0;
  for (const Belief& hold : record.beliefs) most = std::max(most, hold.permits);
  return most;
}

inline bool allows_several_holders(const Belief& hold) {
  return hold.shared || hold.permits > 0;
}

}  // namespace lockstep
