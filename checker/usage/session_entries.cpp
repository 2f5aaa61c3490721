#include "checker/usage/session_entries.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "core/session_keys.hpp"

namespace lockstep {
namespace {

/// Keeps the search linear for a client that never deletes its keys.
constexpr std::size_t most_open_entries = 256;

class SessionEntryReader {
 public:
  std::deque<SessionEntry> read(const EventLog& log) && {
    for (const Event& event : log.events) {
      if (!is_coordination(event.protocol) || !log.is_from_application(event)) continue;
      store_ = log.connections.at(event.connection.value_or(0)).store;
      std::erase_if(own(event), [](const SessionEntry* one) { return one->release != nullptr; });
      for (const DataAccess& access : event.accesses) {
        if (access.kind == DataAccess::Kind::remove) remove(event, access);
      }
      for (const SessionFact& fact : event.facts) apply(event, fact);
    }
    for (SessionEntry& entry : entries_)
      std::tie(entry.expires, entry.ttl) = sessions_[{entry.store, entry.session}];
    add_refusals();
    return std::move(entries_);
  }

 private:
  using Kind = SessionFact::Kind;
  using InStore = std::pair<std::string, std::string>;

  std::vector<SessionEntry*>& own(const Event& event) { return open_[{store_, event.client}]; }

  void apply(const Event& event, const SessionFact& fact) {
    if (fact.kind == Kind::renewed) {
      sessions_[{store_, fact.session}] = {event.sent + fact.ttl, fact.ttl};
    } else if (fact.kind == Kind::created || fact.kind == Kind::locked) {
      create(event, fact);
    } else if (fact.kind == Kind::refused) {
      refusals_.emplace_back(InStore{store_, fact.key}, &event);
    } else {
      for (SessionEntry* entry : own(event)) update(*entry, event, fact);
    }
  }

  void create(const Event& event, const SessionFact& fact) {
    std::vector<SessionEntry*>& open = own(event);
    const auto has_key = [&](const SessionEntry* one) { return one->key == fact.key; };
    std::erase_if(open, has_key);
    if (open.size() == most_open_entries) open.erase(open.begin());
    open.push_back(&entries_.emplace_back(SessionEntry{
        store_, fact.key, fact.session, fact.revision, &event, fact.kind == Kind::locked}));
    by_key_[{store_, fact.key}].emplace(event.replied, open.back());
  }

  /// The last entry with this key that a server had confirmed by that time.
  SessionEntry* entry_at(const InStore& key, WorldTime time) {
    const auto& entries = by_key_[key];
    const auto next = entries.upper_bound(time);
    return next == entries.begin() ? nullptr : std::prev(next)->second;
  }

  /// Two servers may reply out of order, so only a delete that was sent after a creation hit it.
  void remove(const Event& event, const DataAccess& access) {
    std::vector<std::string> keys{access.object};
    for (auto known = by_key_.upper_bound({store_, access.object});
         known != by_key_.end() && known->first.first == store_ &&
         access.covers(known->first.second);
         ++known)
      keys.push_back(known->first.second);
    for (const std::string& key : keys) remove_key(event, key, access.has_effect);
  }

  void remove_key(const Event& event, const std::string& key, bool has_effect) {
    SessionEntry* const current = entry_at({store_, key}, event.sent);
    for (SessionEntry* entry : own(event)) {
      if (entry->key != key) continue;
      entry->release = &event;
      entry->was_released = has_effect && entry == current;
    }
    if (has_effect && current != nullptr && current->release == nullptr &&
        current->deleted_by == nullptr)
      current->deleted_by = &event;
  }

  /// A refused request may have been sent before the one that won.
  void add_refusals() {
    for (const auto& [key, event] : refusals_) {
      SessionEntry* const entry = entry_at(key, event->replied);
      if (entry == nullptr || entry->client() == event->client) continue;
      if (entry->release == nullptr || entry->release->replied >= event->replied)
        entry->refusals.push_back(event);
    }
  }

  static void update(SessionEntry& entry, const Event& event, const SessionFact& fact) {
    if (fact.kind == Kind::closing && fact.session == entry.session && !event.result.is_error()) {
      entry.release = &event;
      entry.was_released = event.result.is_ok();
    }
    if (fact.kind == Kind::watched && fact.key == entry.predecessor) entry.watch = &event;
    if (event.answered == never) return;
    if (fact.kind == Kind::listed) return read_queue(entry, event, fact);
    if (fact.kind != Kind::absent) return;
    if (fact.key == entry.predecessor && entry.wakeup == nullptr) entry.wakeup = &event;
    // A notification may be about an earlier key with this name.
    if (fact.key == entry.key && event.action != Event::Action::received &&
        event.sent >= entry.creation->replied && entry.found_gone == nullptr)
      entry.found_gone = &event;
  }

  static void read_queue(SessionEntry& entry, const Event& event, const SessionFact& queue) {
    if (entry.turn != nullptr || queue.key != parent_of_key(entry.key)) return;
    const bool has_only_older = queue.revision != 0;
    if (has_only_older && (entry.revision <= 0 || queue.revision != entry.revision - 1)) return;
    // A restarted client lists the nodes of its earlier session, but they are no longer its own.
    const bool is_from_owner =
        has_only_older || event.connection == entry.creation->connection ||
        std::ranges::count(event.facts, entry.session, &SessionFact::session) > 0;
    if (!is_from_owner) return;
    const std::size_t name = entry.key.rfind('/') + 1;
    const auto place = std::ranges::find(queue.names, entry.key.substr(name));
    if (place == queue.names.begin() && (has_only_older || place != queue.names.end())) {
      entry.turn = &event;
      return;
    }
    entry.waits.push_back(&event);
    const bool shows_predecessor = has_only_older || place != queue.names.end();
    entry.predecessor = shows_predecessor ? entry.key.substr(0, name) + *std::prev(place) : "";
    entry.watch = entry.wakeup = nullptr;
  }

  std::string store_;  // of the current event
  std::deque<SessionEntry> entries_;
  std::map<InStore, std::vector<SessionEntry*>> open_;  // by client
  std::map<InStore, std::multimap<WorldTime, SessionEntry*>> by_key_;
  std::vector<std::pair<InStore, const Event*>> refusals_;
  std::map<std::pair<std::string, std::int64_t>, std::pair<WorldTime, Duration>> sessions_;
};

}  // namespace

std::deque<SessionEntry> session_entries(const EventLog& log) {
  return SessionEntryReader().read(log);
}

}  // namespace lockstep
