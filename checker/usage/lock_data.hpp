#pragma once
// The requests on the data of one lock. They are found from its use, and no command has a rule.

#include <string>
#include <vector>

#include "checker/usage/lock_operations.hpp"
#include "core/events.hpp"
#include "core/record.hpp"

namespace lockstep {

/// Whether the request changed or locked something, or may have done so unseen.
bool is_change(const Event& request);
/// Whether two requests differ at most in their values and their senders.
bool is_same_kind(const Event& one, const Event& other);

class LockData {
 public:
  /// The data is what the lock's holds use beforehand, and what `holds` and `request` use.
  LockData(const Record& record, const std::vector<const Belief*>& holds,
           const Event* request = nullptr);

  /// In the order in which they took place.
  const Requests& requests() const { return requests_; }

  /// What the hold's client sent on its way to it. Of repeated requests, it has only the last.
  Requests lead_up_to(const Belief& hold) const;
  /// The request after which the client took the lock; null if it sent none.
  const Event* admission_of(const Belief& hold) const;

 private:
  Requests sent_before(const Belief& hold, WorldTime since) const;

  const Record& record_;
  Requests requests_;
};

/// False if two inferred grants overlap before any fault, although their reported holds do not.
/// Lockstep has then misread some request, and no cause may rest on the grants.
bool grants_agree_with_holds(const Record& record);

}  // namespace lockstep
