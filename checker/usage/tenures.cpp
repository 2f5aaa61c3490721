#include "checker/usage/tenures.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include "core/sorting.hpp"

namespace lockstep {
namespace {

WorldTime time_of_effect(const Event& event) {
  return event.replied == never ? event.sent : event.replied;
}

class TenureReader {
 public:
  explicit TenureReader(const Record& record) : record_(record), log_(*record.events) {}

  std::vector<Tenure> read() {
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
    for (const auto& [place, index] : open_) settle(tenures_[index], record_.ended_at);
    return std::move(tenures_);
  }

 private:
  using Kind = LockOperation::Kind;
  using Scope = LockOperation::Scope;
  using Place = std::tuple<std::string, std::string, std::string>;  // store, database and lock

  static bool closes_file(const Event& event) {
    return event.protocol == Protocol::file && event.name == "CLOSE" && !event.accesses.empty();
  }

  static void finish(Tenure& tenure, Tenure::End end, WorldTime at) {
    tenure.end = end;
    tenure.to = at;
  }

  /// Ends the tenure if it has ended by itself before `now`.
  void settle(Tenure& tenure, WorldTime now) const {
    if (tenure.end != Tenure::End::unseen) return;
    if (tenure.expires <= now) return finish(tenure, Tenure::End::expired, tenure.expires);
    const std::optional<std::size_t>& number = tenure.taken_by->connection;
    if (tenure.operation->scope != Scope::session || !number) return;
    const ObservedConnection& connection = log_.connections[*number];
    const WorldTime closed = std::min(connection.closed, connection.closed_by_server);
    if (closed <= now) finish(tenure, Tenure::End::released, closed);
  }

  /// An empty `lock` stands for all.
  void end_session(const Event& event, const std::string& lock) {
    for (const auto& [place, index] : open_) {
      Tenure& tenure = tenures_[index];
      if (tenure.end == Tenure::End::unseen && tenure.operation->scope == Scope::session &&
          tenure.client() == event.client && tenure.taken_by->connection == event.connection &&
          (lock.empty() || tenure.lock() == lock))
        finish(tenure, Tenure::End::released, time_of_effect(event));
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
    Tenure* current = nullptr;
    if (const auto known = open_.find(place); known != open_.end()) {
      settle(tenures_[known->second], now);
      if (tenures_[known->second].end == Tenure::End::unseen) current = &tenures_[known->second];
    }
    const bool is_own = current != nullptr && current->client() == event.client;
    if (operation.kind == Kind::release || operation.kind == Kind::remove) {
      if (current != nullptr)
        finish(*current, is_own ? Tenure::End::released : Tenure::End::removed, now);
      return;
    }
    // A renewal that succeeds without a lock has written it again.
    if (current == nullptr || (!is_own && operation.kind == Kind::acquire)) {
      if (current != nullptr) finish(*current, Tenure::End::taken_over, now);
      open_[place] = tenures_.size();
      current = &tenures_.emplace_back(Tenure{&event, &operation, std::get<0>(place), now});
    }
    if (operation.lease > 0s) current->expires = now + operation.lease;
  }

  const Record& record_;
  const EventLog& log_;
  std::vector<Tenure> tenures_;
  std::map<Place, std::size_t> open_;  // the newest tenure of each place
};

}  // namespace

std::string store_of(const Event& event, const EventLog& log) {
  return event.connection ? log.connections[*event.connection].store : "";
}

std::vector<Tenure> tenures_in(const Record& record) {
  return TenureReader(record).read();
}

}  // namespace lockstep
