#include "formats/logs/lock_event.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>

#include "core/sorting.hpp"
#include "formats/logs/event_names.hpp"
#include "formats/logs/heuristics/name_resolution.hpp"
#include "formats/logs/host_owners.hpp"
#include "formats/text/shell_word.hpp"

namespace lockstep {
namespace {

/// The point at which an owner was last seen.
struct Sighting {
  std::size_t history_size = 0;  // the number of history entries before it
  WorldTime time{};
  Place at{};
  std::string text{};  // a line that may report a release
};

/// The state of one owner for one lock. It becomes one sequential process of the history.
struct HolderState {
  std::int64_t process = 0;
  std::size_t acquisitions = 0;  // in the whole log
  std::size_t releases = 0;
  std::size_t depth = 0;         // reentrancy depth
  bool pending_request = false;  // an acquire call has not completed
  bool known = false;            // an earlier line mentioned this owner and lock
  std::size_t last = 0;          // the history's size after its last entry
  WorldTime since{};             // when the hold began
  std::string host{};
  Sighting* last_seen = nullptr;                              // shared by all locks of the owner
  const std::pair<std::string, std::string>* name = nullptr;  // owner, lock
};

class HistoryBuilder {
 public:
  explicit HistoryBuilder(LockLog log) : log_(std::move(log)) {}

  FileResult<HistoryFile> build() {
    resolve_host_owners(log_.events);
    note_examples();
    // At equal times, unrelated lines sort first, so that they are no evidence of an overlap.
    const auto order = [](const LockEvent& event) {
      return std::pair(event.time, event.act < LockAct::other);
    };
    const auto before = [&](const LockEvent& a, const LockEvent& b) { return order(a) < order(b); };
    sort_stably(log_.events, before);
    resolve_pending_releases(log_.events);
    for (const LockEvent& event : log_.events) {
      if (event.act >= LockAct::other) continue;
      HolderState& holder = holder_of(event);
      if (event.act == LockAct::acquired) ++holder.acquisitions;
      if (event.act == LockAct::released) ++holder.releases;
      if (event.act == LockAct::released) released_locks_.insert(event.key);
    }
    note_similar_names();
    file_.history.reserve(2 * log_.events.size());
    file_.places.reserve(2 * log_.events.size());
    for (const LockEvent& event : log_.events) {
      if (FileResult<void> added = add(event); !added) return misread(added.error());
    }
    for (auto& [name, holder] : holders_) {
      if (holder.depth > 0) close_unlogged(name, holder);
    }
    report_unlogged_releases();
    report_unlogged_acquisitions();
    log_.events = {};
    return finish();
  }

 private:
  using Name = std::pair<std::string, std::string>;  // owner, lock
  /// The UnclosedHold::hint of a release that names no lock.
  static constexpr const char* unnamed_release = "\n";
  struct InferredRelease {
    Op release;
    Place at;  // the owner's last line
  };
  /// A hold whose release no line reports.
  struct UnclosedHold {
    Name name;
    WorldTime from{};
    WorldTime last{};
    std::string hint{};  // a line that may report the release
  };

  /// Notes lock names that differ only in case. "ORDERS" and "orders" may be the same lock.
  void note_similar_names() {
    std::map<std::string, std::string> known;
    for (const auto& [name, holder] : holders_) {
      std::string lower = name.second;
      for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
      const auto [one, is_new] = known.try_emplace(std::move(lower), name.second);
      if (is_new || one->second == name.second) continue;
      log_.notes.push_back(
          fmt::format("{0} and {1} are taken for two locks; if they are one, add --word {2}",
                      one->second, name.second, shell_quoted(name.second + "=" + one->second)));
      return;
    }
  }

  /// Notes how lines were interpreted, so that the user can spot a wrong guess.
  void note_examples() {
    for (const auto& [act, meaning] :
         {std::pair(LockAct::acquired, "takes"), std::pair(LockAct::released, "lets go of")}) {
      const auto found = log_.examples.find(act);
      if (found == log_.examples.end()) continue;
      const LineExample& one = found->second;
      const LockEvent& event = log_.events[one.event];
      log_.notes.push_back(
          fmt::format("{} line{} such as \"{}\": {} {} {}", one.count, one.count == 1 ? "" : "s",
                      one.text, owner_display_name(event), meaning, lock_display_name(event)));
    }
  }

  HolderState& holder_of(const LockEvent& event) {
    lookup_key_.assign(event.host)
        .append(1, '\n')
        .append(event.who)
        .append(1, '\n')
        .append(event.key);
    HolderState*& known = by_name_[lookup_key_];
    if (known != nullptr) return *known;
    const auto process = static_cast<std::int64_t>(holders_.size());
    const auto [at, is_new] = holders_.try_emplace(Name(owner_of(event), event.key), HolderState{});
    if (is_new) {
      at->second.process = process;
      at->second.host = event.host;
      at->second.name = &at->first;
      at->second.last_seen = &last_seen_[at->first.first];
    }
    known = &at->second;
    return *known;
  }

  FileResult<void> add(const LockEvent& event) {
    if (event.act == LockAct::other) {
      last_seen_[owner_of(event)] = {file_.history.size(), event.time, event.at};
      return {};
    }
    if (event.act == LockAct::maybe_released) {
      on_maybe_released(event);
      return {};
    }
    if (event.act == LockAct::restarted) {
      for (auto& [name, holder] : holders_) {
        if (holder.depth > 0 && name.first == owner_of(event)) close_unlogged(name, holder);
      }
      return {};
    }
    HolderState& holder = holder_of(event);
    const bool known = std::exchange(holder.known, true);
    switch (event.act) {
      case LockAct::requested: on_requested(event, holder); return {};
      case LockAct::refused:
        if (std::exchange(holder.pending_request, false))
          append_op(event, holder, OpType::fail, "acquire");
        return {};
      case LockAct::acquired: return on_acquired(event, holder);
      case LockAct::released: on_released(event, holder, known); return {};
      default: return {};
    }
  }

  /// A lease expiry replaces an earlier expiry of the same hold (a renewal), but no other hint.
  void on_maybe_released(const LockEvent& event) {
    Sighting& hint = release_hints_[owner_of(event)];
    const bool same_hold = std::ranges::any_of(holders_, [&](const auto& one) {
      return one.first.first == owner_of(event) && one.second.depth > 0 &&
             hint.history_size >= one.second.last;
    });
    if (same_hold && event.topic == reason_lease_expired && hint.text != reason_lease_expired)
      return;
    hint = {file_.history.size(), event.time, event.at, event.topic};
  }

  void on_requested(const LockEvent& event, HolderState& holder) {
    if (holder.depth > 0) return;  // the holder is renewing
    if (holder.pending_request) append_op(event, holder, OpType::fail, "acquire");
    holder.pending_request = true;
    append_op(event, holder, OpType::invoke, "acquire");
  }

  FileResult<void> on_acquired(const LockEvent& event, HolderState& holder) {
    if (holder.depth > 0) {
      if (owner_of(event).empty()) {
        return misread(event.at, "two lines say that a lock was taken, and neither says by whom",
                       "say where that is: --line '{time} {host} .* locked {key}', or --field");
      }
      if (holder.acquisitions == holder.releases) {  // balanced counts indicate a reentrant lock
        ++holder.depth;
        return {};
      }
      close_unlogged({owner_of(event), event.key}, holder);
    }
    if (!std::exchange(holder.pending_request, false))
      append_op(event, holder, OpType::invoke, "acquire");
    append_op(event, holder, OpType::ok, "acquire");
    holder.depth = 1;
    holder.since = event.time;
    return {};
  }

  /// Finds the hold that a release ends. Another thread on the same host may release the lock, and
  /// the line may omit the owner.
  HolderState& find_releaser(const LockEvent& event, HolderState& named) {
    HolderState* holder = &named;
    if (named.depth > 0) return named;
    const bool names_nobody = !event.host.empty() || event.who.empty();
    for (auto& [name, other] : holders_) {
      if (!names_nobody) break;
      const bool same = name.second == event.key && other.host == event.host && other.depth > 0;
      if (same && (holder == &named || other.last < holder->last)) holder = &other;
    }
    if (holder->depth > 0) return *holder;
    // "lock released" refers to the owner's only lock, whatever its name is in other lines.
    const std::string owner = owner_of(event);
    for (auto& [name, other] : holders_) {
      const bool unnamed = event.key.empty() || name.second.empty();
      if (!unnamed || name.first != owner || other.depth == 0) continue;
      if (holder != &named) return named;  // the owner holds several locks
      holder = &other;
    }
    return *holder;
  }

  void on_released(const LockEvent& event, HolderState& named, bool known) {
    HolderState* holder = &find_releaser(event, named);
    if (event.key.empty() && holder->depth == 0 && on_unnamed_release(event)) return;
    if (holder->depth == 0 && known) return;  // "releasing", and then "released"
    if (holder->depth > 1) {
      --holder->depth;
      return;
    }
    if (holder->depth == 0 && acquired_by_another(event)) {
      log_.ambiguities.push_back(fmt::format(
          "no line says when {} took {}, of which it let go at {}: others took it before that",
          owner_display_name(event), lock_display_name(event), format_time(event.time)));
      return;
    }
    if (holder->depth == 0) {
      // The acquisition precedes the log or is missing from it. The hold lasted until now.
      if (std::exchange(holder->pending_request, false))
        append_op(event, *holder, OpType::fail, "acquire");
      append_op(event, *holder, OpType::invoke, "acquire");
      append_op(event, *holder, OpType::ok, "acquire");
      log_.notes.push_back(fmt::format(
          "no line says when {} took {}: it is taken to have held it just before it let go, {}",
          owner_display_name(event), lock_display_name(event), to_text(event.at)));
    }
    append_op(event, *holder, OpType::invoke, "release");
    append_op(event, *holder, OpType::ok, "release");
    holder->depth = 0;
  }

  /// Handles a release without a lock name, which may end any of the owner's holds. Returns true if
  /// the owner has used named locks.
  bool on_unnamed_release(const LockEvent& event) {
    const std::string owner = owner_of(event);
    bool had = false;
    for (auto& [name, holder] : holders_) {
      if (name.first != owner || name.second.empty() || holder.acquisitions == 0) continue;
      had = had || holder.known;
      if (holder.depth == 0) continue;
      release_hints_[owner] = {file_.history.size(), event.time, event.at, unnamed_release};
      close_unlogged(name, holder);
    }
    return had;
  }

  /// Whether another owner acquired this lock earlier in the log.
  bool acquired_by_another(const LockEvent& event) const {
    return std::ranges::any_of(holders_, [&](const auto& one) {
      return one.first.second == event.key && one.first.first != owner_of(event) &&
             one.second.since != WorldTime{};
    });
  }

  /// Omits the date or the year if the log has none.
  std::string format_time(WorldTime time) const {
    const std::string text = format_timestamp(nanos(time), log_.utc_offset_minutes.value_or(0));
    if (text.starts_with("1970-")) return text.substr(text.find(' ') + 1);
    const bool no_year = text.starts_with("1972-") || text.starts_with("1973-");
    return no_year ? text.substr(text.find('-') + 1) : text;
  }

  void append_op(const LockEvent& event, HolderState& holder, OpType type, std::string f) {
    Op op;
    op.time = event.time;
    op.process = holder.process;
    op.type = type;
    op.f = std::move(f);
    op.key = holder.name->second;  // the line itself may name neither lock nor owner
    op.owner = holder.name->first;
    if (op.type == OpType::ok && op.f == "acquire") op.token = event.token;
    file_.history.push_back(std::move(op));
    file_.places.push_back(event.at);
    holder.last = file_.history.size();
    if (type == OpType::ok) {
      *holder.last_seen = {file_.history.size(), event.time, event.at};
    }
  }

  /// Ends a hold that has no release line at the owner's last line on any subject.
  void close_unlogged(const Name& name, HolderState& holder) {
    holder.depth = 0;
    Sighting last = last_seen_[name.first];
    const Sighting acquired{holder.last, file_.history[holder.last - 1].time,
                            file_.places[holder.last - 1]};
    if (last.history_size < holder.last) last = acquired;
    const auto hint = release_hints_.find(name.first);
    std::string release_hint;
    if (hint != release_hints_.end() && hint->second.history_size >= holder.last) {
      last = hint->second;
      release_hint = last.text;
    } else if (!released_locks_.contains(name.second) && !released_locks_.contains("")) {
      last = acquired;  // the program logs no releases, or uses unknown words
    }
    InferredRelease inferred{file_.history[holder.last - 1], last.at};
    inferred.release.f = "release";
    inferred.release.token = 0;
    inferred.release.error = unlogged_release;
    inferred.release.time = last.time;
    inferred_releases_.emplace(last.history_size, std::move(inferred));
    unclosed_.push_back({name, holder.since, last.time, std::move(release_hint)});
    if (inferred_releases_.size() > 1) return;
    log_.notes.push_back(
        fmt::format("no line says when {} let go: it is taken to have held until its last line, {}",
                    name.first.empty() ? "who had the lock" : name.first, to_text(last.at)));
  }

  /// The acquisitions of one lock. `next` has the index of the next one by a different owner.
  struct Acquisitions {
    std::vector<const LockEvent*> lines{};
    std::vector<std::size_t> next{};

    const LockEvent* next_by_another_owner(const UnclosedHold& hold) const {
      const auto later = std::upper_bound(
          lines.begin(), lines.end(), hold.from,
          [](WorldTime from, const LockEvent* event) { return from < event->time; });
      std::size_t i = static_cast<std::size_t>(later - lines.begin());
      if (i < lines.size() && owner_of(*lines[i]) == hold.name.first) i = next[i];
      return i < lines.size() ? lines[i] : nullptr;
    }
  };

  std::map<std::string, Acquisitions> acquisitions_by_lock() const {
    std::map<std::string, Acquisitions> all;
    for (const LockEvent& event : log_.events) {
      if (event.act == LockAct::acquired) all[event.key].lines.push_back(&event);
    }
    for (auto& [key, acquisitions] : all) {
      acquisitions.next.resize(acquisitions.lines.size(), acquisitions.lines.size());
      for (std::size_t i = acquisitions.lines.size() - 1; i > 0; --i) {
        const bool same = owner_of(*acquisitions.lines[i - 1]) == owner_of(*acquisitions.lines[i]);
        acquisitions.next[i - 1] = same ? acquisitions.next[i] : i;
      }
    }
    return all;
  }

  /// An owner that logged no release may still have held the lock when the next owner acquired it.
  void report_unlogged_releases() {
    constexpr std::size_t max_ambiguities = 5;
    if (unclosed_.empty()) return;
    const std::map<std::string, Acquisitions> acquisitions = acquisitions_by_lock();
    for (const UnclosedHold& hold : unclosed_) {
      const auto found = acquisitions.find(hold.name.second);
      const LockEvent* next =
          found == acquisitions.end() ? nullptr : found->second.next_by_another_owner(hold);
      if (next == nullptr || log_.ambiguities.size() >= max_ambiguities) continue;
      const std::string who = hold.name.first.empty() ? "who had it" : hold.name.first;
      if (hold.hint == unnamed_release) {
        log_.ambiguities.push_back(fmt::format(
            "at {0} {1} let go of a lock that the line does not name: it may be {2}, which {3} "
            "took at {4}; if it is, add --word {5}",
            format_time(hold.last), who, lock_display_name(*next), owner_display_name(*next),
            format_time(next->time),
            shell_quoted("lock released=released lock " + lock_display_name(*next))));
        continue;
      }
      if (hold.hint.starts_with(reason_prefix)) {
        log_.ambiguities.push_back(
            fmt::format("no line says when {} let go of {}: at {} {}, and {} took it at {}", who,
                        lock_display_name(*next), format_time(hold.last), hold.hint.substr(1),
                        owner_display_name(*next), format_time(next->time)));
        continue;
      }
      if (!hold.hint.empty()) {
        log_.ambiguities.push_back(
            fmt::format("at {} {} wrote \"{:.80}\", which may say that it let go of {}, and {} "
                        "took it at {}: if a word of that line says it, add --word 'WORD=released'",
                        format_time(hold.last), who, hold.hint, lock_display_name(*next),
                        owner_display_name(*next), format_time(next->time)));
        continue;
      }
      if (!released_locks_.contains(hold.name.second) && !released_locks_.contains("")) {
        log_.ambiguities.push_back(fmt::format(
            "no line says that anybody let go of {0}: {1} took it at {2}, and {3} at {4}; if a "
            "word of the lines says it, add --word 'WORD=released'",
            lock_display_name(*next), who, format_time(hold.from), owner_display_name(*next),
            format_time(next->time)));
        continue;
      }
      log_.ambiguities.push_back(fmt::format(
          "{} never said that it let go of {}; its last line is at {}, and {} took it at {}", who,
          lock_display_name(*next), format_time(hold.last), owner_display_name(*next),
          format_time(next->time)));
    }
  }

  /// If a lock has releases but no acquisitions, the log may use unknown words for acquiring.
  void report_unlogged_acquisitions() {
    // By lock: the number of owners with acquisitions, and the number without.
    std::map<std::string, std::pair<std::size_t, std::size_t>> owners;
    for (const auto& [name, holder] : holders_) {
      auto& [acquirers, others] = owners[name.second];
      ++(holder.acquisitions > 0 ? acquirers : others);
    }
    for (const auto& [key, count] : owners) {
      const bool means_a_named_lock = key.empty() && owners.size() > 1;  // as in "lock released"
      if (count.first > 0 || count.second < 2 || means_a_named_lock) continue;
      log_.ambiguities.push_back(fmt::format(
          "no line says that anybody took {}, only that it was let go or refused: if a word of the "
          "lines says it, add --word 'WORD=acquired'",
          key.empty() ? "the lock" : key));
      return;
    }
  }

  HistoryFile finish() {
    HistoryFile result;
    result.notes = std::move(log_.notes);
    result.ambiguities = std::move(log_.ambiguities);
    result.unsettled = std::move(log_.unsettled);
    result.utc_offset_minutes = log_.utc_offset_minutes;
    for (const auto& [name, holder] : holders_) {
      if (!holder.host.empty()) result.clocks.emplace(holder.process, holder.host);
    }
    if (inferred_releases_.empty()) {
      result.history = std::move(file_.history);
      result.places = std::move(file_.places);
      return result;
    }
    auto next = inferred_releases_.begin();
    for (std::size_t i = 0; i <= file_.history.size(); ++i) {
      for (; next != inferred_releases_.end() && next->first == i; ++next) {
        for (const OpType type : {OpType::invoke, OpType::info}) {
          Op op = next->second.release;
          op.type = type;
          result.history.push_back(std::move(op));
          result.places.push_back(next->second.at);
        }
      }
      if (i == file_.history.size()) break;
      result.history.push_back(std::move(file_.history[i]));
      result.places.push_back(file_.places[i]);
    }
    return result;
  }

  LockLog log_;
  HistoryFile file_;
  std::map<Name, HolderState> holders_;
  std::unordered_map<std::string, HolderState*> by_name_;          // by host, worker and lock
  std::string lookup_key_;                                         // reused to avoid allocations
  std::map<std::string, Sighting> last_seen_;                      // by owner
  std::map<std::string, Sighting> release_hints_;                  // the latest, by owner
  std::set<std::string> released_locks_;                           // locks with a logged release
  std::multimap<std::size_t, InferredRelease> inferred_releases_;  // by history position
  std::vector<UnclosedHold> unclosed_;
};

}  // namespace

FileResult<HistoryFile> lock_history(LockLog log) {
  return HistoryBuilder(std::move(log)).build();
}

}  // namespace lockstep
