#include "findings/diagnosis/remedy.hpp"

#include <algorithm>

namespace lockstep {
namespace {

struct Remedy {
  Assumption assumption;
  std::string_view title;
  std::string_view text;
  FixKind kind = FixKind::other;
};

constexpr Remedy remedies[] = {
    {Assumption::awake_holder, "Lease expired during a pause", fencing_fix, FixKind::fencing},
    {Assumption::work_fits_the_lease, "Work took longer than the lease",
     "Renew the lease during the work, and stop if a renewal fails. Otherwise, use a lease that "
     "is longer than the longest work."},
    {Assumption::delivered_in_time, "Request arrived after the lock was lost", fencing_fix,
     FixKind::fencing},
    {Assumption::holder_learns_in_time, "Holder did not notice that it lost the lock",
     "Measure the lease on the holder's monotonic clock, from its last confirmed request. Stop "
     "the work when that time is over."},
    {Assumption::stops_when_told, "Holder ignored the loss of the lock",
     "Check that the lock is still held before each write, and stop if it is not."},
    {Assumption::told_while_it_lives, "Lease expired before the reply arrived",
     "Subtract the duration of the call from the lease. If no time is left, treat the call as "
     "failed."},
    {Assumption::server_clock_steady, "Lease expired early on the server",
     "Configure time synchronization to slew the servers' clocks instead of stepping them, or "
     "measure leases on a monotonic clock."},
    {Assumption::clients_clocks_agree, "Lease depends on the clients' clocks",
     "Measure leases and queue positions on the server's clock, not on the clients' wall clocks."},
    {Assumption::clocks_run_alike, "Holder and server disagreed about the expiry",
     "Stop the work before the lease ends, with a margin that is larger than the clock drift."},
    {Assumption::lease_as_asked, "Lease was cut short",
     "Change or end a lease only in an atomic step that checks its owner and its current expiry."},
    {Assumption::found_and_taken_at_once, "Check and acquire are not atomic",
     "Check and acquire in one atomic command or script, such as SET key value NX PX ttl.",
     FixKind::atomic_acquire},
    {Assumption::no_more_than_there_is, "Lock granted twice",
     "Use a service that durably stores each grant on a majority of its servers."},
    {Assumption::granted_first, "Client entered without the lock",
     "Enter the critical section only after the service confirms that this client owns the lock."},
    {Assumption::holders_told_apart, "Two clients share one owner identity",
     "Give each holder its own identity: a random token or a dedicated connection."},
    {Assumption::release_of_its_own, "Release by a non-owner",
     "Compare the owner and delete the lock in one atomic step, such as a script or a "
     "conditional statement."},
    {Assumption::own_commands_spare_it, "Holder released its own lock by accident",
     "Use a new token for each acquisition, and release only the lock that has this token."},
    {Assumption::survives_restart, "Server lost the lock",
     "Sync each grant to disk before replying, or keep a restarted server out of service until "
     "all leases have expired."},
    {Assumption::survives_failover, "New primary did not know the lock",
     "Use a service that replicates each grant to a majority before it replies, such as etcd, "
     "ZooKeeper or Consul."},
    {Assumption::one_for_all_servers, "Lock is local to one server",
     "Make all clients ask the same server for the lock, or keep the lock in a replicated row."},
    {Assumption::majority_remembers, "Service lost its state",
     "Sync the log to disk before replying. Never restart a server with an empty disk under its "
     "old name."},
    {Assumption::never_evicted, "Lock was evicted",
     "Keep locks on a server that evicts nothing. In Redis, set maxmemory-policy to noeviction."},
    {Assumption::renewed_or_lost, "Renewal re-created a lost lock",
     "Renew only a lock that still exists and has the same owner. Stop the work if it does not."},
    {Assumption::left_behind_ends, "Abandoned lock never expires",
     "Set the lock and its expiry in one command, so that an abandoned lock expires."},
    {Assumption::waiters_are_woken, "Waiter missed the release",
     "Make waiting clients also retry periodically, because a notification can be lost."},
    {Assumption::knows_its_own, "Client does not recognize its own lock",
     "Choose the lock's owner value before the request. After a lost reply, look for that value, "
     "and then use or delete the lock."},
    {Assumption::one_order, "Locks acquired in different orders",
     "Acquire multiple locks in the same order everywhere, for example sorted by name."},
    {Assumption::somebody_succeeds, "Attempts block each other",
     "Release everything that a failed attempt acquired, and retry after a random delay."},
    {Assumption::tokens_rise, "Fencing token did not increase",
     "Take fencing tokens from a counter that survives restarts and failovers."},
    {Assumption::first_come_first_served, "Lock granted out of order",
     "Keep the queue on the server, ordered by the server's own sequence numbers and clock."},
};

Remedy remedy_of(Assumption assumption) {
  const auto* const found = std::ranges::find(remedies, assumption, &Remedy::assumption);
  return found == std::end(remedies) ? Remedy{} : *found;
}

}  // namespace

std::string_view title_for(Assumption assumption) {
  return remedy_of(assumption).title;
}

std::string_view remedy_for(Assumption assumption) {
  return remedy_of(assumption).text;
}

FixKind fix_kind_for(Assumption assumption) {
  return remedy_of(assumption).kind;
}

}  // namespace lockstep
