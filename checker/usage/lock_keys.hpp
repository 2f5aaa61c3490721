#pragma once
// Identifies the Redis key behind each lock that a program names. Key names mean nothing to Redis,
// so only behavior counts: a lock's key is the one that its holders create, by a conditional write,
// before they report their holds.

#include <map>
#include <set>
#include <string>

#include "core/record.hpp"

namespace lockstep {

class LockKeys {
 public:
  /// `record.service` has the changes of all keys, and each belief has an owner value of its own.
  LockKeys(const Record& record, const std::set<std::string>& conditional_keys);

  /// Whether the key behaves like that of a lock, even if other keys do too.
  bool may_be_lock(const std::string& key) const { return possible_.contains(key); }

  /// Keeps only the service events of identified keys, under the names of their locks, and gives
  /// beliefs and operations the service's owner values. Never changes when a hold begins or ends.
  void settle(Record& record) const;

 private:
  std::map<std::string, std::string> locks_;  // by key
  std::set<std::string> possible_;
  std::map<std::string, std::string> owners_;  // the service's owner values, by provisional ones
};

}  // namespace lockstep
