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

/// The last that is known of an owner.
struct Sign {
  std::size_t behind = 0;  // so many events of the history
  WorldTime time{};
  Place at{};
  std::string text{};  // of a line that may say that it let go
};

/// One owner and one lock: a process of the history, which does one thing at a time.
struct Holder {
  std::int64_t process = 0;
  std::size_t takes = 0;  // lines that say so
  std::size_t lets_go = 0;
  std::size_t depth = 0;  // of holds within holds
  bool asked = false;     // a call is open
  bool known = false;     // a line told of it before
  std::size_t last = 0;   // behind its last event in the history
  WorldTime since{};      // of the hold
  std::string host{};
  Sign* sign = nullptr;                                       // of the owner
  const std::pair<std::string, std::string>* name = nullptr;  // owner, lock
};

class Builder {
 public:
  explicit Builder(LockLog log) : log_(std::move(log)) {}

  FileResult<HistoryFile> build() {
    settle_host_owners(log_.events);
    tell_examples();
    const auto order = [](const LockEvent& event) {  // who speaks while another takes is no witness
      return std::pair(event.time, event.act < LockAct::speaks);
    };
    const auto before = [&](const LockEvent& a, const LockEvent& b) { return order(a) < order(b); };
    sort_stably(log_.events, before);
    settle_releases(log_.events);
    for (const LockEvent& event : log_.events) {
      if (event.act >= LockAct::speaks) continue;
      Holder& holder = holder_of(event);
      if (event.act == LockAct::takes) ++holder.takes;
      if (event.act == LockAct::lets_go) ++holder.lets_go;
      if (event.act == LockAct::lets_go) let_go_.insert(event.key);
    }
    tell_near_names();
    file_.history.reserve(2 * log_.events.size());
    file_.places.reserve(2 * log_.events.size());
    for (const LockEvent& event : log_.events) {
      if (FileResult<void> added = add(event); !added) return misread(added.error());
    }
    for (auto& [name, holder] : holders_) {
      if (holder.depth > 0) ends_unseen(name, holder);
    }
    doubt_unseen_ends();
    doubt_unseen_takes();
    log_.events = {};
    return whole();
  }

 private:
  using Name = std::pair<std::string, std::string>;  // owner, lock
  static constexpr const char* nameless = "\n";      // Unended::hint: a release of some lock
  struct Ending {
    Op release;
    Place at;  // of the owner's last line
  };
  /// A hold whose end no line tells.
  struct Unended {
    Name name;
    WorldTime from{};
    WorldTime last{};
    std::string hint{};  // the line that may tell its end
  };

  /// "ORDERS" beside "orders" may be another lock, or the same.
  void tell_near_names() {
    std::map<std::string, std::string> known;
    for (const auto& [name, holder] : holders_) {
      std::string small = name.second;
      for (char& c : small) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
      const auto [one, is_new] = known.try_emplace(std::move(small), name.second);
      if (is_new || one->second == name.second) continue;
      log_.notes.push_back(
          fmt::format("{0} and {1} are taken for two locks; if they are one, add --word {2}",
                      one->second, name.second, shell_quoted(name.second + "=" + one->second)));
      return;
    }
  }

  /// What was taken for what, so that a wrong guess is seen.
  void tell_examples() {
    for (const auto& [act, meaning] :
         {std::pair(LockAct::takes, "takes"), std::pair(LockAct::lets_go, "lets go of")}) {
      const auto found = log_.examples.find(act);
      if (found == log_.examples.end()) continue;
      const LineExample& one = found->second;
      const LockEvent& event = log_.events[one.event];
      log_.notes.push_back(fmt::format("{} line{} such as \"{}\": {} {} {}", one.count,
                                       one.count == 1 ? "" : "s", one.text, owner_told(event),
                                       meaning, lock_told(event)));
    }
  }

  Holder& holder_of(const LockEvent& event) {
    name_.assign(event.host).append(1, '\n').append(event.who).append(1, '\n').append(event.key);
    Holder*& known = by_name_[name_];
    if (known != nullptr) return *known;
    const auto process = static_cast<std::int64_t>(holders_.size());
    const auto [at, is_new] = holders_.try_emplace(Name(owner_of(event), event.key), Holder{});
    if (is_new) at->second.process = process;
    if (is_new) at->second.host = event.host;
    if (is_new) at->second.name = &at->first;
    if (is_new) at->second.sign = &signs_[at->first.first];
    known = &at->second;
    return *known;
  }

  FileResult<void> add(const LockEvent& event) {
    if (event.act == LockAct::speaks) {
      signs_[owner_of(event)] = {file_.history.size(), event.time, event.at};
      return {};
    }
    if (event.act == LockAct::hints) {
      hear_hint(event);
      return {};
    }
    if (event.act == LockAct::starts) {
      for (auto& [name, holder] : holders_) {
        if (holder.depth > 0 && name.first == owner_of(event)) ends_unseen(name, holder);
      }
      return {};
    }
    Holder& holder = holder_of(event);
    const bool known = std::exchange(holder.known, true);
    switch (event.act) {
      case LockAct::asks: asks(event, holder); return {};
      case LockAct::refused:
        if (std::exchange(holder.asked, false)) put(event, holder, OpType::fail, "acquire");
        return {};
      case LockAct::takes: return takes(event, holder);
      case LockAct::lets_go: lets_go(event, holder, known); return {};
      default: return {};
    }
  }

  /// A lease that ends later does not undo what was said before; a renewed one does.
  void hear_hint(const LockEvent& event) {
    Sign& hint = hints_[owner_of(event)];
    const bool same_hold = std::any_of(holders_.begin(), holders_.end(), [&](const auto& one) {
      return one.first.first == owner_of(event) && one.second.depth > 0 &&
             hint.behind >= one.second.last;
    });
    if (same_hold && event.topic == lease_ended && hint.text != lease_ended) return;
    hint = {file_.history.size(), event.time, event.at, event.topic};
  }

  void asks(const LockEvent& event, Holder& holder) {
    if (holder.depth > 0) return;  // a holder that renews
    if (holder.asked) put(event, holder, OpType::fail, "acquire");
    holder.asked = true;
    put(event, holder, OpType::invoke, "acquire");
  }

  FileResult<void> takes(const LockEvent& event, Holder& holder) {
    if (holder.depth > 0) {
      if (owner_of(event).empty()) {
        return misread(event.at, "two lines say that a lock was taken, and neither says by whom",
                       "say where that is: --line '{time} {host} .* locked {key}', or --field");
      }
      if (holder.takes == holder.lets_go) {  // a hold within a hold
        ++holder.depth;
        return {};
      }
      ends_unseen({owner_of(event), event.key}, holder);
    }
    if (!std::exchange(holder.asked, false)) put(event, holder, OpType::invoke, "acquire");
    put(event, holder, OpType::ok, "acquire");
    holder.depth = 1;
    holder.since = event.time;
    return {};
  }

  /// Another thread of the same machine may let go, and a line may not say who did.
  Holder& who_lets_go(const LockEvent& event, Holder& named) {
    Holder* holder = &named;
    if (named.depth > 0) return named;
    const bool names_nobody = !event.host.empty() || event.who.empty();
    for (auto& [name, other] : holders_) {
      if (!names_nobody) break;
      const bool same = name.second == event.key && other.host == event.host && other.depth > 0;
      if (same && (holder == &named || other.last < holder->last)) holder = &other;
    }
    if (holder->depth > 0) return *holder;
    // "lock released" is of the one lock that it has, however that is called elsewhere.
    const std::string owner = owner_of(event);
    for (auto& [name, other] : holders_) {
      const bool unnamed = event.key.empty() || name.second.empty();
      if (!unnamed || name.first != owner || other.depth == 0) continue;
      if (holder != &named) return named;  // of which one is not told
      holder = &other;
    }
    return *holder;
  }

  void lets_go(const LockEvent& event, Holder& named, bool known) {
    Holder* holder = &who_lets_go(event, named);
    if (event.key.empty() && holder->depth == 0 && may_let_go_of_any(event)) return;
    if (holder->depth == 0 && known) return;  // "releasing", and then "released"
    if (holder->depth > 1) {
      --holder->depth;
      return;
    }
    if (holder->depth == 0 && taken_by_another(event)) {
      log_.doubts.push_back(fmt::format(
          "no line says when {} took {}, of which it let go at {}: others took it before that",
          owner_told(event), lock_told(event), told(event.time)));
      return;
    }
    if (holder->depth == 0) {
      // It held until now, whenever that began: the log begins later, or lacks the line.
      if (std::exchange(holder->asked, false)) put(event, *holder, OpType::fail, "acquire");
      put(event, *holder, OpType::invoke, "acquire");
      put(event, *holder, OpType::ok, "acquire");
      log_.notes.push_back(fmt::format(
          "no line says when {} took {}: it is taken to have held it just before it let go, {}",
          owner_told(event), lock_told(event), to_text(event.at)));
    }
    put(event, *holder, OpType::invoke, "release");
    put(event, *holder, OpType::ok, "release");
    holder->depth = 0;
  }

  /// Of several locks that it has, each may be the one that this line does not name. True where it
  /// had locks with names.
  bool may_let_go_of_any(const LockEvent& event) {
    const std::string owner = owner_of(event);
    bool had = false;
    for (auto& [name, holder] : holders_) {
      if (name.first != owner || name.second.empty() || holder.takes == 0) continue;
      had = had || holder.known;
      if (holder.depth == 0) continue;
      hints_[owner] = {file_.history.size(), event.time, event.at, nameless};
      ends_unseen(name, holder);
    }
    return had;
  }

  /// Did others have this lock before, in this log?
  bool taken_by_another(const LockEvent& event) const {
    return std::any_of(holders_.begin(), holders_.end(), [&](const auto& one) {
      return one.first.second == event.key && one.first.first != owner_of(event) &&
             one.second.since != WorldTime{};
    });
  }

  /// Without the day where the log names none.
  std::string told(WorldTime time) const {
    const std::string text = clock_text(nanos(time), log_.east.value_or(0));
    if (text.starts_with("1970-")) return text.substr(text.find(' ') + 1);
    const bool no_year = text.starts_with("1972-") || text.starts_with("1973-");
    return no_year ? text.substr(text.find('-') + 1) : text;
  }

  void put(const LockEvent& event, Holder& holder, OpType type, std::string f) {
    Op op;
    op.time = event.time;
    op.process = holder.process;
    op.type = type;
    op.f = std::move(f);
    op.key = holder.name->second;  // the line may name neither
    op.owner = holder.name->first;
    if (op.type == OpType::ok && op.f == "acquire") op.token = event.token;
    file_.history.push_back(std::move(op));
    file_.places.push_back(event.at);
    holder.last = file_.history.size();
    if (type == OpType::ok) {
      *holder.sign = {file_.history.size(), event.time, event.at};
    }
  }

  /// Its last line, whatever that is about, is the last that is known of the owner.
  void ends_unseen(const Name& name, Holder& holder) {
    holder.depth = 0;
    Sign last = signs_[name.first];
    const Sign taken{holder.last, file_.history[holder.last - 1].time,
                     file_.places[holder.last - 1]};
    if (last.behind < holder.last) last = taken;
    const auto hint = hints_.find(name.first);
    std::string told_end;
    if (hint != hints_.end() && hint->second.behind >= holder.last) {
      last = hint->second;
      told_end = last.text;
    } else if (!let_go_.contains(name.second) && !let_go_.contains("")) {
      last = taken;  // its program does not say when it lets go, or in words that are not known
    }
    Ending ending{file_.history[holder.last - 1], last.at};
    ending.release.f = "release";
    ending.release.token = 0;
    ending.release.error = unseen_release;
    ending.release.time = last.time;
    unseen_.emplace(last.behind, std::move(ending));
    unended_.push_back({name, holder.since, last.time, std::move(told_end)});
    if (unseen_.size() > 1) return;
    log_.notes.push_back(
        fmt::format("no line says when {} let go: it is taken to have held until its last line, {}",
                    name.first.empty() ? "who had the lock" : name.first, to_text(last.at)));
  }

  /// The lines that say that a lock was taken, and for each the next one of another owner.
  struct Takes {
    std::vector<const LockEvent*> lines{};
    std::vector<std::size_t> next{};

    const LockEvent* by_another(const Unended& hold) const {
      const auto later = std::upper_bound(
          lines.begin(), lines.end(), hold.from,
          [](WorldTime from, const LockEvent* event) { return from < event->time; });
      std::size_t i = static_cast<std::size_t>(later - lines.begin());
      if (i < lines.size() && owner_of(*lines[i]) == hold.name.first) i = next[i];
      return i < lines.size() ? lines[i] : nullptr;
    }
  };

  std::map<std::string, Takes> takes_by_lock() const {
    std::map<std::string, Takes> all;
    for (const LockEvent& event : log_.events) {
      if (event.act == LockAct::takes) all[event.key].lines.push_back(&event);
    }
    for (auto& [key, takes] : all) {
      takes.next.resize(takes.lines.size(), takes.lines.size());
      for (std::size_t i = takes.lines.size() - 1; i > 0; --i) {
        const bool same = owner_of(*takes.lines[i - 1]) == owner_of(*takes.lines[i]);
        takes.next[i - 1] = same ? takes.next[i] : i;
      }
    }
    return all;
  }

  /// Who never said that it let go may have held when the next one came.
  void doubt_unseen_ends() {
    constexpr std::size_t most_doubts = 5;
    if (unended_.empty()) return;
    const std::map<std::string, Takes> takes = takes_by_lock();
    for (const Unended& hold : unended_) {
      const auto of_lock = takes.find(hold.name.second);
      const LockEvent* next = of_lock == takes.end() ? nullptr : of_lock->second.by_another(hold);
      if (next == nullptr || log_.doubts.size() >= most_doubts) continue;
      const std::string who = hold.name.first.empty() ? "who had it" : hold.name.first;
      if (hold.hint == nameless) {
        log_.doubts.push_back(fmt::format(
            "at {0} {1} let go of a lock that the line does not name: it may be {2}, which {3} "
            "took at {4}; if it is, add --word {5}",
            told(hold.last), who, lock_told(*next), owner_told(*next), told(next->time),
            shell_quoted("lock released=released lock " + lock_told(*next))));
        continue;
      }
      if (hold.hint.starts_with(end_unknown)) {
        log_.doubts.push_back(
            fmt::format("no line says when {} let go of {}: at {} {}, and {} took it at {}", who,
                        lock_told(*next), told(hold.last), hold.hint.substr(1), owner_told(*next),
                        told(next->time)));
        continue;
      }
      if (!hold.hint.empty()) {
        log_.doubts.push_back(
            fmt::format("at {} {} wrote \"{:.80}\", which may say that it let go of {}, and {} "
                        "took it at {}: if a word of that line says it, add --word 'WORD=released'",
                        told(hold.last), who, hold.hint, lock_told(*next), owner_told(*next),
                        told(next->time)));
        continue;
      }
      if (!let_go_.contains(hold.name.second) && !let_go_.contains("")) {
        log_.doubts.push_back(fmt::format(
            "no line says that anybody let go of {0}: {1} took it at {2}, and {3} at {4}; if a "
            "word of the lines says it, add --word 'WORD=released'",
            lock_told(*next), who, told(hold.from), owner_told(*next), told(next->time)));
        continue;
      }
      log_.doubts.push_back(fmt::format(
          "{} never said that it let go of {}; its last line is at {}, and {} took it at {}", who,
          lock_told(*next), told(hold.last), owner_told(*next), told(next->time)));
    }
  }

  /// Where lines tell only that a lock was let go, others may tell in other words that it was
  /// taken.
  void doubt_unseen_takes() {
    std::map<std::string, std::pair<std::size_t, std::size_t>>
        owners;  // by lock: takers, and others
    for (const auto& [name, holder] : holders_) {
      auto& [takers, others] = owners[name.second];
      ++(holder.takes > 0 ? takers : others);
    }
    for (const auto& [key, count] : owners) {
      const bool of_named = key.empty() && owners.size() > 1;  // "lock released" is of one of them
      if (count.first > 0 || count.second < 2 || of_named) continue;
      log_.doubts.push_back(fmt::format(
          "no line says that anybody took {}, only that it was let go or refused: if a word of the "
          "lines says it, add --word 'WORD=acquired'",
          key.empty() ? "the lock" : key));
      return;
    }
  }

  HistoryFile whole() {
    HistoryFile whole;
    whole.notes = std::move(log_.notes);
    whole.doubts = std::move(log_.doubts);
    whole.unsettled = std::move(log_.unsettled);
    whole.east = log_.east;
    for (const auto& [name, holder] : holders_) {
      if (!holder.host.empty()) whole.clocks.emplace(holder.process, holder.host);
    }
    if (unseen_.empty()) {
      whole.history = std::move(file_.history);
      whole.places = std::move(file_.places);
      return whole;
    }
    auto next = unseen_.begin();
    for (std::size_t i = 0; i <= file_.history.size(); ++i) {
      for (; next != unseen_.end() && next->first == i; ++next) {
        for (const OpType type : {OpType::invoke, OpType::info}) {
          Op op = next->second.release;
          op.type = type;
          whole.history.push_back(std::move(op));
          whole.places.push_back(next->second.at);
        }
      }
      if (i == file_.history.size()) break;
      whole.history.push_back(std::move(file_.history[i]));
      whole.places.push_back(file_.places[i]);
    }
    return whole;
  }

  LockLog log_;
  HistoryFile file_;
  std::map<Name, Holder> holders_;
  std::unordered_map<std::string, Holder*> by_name_;  // host, worker and lock
  std::string name_;                                  // that is looked for
  std::map<std::string, Sign> signs_;                 // of each owner
  std::map<std::string, Sign> hints_;                 // of each owner, the last
  std::set<std::string> let_go_;                      // locks of which a line says so
  std::multimap<std::size_t, Ending> unseen_;         // before which event
  std::vector<Unended> unended_;
};

}  // namespace

FileResult<HistoryFile> lock_history(LockLog log) {
  return Builder(std::move(log)).build();
}

}  // namespace lockstep
