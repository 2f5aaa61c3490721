#pragma once
// What locks rest on: each violation breaks one of these, and its story names which.

#include <string_view>
#include <vector>

namespace lockstep {

// One line each: what it is called in code, in files, and the sentence that was taken for granted.
// docs/verdicts.md lists them for readers.
#define LOCKSTEP_ASSUMPTIONS(X)                                                                   \
  X(awake_holder, "awake-holder", "a holder is not paused when its lease expires")                \
  X(work_fits_the_lease, "work-fits-the-lease", "the work ends before the lease expires")         \
  X(delivered_in_time, "delivered-in-time",                                                       \
    "a holder's requests arrive while it still holds the lock")                                   \
  X(holder_learns_in_time, "holder-learns-in-time",                                               \
    "a holder detects that it lost the lock before another client acquires it")                   \
  X(stops_when_told, "stops-when-told",                                                           \
    "a client stops working once it can detect that it lost the lock")                            \
  X(told_while_it_lives, "told-while-it-lives",                                                   \
    "a lease is still valid when the success reply arrives")                                      \
  X(server_clock_steady, "server-clock-steady", "the server's clock does not jump")               \
  X(clients_clocks_agree, "clients-clocks-agree", "the clients' clocks agree")                    \
  X(clocks_run_alike, "clocks-run-alike", "clock drift stays within the lock's safety margin")    \
  X(lease_as_asked, "lease-as-asked",                                                             \
    "a lease lasts as long as requested, and only its holder changes it")                         \
  X(found_and_taken_at_once, "found-and-taken-at-once",                                           \
    "checking that a lock is free and acquiring it are one atomic step")                          \
  X(no_more_than_there_is, "no-more-than-there-is",                                               \
    "the service grants a lock to no more clients than it allows")                                \
  X(granted_first, "granted-first",                                                               \
    "a client enters the critical section only after the service grants the lock")                \
  X(holders_told_apart, "holders-told-apart", "the service can distinguish its clients")          \
  X(release_of_its_own, "release-of-its-own", "only the owner releases an unexpired lock")        \
  X(own_commands_spare_it, "own-commands-spare-it",                                               \
    "a holder's other or delayed commands do not release its lock")                               \
  X(survives_restart, "survives-restart", "a server keeps its locks across a restart")            \
  X(survives_failover, "survives-failover",                                                       \
    "a new primary knows the locks that the old one granted")                                     \
  X(majority_remembers, "majority-remembers",                                                     \
    "a majority of the servers keep the committed state")                                         \
  X(never_evicted, "never-evicted", "a server keeps a lock until it is released or expires")      \
  X(renewed_or_lost, "renewed-or-lost", "a renewal fails after the lock is lost")                 \
  X(left_behind_ends, "left-behind-ends", "an abandoned lock eventually expires")                 \
  X(waiters_are_woken, "waiters-are-woken", "a waiting client is notified when the lock is free") \
  X(knows_its_own, "knows-its-own", "a client recognizes a lock that it owns")                    \
  X(one_order, "one-order", "all clients acquire multiple locks in the same order")               \
  X(somebody_succeeds, "somebody-succeeds", "one of the competing clients acquires the lock")     \
  X(tokens_rise, "tokens-rise", "each fencing token is higher than all earlier ones")             \
  X(first_come_first_served, "first-come-first-served",                                           \
    "clients acquire the lock in the order of their requests")                                    \
  X(one_for_all_servers, "one-for-all-servers",                                                   \
    "a lock on one server also excludes the clients of other servers")

enum class Assumption {
#define LOCKSTEP_NAME(name, text, sentence) name,
  LOCKSTEP_ASSUMPTIONS(LOCKSTEP_NAME)
#undef LOCKSTEP_NAME
};

std::string_view name_of(Assumption assumption);
/// "a holder is not paused when its lease expires".
std::string_view meaning_of(Assumption assumption);
const std::vector<Assumption>& all_assumptions();

}  // namespace lockstep
