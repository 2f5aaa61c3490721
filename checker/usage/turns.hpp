#pragma once
// Groups the requests on a lock's data into turns: one client's way into a hold, and out of it.

#include <string>
#include <vector>

#include "checker/usage/lock_data.hpp"

namespace lockstep {

struct LockTurn {
  std::string client;
  const Belief* hold = nullptr;      // null for attempts that led to none
  const Event* admission = nullptr;  // see LockData::admission_of
  Requests requests{};               // in the order in which they took place
  WorldTime death = never;           // of the client, after the first of them
};

LockTurn turn_of(const Belief& hold, const LockData& data, const Record& record);

/// The turns of `holds`, and what each client has sent between the turn of its last hold and
/// `until`. Each restart of a client begins another turn.
std::vector<LockTurn> last_turns(const std::vector<const Belief*>& holds, const LockData& data,
                                 const Record& record, WorldTime until);

/// Whether its client released it, and no other hold was one too many during it.
bool is_healthy_hold(const Belief& hold, const Record& record);

/// The first healthy holds of locks that have this name apart from its IDs, or of any lock if the
/// name is empty. They point into the record.
std::vector<LockTurn> healthy_turns(const Record& record, const std::string& lock);

/// The connection on which the request reached its store, which is the proxy's if there is one.
std::optional<std::size_t> session_behind(const Event& request, const EventLog& log);

}  // namespace lockstep
