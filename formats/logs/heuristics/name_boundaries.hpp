#pragma once
// Finds where a lock's name ends. If the name is too short, two locks merge and cause a false
// violation. If it includes a holder-specific part, one lock splits and violations are missed.

#include <string>
#include <string_view>

namespace lockstep {

/// Extends `name` to all of "Key(type=ORDER, id=7)" or "tenant acme, shard 7" in the message. For a
/// ZooKeeper contender node, such as /locks/a/_c_1f-lock-0000000003, returns the parent.
std::string full_lock_name(std::string_view name, std::string_view message);

/// Whether `word` is a field that does not belong to the name before it, such as "task_id=9" or
/// "user=bob". "id=7", "shard=7" and the "userId=7" in "user userId=7" identify the lock.
bool is_unrelated_field(std::string_view before, std::string_view word);

/// Whether the name looks like an etcd key with a lease ID: /locks/a/694d7a1b101e75eb. An ordinary
/// lock's name could look the same.
bool may_end_in_a_lease(std::string_view name);

}  // namespace lockstep
