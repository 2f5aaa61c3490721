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
#include "formats/logs/event_names.hpp"
#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/heuristics/name_boundaries.hpp"
#include "formats/text/shell_word.hpp"

namespace lockstep {
namespace {

using Events = std::vector<LockEvent*>;

bool is_acquisition(const LockEvent& event) {
  return event.act == LockAct::acquired;
}
bool is_release(const LockEvent& event) {
  return event.act == LockAct::released || event.act == LockAct::releasing;
}

std::map<std::string, Events> by_lock(LockLog& log) {
  std::map<std::string, Events> locks;
  for (LockEvent& event : log.events) {
    if (event.act < LockAct::other) locks[event.key].push_back(&event);
  }
  return locks;
}

/// Handles "[web-a] Scheduler acquired ...". If all lines name the same owner and each thread
/// releases what it acquires, the threads are the owners.
void resolve_thread_owners(const Events& events) {
  std::set<std::string_view> named;
  std::map<std::string_view, int> threads;  // open holds by thread
  for (const LockEvent* event : events) {
    if (event->thread.empty() || event->thread == event->who) return;
    named.insert(event->who);
    threads[event->thread] += is_acquisition(*event) ? 1 : 0;
    threads[event->thread] -= is_release(*event) ? 1 : 0;
  }
  const bool balanced =
      std::ranges::all_of(threads, [](const auto& thread) { return thread.second == 0; });
  if (named.size() != 1 || threads.size() < 2 || !balanced) return;
  for (LockEvent* event : events) event->who = event->thread;
}

/// In "Job mail: lock acquired", the topic is the lock if the owner is known, or else the owner.
void resolve_topics(LockLog& log) {
  for (LockEvent& event : log.events) {
    if (event.act >= LockAct::other || !event.key.empty() || event.topic.empty()) continue;
    if (event.host.empty() && event.who.empty()) {
      event.who = event.topic;
    } else if (!has_digit(event.topic)) {
      event.key = event.topic;
    }
  }
}

/// Returns a label that may name either the lock or its owner: "[stock] lock acquired", "job 17:
/// lock acquired".
std::string_view label_of(const LockEvent& event) {
  if (!event.topic.empty()) return event.topic;
  const bool tag = event.who == event.thread && !has_digit(event.who) && event.who != "main";
  return tag ? std::string_view(event.who) : std::string_view();
}

/// Adds an ambiguity if no line names the lock and overlapping holds on different hosts have
/// different labels. They may be one lock or several.
void resolve_labels(LockLog& log, const Events& unnamed) {
  Events events = unnamed;
  sort_stably_by(events, &LockEvent::time);
  std::map<std::string_view, const LockEvent*> open;  // by host
  const LockEvent* one = nullptr;
  const LockEvent* other = nullptr;
  for (const LockEvent* event : events) {
    if (event->host.empty() || label_of(*event).empty()) return;
    if (is_release(*event)) open.erase(event->host);
    if (!is_acquisition(*event)) continue;
    for (const auto& [host, holder] : open) {
      if (host == event->host || label_of(*holder) == label_of(*event)) continue;
      one = holder;
      other = event;
    }
    open[event->host] = event;
  }
  if (one == nullptr) return;
  log.ambiguities.push_back(fmt::format(
      "no line names the lock: {0} and {1} may be two locks or one; if they are one, add --word "
      "{2}, else say where the name stands: --line '{{time}} [{{key}}] lock acquired', or "
      "--field NAME=lock",
      label_of(*one), label_of(*other),
      shell_quoted(fmt::format("{}={}", label_of(*other), label_of(*one)))));
  for (LockEvent* event : events) event->key = label_of(*event);
}

/// Adds an ambiguity if holds of a named and an unnamed lock overlap. They may be the same lock.
void report_unnamed_locks(LockLog& log) {
  Events events;
  for (LockEvent& event : log.events) {
    if (is_acquisition(event) || is_release(event)) events.push_back(&event);
  }
  sort_stably_by(events, &LockEvent::time);
  std::array<std::map<std::string, const LockEvent*>, 2> open;  // unnamed and named, each by owner
  for (const LockEvent* event : events) {
    const std::string owner = owner_of(*event);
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
      log.ambiguities.push_back(fmt::format(
          "{} and {} held at once, and only one of them names its lock, {}: if both are that, add "
          "--word {}",
          owner_of(*event), owner_of(*hold), key,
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

/// Shortens names until acquisitions and releases match. "orders finally" and "orders" become
/// "orders". "job mail" and "job bills" stay if each was both acquired and released.
void resolve_name_lengths(LockLog& log) {
  struct NamesOfLock {
    std::set<std::string_view> acquired{};
    std::set<std::string_view> released{};
    std::size_t longest = 1;
  };
  std::map<std::string, NamesOfLock> names;  // by their first word
  for (const LockEvent& event : log.events) {
    if (event.act >= LockAct::other || event.key.empty()) continue;
    NamesOfLock& group = names[std::string(first_words(event.key, 1))];
    if (is_acquisition(event)) group.acquired.insert(event.key);
    if (is_release(event)) group.released.insert(event.key);
    const auto blanks = std::ranges::count(event.key, ' ');
    group.longest = std::max(group.longest, static_cast<std::size_t>(blanks) + 1);
  }
  std::map<std::string, std::size_t> lengths;
  for (const auto& [first, group] : names) {
    if (group.longest == 1 || group.acquired.empty() || group.released.empty()) continue;
    const auto unmatched = [&](std::size_t words) {
      std::set<std::string_view> acquired;
      std::set<std::string_view> released;
      for (const std::string_view name : group.acquired) acquired.insert(first_words(name, words));
      for (const std::string_view name : group.released) released.insert(first_words(name, words));
      std::vector<std::string_view> left;
      std::set_symmetric_difference(acquired.begin(), acquired.end(), released.begin(),
                                    released.end(), std::back_inserter(left));
      return left.size();
    };
    if (unmatched(group.longest) == 0) continue;
    for (std::size_t words = group.longest - 1; words > 0; --words) {
      const bool cuts_number =
          std::ranges::any_of(group.acquired, [&](const std::string_view name) {
            const std::string_view cut = name.substr(first_words(name, words).size());
            const bool already_numbered = has_digit(first_words(name, words));  // "order:42 fair=1"
            return has_digit(already_numbered ? cut.substr(0, cut.find('=')) : cut);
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

/// Gives each reader of a shared lock its own key, so that readers never conflict. A reader that
/// overlaps a writer is reported as an ambiguity.
void resolve_shared_locks(LockLog& log) {
  std::set<std::string> read;
  std::set<std::string> written;
  for (const LockEvent& event : log.events) {
    if (event.act >= LockAct::other) continue;
    (event.shared ? read : written).insert(event.key);
  }
  if (read.empty()) return;
  std::set<std::string> overlapping;  // locks on which a reader overlapped a writer
  std::map<std::string, std::array<std::set<std::string>, 2>> holders;
  Events events;
  for (LockEvent& event : log.events) {
    if (is_acquisition(event) || is_release(event)) events.push_back(&event);
  }
  sort_stably_by(events, &LockEvent::time);
  for (const LockEvent* event : events) {
    auto& [readers, writers] = holders[event->key];
    std::set<std::string>& group = event->shared ? readers : writers;
    is_acquisition(*event) ? void(group.insert(owner_of(*event)))
                           : void(group.erase(owner_of(*event)));
    if (!readers.empty() && !writers.empty()) overlapping.insert(event->key);
  }
  for (LockEvent& event : log.events) {
    if (!event.shared) continue;
    event.key += fmt::format(" (shared, {})", owner_of(event));
  }
  log.notes.push_back(fmt::format("{} is shared by those who read: they do not exclude each other",
                                  read.begin()->empty() ? "the lock" : *read.begin()));
  for (const std::string& key : read) {
    if (!written.contains(key) || !overlapping.contains(key)) continue;
    log.ambiguities.push_back(
        fmt::format("{} is taken by some to read and by others to write, and only those who write "
                    "are compared",
                    key.empty() ? "the lock" : key));
  }
}

/// For example, "app-n1" is the file or the host of "n1".
bool is_host_of(std::string_view host, std::string_view who) {
  if (who.find_first_not_of("0123456789") == std::string_view::npos) return false;
  if (!host.ends_with(who)) return false;
  return host.size() == who.size() ||
         std::string_view("-_. ").find(host[host.size() - who.size() - 1]) !=
             std::string_view::npos;
}

/// Matches "n1", "api-2" and "b", but not "app", which could run on every host.
bool is_node_name(std::string_view who) {
  return who.size() < 3 || who.find_first_of("0123456789-") != std::string_view::npos;
}

/// Every node may log what all nodes do. A node's own log takes precedence. If no file is known to
/// be the node's own, two matching lines at about the same time count as one event.
void drop_third_party_events(LockLog& log, const Events& events) {
  constexpr Duration duplicate_window = std::chrono::seconds(5);
  std::map<std::string, std::set<std::string>> reported_by;  // owner -> hosts
  std::map<std::string, std::set<std::string>> reports;      // host -> owners
  for (const LockEvent* event : events) {
    if (event->host.empty()) continue;
    std::set<std::string>& owners = reports[event->host];
    if (event->who.empty() || event->who == event->thread) continue;
    reported_by[event->who].insert(event->host);
    owners.insert(event->who);
  }
  if (reported_by.empty() || reports.size() < 2) return;
  std::map<std::string, std::string> own_host;  // owner -> its host
  for (const auto& [who, reporters] : reported_by) {
    for (const auto& [host, owners] : reports) {
      if (is_node_name(who) && is_host_of(host, who)) own_host.emplace(who, host);
    }
  }
  const auto many = [](const auto& one) { return one.second.size() > 1; };
  const bool cross_reported =
      std::ranges::any_of(reported_by, many) && std::ranges::any_of(reports, many);
  Events candidates;
  for (LockEvent* event : events) {
    const auto host = own_host.find(event->who);
    if (host != own_host.end() && !is_host_of(event->host, event->who)) {
      event->act = LockAct::other;
      event->who.clear();
    } else if (cross_reported && host == own_host.end() && reported_by.contains(event->who) &&
               reported_by.at(event->who).size() > 1) {
      candidates.push_back(event);
    }
  }
  sort_stably_by(candidates, &LockEvent::time);
  std::map<std::pair<std::string, LockAct>, std::pair<WorldTime, std::string>> last;
  bool merged = false;
  for (LockEvent* event : candidates) {
    const auto before = last.find({event->who, event->act});
    const bool is_duplicate = before != last.end() && before->second.second != event->host &&
                              event->time - before->second.first < duplicate_window;
    if (is_duplicate) {
      if (!std::exchange(merged, true)) {
        log.ambiguities.push_back(fmt::format(
            "{0} and {1} both tell of {2}, at about one time: it is taken for one {2}, that all "
            "hosts tell of; if each has its own, say so: --line '{{time}} .* {{who}} acquired lock "
            "{{key}}'",
            before->second.second, event->host, event->who));
      }
      event->act = LockAct::other;
      continue;
    }
    last[{event->who, event->act}] = {event->time, event->host};
  }
  if (!merged) return;
  for (LockEvent* event : candidates) event->host.clear();
}

/// Shortens "7 in database erp" to "7" if all locks are in one database.
void resolve_databases(LockLog& log) {
  constexpr std::string_view marker = " in database ";
  std::set<std::string_view> databases;
  for (const LockEvent& event : log.events) {
    if (event.act >= LockAct::other) continue;
    const std::size_t at = event.key.rfind(marker);
    databases.insert(at == std::string::npos ? std::string_view()
                                             : std::string_view(event.key).substr(at));
  }
  if (databases.size() == 1 && !databases.begin()->empty()) {
    const std::size_t length = databases.begin()->size();
    for (LockEvent& event : log.events) {
      if (event.act < LockAct::other) event.key.resize(event.key.size() - length);
    }
    return;
  }
  std::map<std::string_view, std::string_view> known;  // by the name without the database
  for (const LockEvent& event : log.events) {
    if (event.act >= LockAct::other || databases.size() < 2) continue;
    const std::string_view key = event.key;
    const auto [one, is_new] = known.try_emplace(key.substr(0, key.rfind(marker)), key);
    if (is_new || one->second == key) continue;
    log.notes.push_back(
        fmt::format("{0} and {1} are two locks, as each database has its own; if they are to be "
                    "one, add --word {2}",
                    one->second, key, shell_quoted(fmt::format("{}={}", key, one->second))));
    return;
  }
}

}  // namespace

void resolve_pending_releases(std::vector<LockEvent>& events) {
  std::map<std::string, LockEvent*> open;  // by owner
  for (LockEvent& event : events) {
    if (event.act != LockAct::releasing && event.act != LockAct::release_failed) continue;
    LockEvent*& before = open[owner_of(event)];
    const bool failed = event.act == LockAct::release_failed;
    const bool same = before != nullptr && (before->key == event.key || event.key.empty());
    if (failed && same) before->act = LockAct::other;
    before = failed ? nullptr : &event;
    event.act = failed ? LockAct::maybe_released : LockAct::released;
    if (failed) event.topic = reason_release_failed;
  }
}

void resolve_names(LockLog& log) {
  const auto any = [&](bool (*predicate)(const LockEvent&)) {
    return std::ranges::any_of(log.events, predicate);
  };
  resolve_topics(log);
  resolve_databases(log);
  merge_lease_keys(log);
  if (any([](const LockEvent& event) { return event.key.find(' ') != std::string::npos; })) {
    resolve_name_lengths(log);
  }
  const bool named = any([](const LockEvent& event) { return event.who != event.thread; });
  if (named || any([](const LockEvent& event) { return event.key.empty(); })) {
    for (auto& [key, events] : by_lock(log)) {
      resolve_thread_owners(events);
      if (key.empty()) resolve_labels(log, events);
    }
  }
  if (named) {
    for (auto& [key, events] : by_lock(log)) drop_third_party_events(log, events);
  }
  for (LockEvent& event : log.events) {
    if (is_host_of(event.host, event.who)) event.who.clear();  // "n1" on app-n1
  }
  const bool some_unnamed =
      any([](const LockEvent& event) { return is_acquisition(event) && event.key.empty(); }) &&
      any([](const LockEvent& event) { return is_acquisition(event) && !event.key.empty(); });
  if (some_unnamed) report_unnamed_locks(log);
  if (any([](const LockEvent& event) { return event.shared; })) resolve_shared_locks(log);
}

}  // namespace lockstep
