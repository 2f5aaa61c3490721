#pragma once
// Where the name of a lock ends. Cut too short, two locks become one and somebody is accused
// wrongly; with a part that is its holder's own, one lock becomes many and no two ever meet.

#include <string>
#include <string_view>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// `name` with what belongs to it in the message: all of "Key(type=ORDER, id=7)" and of "tenant
/// acme, shard 7". Of a contender's node in ZooKeeper, /locks/a/_c_1f-lock-0000000003, its parent.
std::string whole_name(std::string_view name, std::string_view message);

/// Is this a field of its own behind a word of a name? "task_id=9" and "user=bob" are; "id=7",
/// "shard=7" and the "userId=7" of "user userId=7" say which lock it is.
bool is_another_field(std::string_view before, std::string_view word);

/// As etcd's keys do, /locks/a/694d7a1b101e75eb; but so may the name of any lock.
bool may_end_in_a_lease(std::string_view name);

/// Takes such keys for their parent, unless two owners used one of them, which no lease allows.
/// If two then hold at once, that is not decided.
void settle_lease_keys(LockLog& log);

}  // namespace lockstep
