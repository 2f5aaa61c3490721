// my-lock: a fair lock in a service that is replicated with Raft.
//
// Guarantees mutual exclusion and increasing fencing tokens.
#include <lockstep/plugin.hpp>
#include <lockstep/raft.hpp>

namespace my_lock {

using namespace lockstep;

// BUG: The client keeps working until the service reports that its session has expired. After a
// pause, that is too late. Set local_lease to make it stop by its own clock.
// A pause just before a write also needs fencing tokens: test with --resource fence-all.
constexpr raft::service::ClientRules rules{.local_lease = false};

std::unique_ptr<Lock> connect(Env& client, LockOptions options) {
  return std::make_unique<raft::RaftLock>(client, std::move(options), rules);
}

Backend entry() {
  // "none" enables none of the service's known bugs.
  Backend lock =
      raft::entry({"my-lock", "a fair lock on a Raft log", "this project"}, "none", connect);
  lock.claims.checks_lease = false;
  return lock;
}

}  // namespace my_lock

LOCKSTEP_PLUGIN(plugin) {
  plugin.locks.push_back(my_lock::entry());
}
