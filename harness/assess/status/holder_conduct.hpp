#pragma once
// A fault may cost any lock its lease. These are the mistakes of a holder that no fault excuses.

#include <optional>

#include "core/events.hpp"
#include "harness/assess/status/contract.hpp"

namespace lockstep::assess {

/// The longest time between two renewals that is shorter than the lease; zero without any.
Duration renewal_interval_of(const Record& record);

struct Misconduct {
  enum class Kind : std::uint8_t {
    ended_own_grant,
    stopped_renewing,
    partly_renewed,
    never_noticed
  };

  Kind kind{};
  std::size_t hold = 0;  // an index into Record::beliefs
  /// For `partly_renewed`: a renewal during slow work, later in another hold than this one's last.
  const Event* other_renewal = nullptr;
};

/// The first of two reported holders that did less than a correct lock does.
std::optional<Misconduct> find_misconduct(const Record& record, const LockType& type);

inline bool has_avoidable_overlap(const Record& record, const LockType& type) {
  return find_misconduct(record, type).has_value();
}

}  // namespace lockstep::assess
