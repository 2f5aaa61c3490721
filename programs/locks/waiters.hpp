#pragma once
// Looks for programs that are waiting for a lock when the run ends. Without `wants` lines, the
// history of a deadlock is the same as that of programs that are idle.

#include <string>
#include <vector>

#include "checker/usage/lock_keys.hpp"
#include "checker/usage/waits.hpp"
#include "core/record.hpp"
#include "programs/program.hpp"

namespace lockstep::locks {

/// What is known about a client whose program has not finished.
struct UnfinishedClient {
  std::string name;
  NodeId node{};
  std::string wanted_lock{};  // see WorkerSession::oldest_want
  WorldTime wanted_since{};
  WorldTime last_request{};  // to a real server; zero if it sent none
  WorldTime last_reply{};
  programs::Activity activity{};
};

struct EndOfRun {
  const Record& record;  // before LockKeys::settle
  const Waits& waits;
  const LockKeys& keys;
  WorldTime now{};
  WorldTime recently{};       // what a client did after this, it is still doing
  WorldTime last_renewal{};   // the latest `holds` line
  bool prints_wants = false;  // then the programs say themselves when they wait
};

/// Whether a client acquired the lock, or any lock if none is named, after the faults ended.
bool acquired_after_faults(const Record& record, const std::string& lock = {});

/// The clients that seem to wait for a lock that nobody has acquired since the faults ended.
std::vector<SuspectedWait> find_waiters(const EndOfRun& end,
                                        const std::vector<UnfinishedClient>& clients);

}  // namespace lockstep::locks
