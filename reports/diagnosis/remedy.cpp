#include "reports/diagnosis/remedy.hpp"

namespace lockstep::reports {
namespace {

struct Remedy {
  Assumption assumption;
  std::string_view text;
};

constexpr Remedy remedies[] = {
    {Assumption::awake_holder,
     "Let the data check, for no client notices its own pause: give each holder a number "
     "that rises (a fencing token), send it with every read and write, and refuse older "
     "ones."},
    {Assumption::work_fits_the_lease,
     "Renew the lease while the work goes on, and stop when a renewal fails; or set a "
     "lease that outlasts the longest work."},
    {Assumption::delivered_in_time,
     "Let the data refuse what comes with an old fencing token: no check before sending "
     "sees what arrives late."},
    {Assumption::holder_learns_in_time,
     "Let the holder count its time by its own clock, from when it last asked, and stop "
     "when that is over, whether it hears anything or not."},
    {Assumption::stops_when_told,
     "Look whether the lock is still held just before each write, and stop if it is not."},
    {Assumption::told_while_it_lives,
     "Take the time that the answer took off the lease: if nothing is left, the attempt "
     "has failed."},
    {Assumption::server_clock_steady,
     "Have the servers' clocks slewed and never stepped, and measure leases by a clock "
     "that cannot be set."},
    {Assumption::clients_clocks_agree,
     "Measure leases and places in line by one clock, the server's, and not by those of "
     "the clients."},
    {Assumption::clocks_run_alike,
     "Let the holder stop before its lease ends, by more than clocks drift apart in that "
     "time."},
    {Assumption::lease_as_asked,
     "Change or end a lease only in a command that checks, in the same step, whose it is "
     "and for how long it was asked."},
    {Assumption::found_and_taken_at_once,
     "Look and take in one step: one command or script that takes the lock only if it is "
     "free."},
    {Assumption::no_more_than_there_is,
     "Have all clients use one key for one lock, and a service in which more than half of "
     "the servers agree to each grant."},
    {Assumption::granted_first,
     "When the wait is over, look whether your own entry is still there and stands first, "
     "before you take the lock for yours."},
    {Assumption::holders_told_apart,
     "Give each holder a name that nobody else has: a random token, or a connection of its "
     "own."},
    {Assumption::release_of_its_own,
     "Release only what is your own: compare the owner and delete in one step, as a script "
     "or a statement with a condition."},
    {Assumption::own_commands_spare_it,
     "Give each hold a token of its own, and end only the hold that has it: a late or "
     "second command then finds nothing to end."},
    {Assumption::survives_restart,
     "Write a grant to disk before it is answered, or keep a server that restarted away "
     "until every lease that it may have forgotten is over."},
    {Assumption::survives_failover,
     "Use a service in which more than half of the servers agree to each grant, such as "
     "etcd, ZooKeeper or Consul: then whoever takes over knows it."},
    {Assumption::one_for_all_servers,
     "Have all clients ask one and the same server for the lock, or keep it in what the "
     "servers do agree on: a row that is committed."},
    {Assumption::majority_remembers,
     "Have each server sync its log to disk before it answers, and never start one with an "
     "empty disk under its old name."},
    {Assumption::never_evicted,
     "Keep locks on a server that evicts nothing: maxmemory-policy noeviction in Redis."},
    {Assumption::renewed_or_lost,
     "Let a renewal only extend a lock that is still there and still its own, and stop "
     "when it is not."},
    {Assumption::left_behind_ends,
     "Set the lock and its end in one command, so that what a dead client leaves behind "
     "ends by itself."},
    {Assumption::waiters_are_woken,
     "Let those who wait look again from time to time, and not rely on being told."},
    {Assumption::knows_its_own,
     "Choose a name for your entry before you ask, and look for it after a lost answer: "
     "take it up, or remove it."},
    {Assumption::one_order, "Take several locks in one order everywhere, say by name."},
    {Assumption::somebody_succeeds,
     "Give back everywhere what a failed attempt got, and try again after a random time."},
    {Assumption::tokens_rise, "Draw tokens from a counter that survives restarts and failovers."},
    {Assumption::first_come_first_served,
     "Keep the line at the service, by its own numbers and its own clock."},
};

}  // namespace

std::string_view remedy_for(Assumption assumption) {
  for (const Remedy& remedy : remedies) {
    if (remedy.assumption == assumption) return remedy.text;
  }
  return "";
}

}  // namespace lockstep::reports
