#pragma once
// What runs of real programs show about their load, their data and its checks.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/events.hpp"

namespace lockstep::assess {

struct MessageFaults {
  bool was_lost = false;
  bool was_duplicated = false;
  bool was_delayed = false;
  bool is_streamed = false;  // It is no datagram.

  void add(const MessageFaults& other);
};

/// The preconditions of a whole test. Any of its runs can meet each one.
struct TestEvidence {
  std::vector<LoadEvidence> loads{};
  std::set<std::string> passed_invariants{};
  std::set<std::string> checked_data{};
  bool has_changed_checked_data = false;
  bool has_invariants = false;
  bool has_visible_store = false;
  std::set<std::string> unreadable{};  // noun phrases for the requests whose effect is unknown
  std::string unreadable_lock_command{};
  std::set<Protocol> protocols{};                   // that the programs used
  bool has_linked_servers = false;                  // One server connected to another.
  std::map<std::string, MessageFaults> messages{};  // by their kind

  void add(const TestEvidence& other);
};
TestEvidence evidence_of(const Record& record);

/// Whether requests, jobs or replicas competed for data that one of them changes.
bool has_competition_for_data(const Record& record);
/// Whether several clients took jobs from one queue.
bool has_competition_for_jobs(const Record& record);

/// What the invariants and the store did about the writes under the lock of two overlapping holds.
struct Protection {
  bool checks_a_write = false;
  bool misses_an_update = false;  // Holders read and then overwrite data that no invariant reads.
  bool rejected_a_write = false;  // of one of the two holders
};
Protection protection_of(const Record& record, const Breach& overlap);

/// Whether items are missing, and the requests that every load made after the faults had no effect
/// on the checked data. An expired lease cannot explain that.
bool has_stopped_working(const Record& record);

/// Whether the programs may give a slow client's work to another one, by a timeout that no grant
/// shows.
bool may_have_hidden_lease(const EventLog& log);

}  // namespace lockstep::assess
