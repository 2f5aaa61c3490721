#include "formats/logs/heuristics/name_resolution.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "core/sorting.hpp"
#include "formats/logs/heuristics/name_boundaries.hpp"
#include "formats/text/shell_word.hpp"

namespace lockstep {
namespace {

using Events = std::vector<LockEvent*>;

bool has_digit(std::string_view text) {
  return text.find_first_of("0123456789") != std::string_view::npos;
}

bool is_take(const LockEvent& event) {
  return event.act == LockAct::takes;
}
bool is_release(const LockEvent& event) {
  return event.act == LockAct::lets_go || event.act == LockAct::leaving;
}

std::string owner_in(const LockEvent& event) {
  const bool both = !event.host.empty() && !event.who.empty();
  return event.host + (both ? " " : "") + event.who;
}

std::map<std::string, Events> by_lock(LockLog& log) {
  std::map<std::string, Events> locks;
  for (LockEvent& event : log.events) {
    if (event.act < LockAct::speaks) locks[event.key].push_back(&event);
  }
  return locks;
}

/// "[web-a] Scheduler acquired ...": where all lines name one and the same, and each thread ends
/// what it began, the threads are who locks.
void settle_threads(const Events& events) {
  std::set<std::string_view> named;
  std::map<std::string_view, int> threads;  // holds that have not ended
  for (const LockEvent* event : events) {
    if (event->thread.empty() || event->thread == event->who) return;
    named.insert(event->who);
    threads[event->thread] += is_take(*event) ? 1 : 0;
    threads[event->thread] -= is_release(*event) ? 1 : 0;
  }
  const bool even = std::all_of(threads.begin(), threads.end(),
                                [](const auto& thread) { return thread.second == 0; });
  if (named.size() != 1 || threads.size() < 2 || !even) return;
  for (LockEvent* event : events) event->who = event->thread;
}

/// "Job mail: lock acquired" tells the lock where somebody else is the owner.
void settle_topics(LockLog& log) {
  for (LockEvent& event : log.events) {
    if (event.act >= LockAct::speaks || !event.key.empty() || event.topic.empty()) continue;
    if (event.host.empty() && event.who.empty()) {
      event.who = event.topic;
    } else if (!has_digit(event.topic)) {
      event.key = event.topic;
    }
  }
}

/// What may be the lock, or who takes it: "[stock] lock acquired", "job 17: lock acquired".
std::string_view label_of(const LockEvent& event) {
  if (!event.topic.empty()) return event.topic;
  const bool tag = event.who == event.thread && !has_digit(event.who) && event.who != "main";
  return tag ? std::string_view(event.who) : std::string_view();
}

/// No line names the lock, and hosts that held at once have labels of their own: that may be one
/// lock or several.
void settle_labels(LockLog& log, const Events& unnamed) {
  Events events = unnamed;
  sort_stably_by(events, &LockEvent::time);
  std::map<std::string_view, const LockEvent*> open;  // by host
  const LockEvent* one = nullptr;
  const LockEvent* other = nullptr;
  for (const LockEvent* event : events) {
    if (event->host.empty() || label_of(*event).empty()) return;
    if (is_release(*event)) open.erase(event->host);
    if (!is_take(*event)) continue;
    for (const auto& [host, holder] : open) {
      if (host == event->host || label_of(*holder) == label_of(*event)) continue;
      one = holder;
      other = event;
    }
    open[event->host] = event;
  }
  if (one == nullptr) return;
  log.doubts.push_back(fmt::format(
      "no line names the lock: {0} and {1} may be two locks or one; if they are one, add --word "
      "{2}, else say where the name stands: --line '{{time}} [{{key}}] lock acquired', or "
      "--field NAME=lock",
      label_of(*one), label_of(*other),
      shell_quoted(fmt::format("{}={}", label_of(*other), label_of(*one)))));
  for (LockEvent* event : events) event->key = label_of(*event);
}

/// Some name the lock and others do not: where they held at once, it may have been the same one.
void doubt_unnamed(LockLog& log) {
  Events events;
  for (LockEvent& event : log.events) {
    if (is_take(event) || is_release(event)) events.push_back(&event);
  }
  sort_stably_by(events, &LockEvent::time);
  std::array<std::map<std::string, const LockEvent*>, 2> open;  // by owner: unnamed, and named
  for (const LockEvent* event : events) {
    const std::string owner = owner_in(*event);
    const bool named = !event->key.empty();
    if (is_release(*event)) {
      open[0].erase(owner);
      open[1].erase(owner);
      continue;
    }
    open[named ? 1 : 0][owner] = event;
    for (const auto& [other, hold] : open[named ? 0 : 1]) {
      if (other == owner || open[named ? 1 : 0].contains(other)) continue;
      const std::string& key = named ? event->key : hold->key;
      log.doubts.push_back(fmt::format(
          "{} and {} held at once, and only one of them names its lock, {}: if both are that, add "
          "--word {}",
          owner_in(*event), owner_in(*hold), key,
          shell_quoted("lock acquired=acquired lock " + key)));
      return;
    }
  }
}

std::string_view first_words(std::string_view name, std::size_t count) {
  std::size_t end = 0;
  for (; count > 0 && end < name.size(); --count)
    end = std::min(name.find(' ', end + 1), name.size());
  return name.substr(0, end);
}

/// Of "orders finally" and "orders" the first word is the name; of "job mail" and "job bills", each
/// of which was taken and let go, both are.
void settle_lengths(LockLog& log) {
  struct NamesOfLock {
    std::set<std::string_view> taken{};
    std::set<std::string_view> let_go{};
    std::size_t longest = 1;
  };
  std::map<std::string, NamesOfLock> names;  // by their first word
  for (const LockEvent& event : log.events) {
    if (event.act >= LockAct::speaks || event.key.empty()) continue;
    NamesOfLock& alike = names[std::string(first_words(event.key, 1))];
    if (is_take(event)) alike.taken.insert(event.key);
    if (is_release(event)) alike.let_go.insert(event.key);
    const auto blanks = std::count(event.key.begin(), event.key.end(), ' ');
    alike.longest = std::max(alike.longest, static_cast<std::size_t>(blanks) + 1);
  }
  std::map<std::string, std::size_t> lengths;
  for (const auto& [first, alike] : names) {
    if (alike.longest == 1 || alike.taken.empty() || alike.let_go.empty()) continue;
    const auto unmatched = [&](std::size_t words) {
      std::set<std::string_view> taken;
      std::set<std::string_view> let_go;
      for (const std::string_view name : alike.taken) taken.insert(first_words(name, words));
      for (const std::string_view name : alike.let_go) let_go.insert(first_words(name, words));
      std::vector<std::string_view> left;
      std::set_symmetric_difference(taken.begin(), taken.end(), let_go.begin(), let_go.end(),
                                    std::back_inserter(left));
      return left.size();
    };
    if (unmatched(alike.longest) == 0) continue;
    for (std::size_t words = alike.longest - 1; words > 0; --words) {
      const bool cuts_number =
          std::any_of(alike.taken.begin(), alike.taken.end(), [&](const std::string_view name) {
            const std::string_view cut = name.substr(first_words(name, words).size());
            const bool beside = has_digit(first_words(name, words));  // "order:42 fair=1"
            return has_digit(beside ? cut.substr(0, cut.find('=')) : cut);
          });
      if (cuts_number) break;
      if (unmatched(words) > 0) continue;
      lengths.emplace(first, words);
      break;
    }
  }
  if (lengths.empty()) return;
  for (LockEvent& event : log.events) {
    const auto length = lengths.find(std::string(first_words(event.key, 1)));
    if (length != lengths.end()) event.key = first_words(event.key, length->second);
  }
}

/// Those who read share a lock: each is held against nobody. Whoever writes excludes them, too.
void settle_shared(LockLog& log) {
  std::set<std::string> read;
  std::set<std::string> written;
  for (const LockEvent& event : log.events) {
    if (event.act >= LockAct::speaks) continue;
    (event.shared ? read : written).insert(event.key);
  }
  if (read.empty()) return;
  std::set<std::string> met;  // locks that some read while another wrote
  std::map<std::string, std::array<std::set<std::string>, 2>> holders;
  Events events;
  for (LockEvent& event : log.events) {
    if (is_take(event) || is_release(event)) events.push_back(&event);
  }
  sort_stably_by(events, &LockEvent::time);
  for (const LockEvent* event : events) {
    auto& [readers, writers] = holders[event->key];
    std::set<std::string>& own = event->shared ? readers : writers;
    is_take(*event) ? void(own.insert(owner_in(*event))) : void(own.erase(owner_in(*event)));
    if (!readers.empty() && !writers.empty()) met.insert(event->key);
  }
  for (LockEvent& event : log.events) {
    if (!event.shared) continue;
    event.key += fmt::format(" (shared, {})", owner_in(event));
  }
  log.notes.push_back(fmt::format("{} is shared by those who read: they do not exclude each other",
                                  read.begin()->empty() ? "the lock" : *read.begin()));
  for (const std::string& key : read) {
    if (!written.contains(key) || !met.contains(key)) continue;
    log.doubts.push_back(
        fmt::format("{} is taken by some to read and by others to write, and only those who write "
                    "are compared",
                    key.empty() ? "the lock" : key));
  }
}

/// "app-n1" is the file or the machine of n1.
bool is_of(std::string_view host, std::string_view who) {
  if (who.find_first_not_of("0123456789") == std::string_view::npos) return false;
  if (!host.ends_with(who)) return false;
  return host.size() == who.size() ||
         std::string_view("-_. ").find(host[host.size() - who.size() - 1]) !=
             std::string_view::npos;
}

/// "n1", "api-2" and "b", but not "app": that is on every machine.
bool names_a_node(std::string_view who) {
  return who.size() < 3 || who.find_first_of("0123456789-") != std::string_view::npos;
}

/// Every node may log what all of them do. What a node's own log says counts; where no file is
/// known to be a node's own, two lines about one moment are taken for one.
void settle_hearsay(LockLog& log, const Events& events) {
  constexpr Duration one_moment = std::chrono::seconds(5);
  std::map<std::string, std::set<std::string>> told_by;  // owner -> hosts
  std::map<std::string, std::set<std::string>> tells;    // host -> owners
  for (const LockEvent* event : events) {
    if (event->host.empty()) continue;
    std::set<std::string>& owners = tells[event->host];
    if (event->who.empty() || event->who == event->thread) continue;
    told_by[event->who].insert(event->host);
    owners.insert(event->who);
  }
  if (told_by.empty() || tells.size() < 2) return;
  std::map<std::string, std::string> own;  // owner -> its host
  for (const auto& [who, tellers] : told_by) {
    for (const auto& [host, owners] : tells) {
      if (names_a_node(who) && is_of(host, who)) own.emplace(who, host);
    }
  }
  const auto many = [](const auto& one) { return one.second.size() > 1; };
  const bool all_tell = std::any_of(told_by.begin(), told_by.end(), many) &&
                        std::any_of(tells.begin(), tells.end(), many);
  Events doubtful;
  for (LockEvent* event : events) {
    const auto host = own.find(event->who);
    if (host != own.end() && !is_of(event->host, event->who)) {
      event->act = LockAct::speaks;
      event->who.clear();
    } else if (all_tell && host == own.end() && told_by.contains(event->who) &&
               told_by.at(event->who).size() > 1) {
      doubtful.push_back(event);
    }
  }
  sort_stably_by(doubtful, &LockEvent::time);
  std::map<std::pair<std::string, LockAct>, std::pair<WorldTime, std::string>> last;
  bool merged = false;
  for (LockEvent* event : doubtful) {
    const auto before = last.find({event->who, event->act});
    const bool again = before != last.end() && before->second.second != event->host &&
                       event->time - before->second.first < one_moment;
    if (again) {
      if (!std::exchange(merged, true)) {
        log.doubts.push_back(fmt::format(
            "{0} and {1} both tell of {2}, at about one time: it is taken for one {2}, that all "
            "hosts tell of; if each has its own, say so: --line '{{time}} .* {{who}} acquired lock "
            "{{key}}'",
            before->second.second, event->host, event->who));
      }
      event->act = LockAct::speaks;
      continue;
    }
    last[{event->who, event->act}] = {event->time, event->host};
  }
  if (!merged) return;
  for (LockEvent* event : doubtful) event->host.clear();
}

/// "7 in database erp" is 7 where all locks are of one database.
void settle_databases(LockLog& log) {
  constexpr std::string_view sign = " in database ";
  std::set<std::string_view> databases;
  for (const LockEvent& event : log.events) {
    if (event.act >= LockAct::speaks) continue;
    const std::size_t at = event.key.rfind(sign);
    databases.insert(at == std::string::npos ? std::string_view()
                                             : std::string_view(event.key).substr(at));
  }
  if (databases.size() == 1 && !databases.begin()->empty()) {
    const std::size_t length = databases.begin()->size();
    for (LockEvent& event : log.events) {
      if (event.act < LockAct::speaks) event.key.resize(event.key.size() - length);
    }
    return;
  }
  std::map<std::string_view, std::string_view> known;  // of one database
  for (const LockEvent& event : log.events) {
    if (event.act >= LockAct::speaks || databases.size() < 2) continue;
    const std::string_view key = event.key;
    const auto [one, is_new] = known.try_emplace(key.substr(0, key.rfind(sign)), key);
    if (is_new || one->second == key) continue;
    log.notes.push_back(
        fmt::format("{0} and {1} are two locks, as each database has its own; if they are to be "
                    "one, add --word {2}",
                    one->second, key, shell_quoted(fmt::format("{}={}", key, one->second))));
    return;
  }
}

}  // namespace

void settle_releases(std::vector<LockEvent>& events) {
  std::map<std::string, LockEvent*> open;  // by owner
  for (LockEvent& event : events) {
    if (event.act != LockAct::leaving && event.act != LockAct::keeps) continue;
    LockEvent*& before = open[owner_in(event)];
    const bool failed = event.act == LockAct::keeps;
    const bool same = before != nullptr && (before->key == event.key || event.key.empty());
    if (failed && same) before->act = LockAct::speaks;
    before = failed ? nullptr : &event;
    event.act = failed ? LockAct::hints : LockAct::lets_go;
    if (failed) event.topic = failed_to_let_go;
  }
}

void settle_names(LockLog& log) {
  const auto any = [&](bool (*is_open)(const LockEvent&)) {
    return std::any_of(log.events.begin(), log.events.end(), is_open);
  };
  settle_topics(log);
  settle_databases(log);
  settle_lease_keys(log);
  if (any([](const LockEvent& event) { return event.key.find(' ') != std::string::npos; })) {
    settle_lengths(log);
  }
  const bool named = any([](const LockEvent& event) { return event.who != event.thread; });
  if (named || any([](const LockEvent& event) { return event.key.empty(); })) {
    for (auto& [key, events] : by_lock(log)) {
      settle_threads(events);
      if (key.empty()) settle_labels(log, events);
    }
  }
  if (named) {
    for (auto& [key, events] : by_lock(log)) settle_hearsay(log, events);
  }
  for (LockEvent& event : log.events) {
    if (is_of(event.host, event.who)) event.who.clear();  // "n1" on app-n1
  }
  const bool some_unnamed =
      any([](const LockEvent& event) { return is_take(event) && event.key.empty(); }) &&
      any([](const LockEvent& event) { return is_take(event) && !event.key.empty(); });
  if (some_unnamed) doubt_unnamed(log);
  if (any([](const LockEvent& event) { return event.shared; })) settle_shared(log);
}

}  // namespace lockstep
