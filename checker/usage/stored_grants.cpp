#include "checker/usage/stored_grants.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include "core/sorting.hpp"

namespace lockstep {
namespace {

WorldTime time_of_effect(const Event& event) {
  return event.replied == never ? event.sent : event.replied;
}

class StoredGrantReader {
 public:
  explicit StoredGrantReader(const Record& record) : record_(record), log_(*record.events) {}

  std::vector<StoredGrant> read() {
    std::vector<const Event*> events;
    for (const Event& event : log_.events) {
      if (log_.is_from_application(event) && (!event.locks.empty() || closes_file(event)))
        events.push_back(&event);
    }
    sort_stably_by(events, [](const Event* one) { return time_of_effect(*one); });
    for (const Event* event : events) {
      if (closes_file(*event)) end_session(*event, event->accesses.front().object);
      for (const LockOperation& operation : event->locks) apply(*event, operation);
    }
    for (const auto& [place, index] : open_) settle(grants_[index], record_.ended_at);
    return std::move(grants_);
  }

 private:
  using Kind = LockOperation::Kind;
  using Scope = LockOperation::Scope;
  using Place = std::tuple<std::string, std::string, std::string>;  // store, database and lock

  static bool closes_file(const Event& event) {
    return event.protocol == Protocol::file && event.name == "CLOSE" && !event.accesses.empty();
  }

  static void finish(StoredGrant& grant, StoredGrant::End end, WorldTime at) {
    grant.end = end;
    grant.to = at;
  }

  /// Ends the grant if it has ended by itself before `now`.
  void settle(StoredGrant& grant, WorldTime now) const {
    if (grant.end != StoredGrant::End::unseen) return;
    if (grant.expires <= now) return finish(grant, StoredGrant::End::expired, grant.expires);
    const std::optional<std::size_t>& number = grant.taken_by->connection;
    if (grant.operation->scope != Scope::session || !number) return;
    const ObservedConnection& connection = log_.connections[*number];
    const WorldTime closed = std::min(connection.closed, connection.closed_by_server);
    if (closed <= now) finish(grant, StoredGrant::End::released, closed);
  }

  /// An empty `lock` stands for all.
  void end_session(const Event& event, const std::string& lock) {
    for (const auto& [place, index] : open_) {
      StoredGrant& grant = grants_[index];
      if (grant.end == StoredGrant::End::unseen && grant.operation->scope == Scope::session &&
          grant.client() == event.client && grant.taken_by->connection == event.connection &&
          (lock.empty() || grant.lock() == lock))
        finish(grant, StoredGrant::End::released, time_of_effect(event));
    }
  }

  void apply(const Event& event, const LockOperation& operation) {
    if (operation.kind == Kind::release_all) return end_session(event, "");
    const bool was_undone =
        operation.scope == Scope::row && is_sql(event.protocol) && !event.committed_by;
    if (!operation.succeeded || operation.kind == Kind::check || operation.is_shared ||
        !operation.is_identified || operation.scope == Scope::transaction || was_undone)
      return;
    const WorldTime now = time_of_effect(event);
    const Place place{store_of(event, log_), event.database, operation.lock};
    StoredGrant* current = nullptr;
    if (const auto known = open_.find(place); known != open_.end()) {
      settle(grants_[known->second], now);
      if (grants_[known->second].end == StoredGrant::End::unseen) current = &grants_[known->second];
    }
    const bool is_own = current != nullptr && current->client() == event.client;
    if (operation.kind == Kind::release || operation.kind == Kind::remove) {
      if (current != nullptr)
        finish(*current, is_own ? StoredGrant::End::released : StoredGrant::End::removed, now);
      return;
    }
    // A renewal that succeeds without a lock has written it again.
    if (current == nullptr || (!is_own && operation.kind == Kind::acquire)) {
      if (current != nullptr) finish(*current, StoredGrant::End::taken_over, now);
      open_[place] = grants_.size();
      current = &grants_.emplace_back(StoredGrant{&event, &operation, std::get<0>(place), now});
    }
    if (operation.lease > 0s) current->expires = now + operation.lease;
  }

  const Record& record_;
  const EventLog& log_;
  std::vector<StoredGrant> grants_;
  std::map<Place, std::size_t> open_;  // the newest grant of each place
};

}  // namespace

std::string store_of(const Event& event, const EventLog& log) {
  return event.connection ? log.connections[*event.connection].store : "";
}

std::vector<StoredGrant> stored_grants_in(const Record& record) {
  return StoredGrantReader(record).read();
}

bool has_failed_to_release(const Record& record) {
  if (!record.events) return false;
  return std::ranges::any_of(stored_grants_in(record), [&](const StoredGrant& grant) {
    const auto fails = [&](const LockOperation& one) {
      return one.kind == LockOperation::Kind::release && one.lock == grant.lock() && !one.succeeded;
    };
    return grant.end == StoredGrant::End::unseen &&
           grant.operation->scope == LockOperation::Scope::session &&
           std::ranges::any_of(record.events->events, [&](const Event& event) {
             return event.client == grant.client() && event.sent > grant.from &&
                    event.answered != never && std::ranges::any_of(event.locks, fails);
           });
  });
}

}  // namespace lockstep
