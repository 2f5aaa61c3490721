#include "formats/logs/holds/lock_names.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>

#include "formats/logs/heuristics/handle_ids.hpp"
#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/heuristics/name_boundaries.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

using Lines = std::vector<LineKind*>;

/// In "Job mail: lock acquired", the topic is the lock if the owner is known, or else the owner.
void resolve_topics(const Lines& lines) {
  for (LineKind* line : lines) {
    LockEvent& event = line->first;
    if (!event.key.empty() || event.topic.empty()) continue;
    if (event.host.empty() && event.who.empty()) {
      event.who = event.topic;
    } else if (!has_digit(event.topic)) {
      event.key = event.topic;
    }
  }
}

/// In "[stock] lock acquired" and "job 17: lock acquired", the label may name the lock or its
/// owner.
void resolve_labels(const Lines& lines) {
  const auto label_of = [](const LockEvent& event) {
    const bool is_tag = event.who == event.thread && !has_digit(event.who) && event.who != "main";
    return event.topic.empty() && is_tag ? event.who : event.topic;
  };
  std::set<std::string> labels;
  for (const LineKind* line : lines) {
    if (!line->first.key.empty()) continue;
    if (line->first.host.empty() || label_of(line->first).empty()) return;
    labels.insert(label_of(line->first));
  }
  for (LineKind* line : lines) {
    if (!line->first.key.empty() || labels.size() < 2) continue;
    line->first.key = label_of(line->first);
    line->has_vague_name = true;
  }
}

/// Shortens "7 in database erp" to "7" if all locks are in one database.
void resolve_databases(const Lines& lines) {
  std::set<std::string_view> databases;
  for (const LineKind* line : lines) {
    const std::string_view key = line->first.key;
    databases.insert(key.substr(std::min(key.rfind(" in database "), key.size())));
  }
  if (databases.size() != 1) return;
  const std::size_t length = databases.begin()->size();
  for (LineKind* line : lines) line->first.key.resize(line->first.key.size() - length);
}

/// Replaces keys that end as etcd's do with their parent, unless two owners used the same key,
/// which is impossible for a lease ID. An overlap on such a lock is inconclusive.
void merge_lease_keys(LogEvents& log, const Lines& lines) {
  const auto parent_of = [](const std::string& key) { return key.substr(0, key.rfind('/')); };
  std::map<std::string, std::string> owners;
  std::set<std::string> parents_of_locks;
  for (const LineKind* line : lines) {
    const LockEvent& event = line->first;
    if (event.act != LockAct::acquired || !may_end_in_a_lease(event.key)) continue;
    if (owners.try_emplace(event.key, owner_of(event)).first->second != owner_of(event)) {
      parents_of_locks.insert(parent_of(event.key));
    }
  }
  std::set<std::string> reported;
  for (LineKind* line : lines) {
    std::string& key = line->first.key;
    if (!may_end_in_a_lease(key) || parents_of_locks.contains(parent_of(key))) continue;
    const std::string parent = parent_of(key);
    if (reported.insert(parent).second) {
      log.report.unsettled.push_back(
          {.key = parent,
           .why = fmt::format("{} may be a separate lock, or {} with a lease ID as in etcd; if all "
                              "are one lock, add --word {}",
                              key, parent, shell_quoted(fmt::format("{0}/*={0}", parent)))});
    }
    key = parent;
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
void resolve_name_lengths(const Lines& lines) {
  struct NamesOfLock {
    std::set<std::string_view> acquired{};
    std::set<std::string_view> released{};
    std::size_t longest = 1;
  };
  std::map<std::string, NamesOfLock> names;  // by their first word
  for (const LineKind* line : lines) {
    const LockEvent& event = line->first;
    if (event.key.empty()) continue;
    NamesOfLock& group = names[std::string(first_words(event.key, 1))];
    if (event.act == LockAct::acquired) group.acquired.insert(event.key);
    if (event.act == LockAct::released || event.act == LockAct::releasing)
      group.released.insert(event.key);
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
  for (LineKind* line : lines) {
    LockEvent& event = line->first;
    const auto length = lengths.find(std::string(first_words(event.key, 1)));
    if (length != lengths.end()) event.key = first_words(event.key, length->second);
  }
}

/// If no two owners use the same name, an ID or a host in the names may stand for the holder.
void mark_vague_names(const Lines& lines) {
  std::map<std::string_view, std::string> owners;
  bool is_contended = false;
  for (const LineKind* line : lines) {
    if (line->first.act != LockAct::acquired) continue;
    is_contended |= owners.try_emplace(line->first.key, owner_of(line->first)).first->second !=
                    owner_of(line->first);
  }
  for (LineKind* line : lines) {
    const std::string_view key = line->first.key;
    const std::string_view last = key.substr(key.find_last_of(" :/_=@") + 1);
    const bool has_id = looks_like_id(last) ||
                        (has_digit(last) && last.size() > 2 &&
                         (line->first.host.ends_with(last) || line->first.who.ends_with(last)));
    const bool is_from_message = line->pattern->text.find("{key}") != std::string::npos;
    line->has_vague_name |=
        line->pattern->leadership || (is_from_message && has_id && !is_contended);
  }
}

/// Notes names that may mean one lock, although the result treats them as two.
void note_similar_names(LogEvents& log) {
  std::map<std::string, std::string_view> names;
  std::map<std::string_view, std::string_view> hosts;
  bool is_shared = false;
  for (const LineKind& line : log.kinds) {
    if (line.first.act != LockAct::acquired) continue;
    is_shared |=
        hosts.try_emplace(line.first.key, line.first.host).first->second != line.first.host;
    std::string plain = line.first.key.substr(0, line.first.key.rfind(" in database "));
    for (char& c : plain) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    const std::string_view first = names.try_emplace(plain, line.first.key).first->second;
    if (first == line.first.key) continue;
    return log.report.notes.push_back(
        fmt::format("{} and {} are read as two locks; if they are one, add --word {}", first,
                    line.first.key, shell_quoted(fmt::format("{}={}", line.first.key, first))));
  }
  const auto other = std::ranges::find_if(
      hosts, [&](const auto& one) { return one.second != hosts.begin()->second; });
  if (is_shared || other == hosts.end() || log.files.size() < 2 || hosts.contains("")) return;
  log.report.notes.push_back(
      fmt::format("no lock was acquired on two hosts; if {} and {} are one lock, add --word {}",
                  hosts.begin()->first, other->first,
                  shell_quoted(fmt::format("{}={}", other->first, hosts.begin()->first))));
}

/// A semaphore may have as many holders as permits, and the log does not give that number.
void report_semaphores(LogEvents& log, const Lines& lines) {
  std::set<std::string_view> reported;
  for (const LineKind* line : lines) {
    const std::string& key = line->first.key;
    const bool is_semaphore = (line->pattern->text + key).find("emaphore") != std::string::npos;
    if (!is_semaphore || key.find(" permit ") != std::string::npos || !reported.insert(key).second)
      continue;
    log.report.unsettled.push_back(
        {.key = key,
         .why = fmt::format(
             "{} is a semaphore, which may have several holders; add --model semaphore --permits N",
             key.empty() ? "the lock" : key)});
  }
}

/// The keys of a lock server are shared, whatever they look like.
void mark_local_locks(LogEvents& log) {
  for (LineKind& kind : log.kinds) {
    const EventPattern& pattern = *kind.pattern;
    if (!kind.is_operation() || pattern.origin == EventPattern::Origin::server) continue;
    std::string words = pattern.guesses_names() ? pattern.text : "";
    // The word after "PID" is guessed to be an owner, even in "PID file".
    constexpr std::string_view owner = "{who}";
    if (const std::size_t at = words.find(owner); at != std::string::npos) {
      words.replace(at, owner.size(), kind.first.who);
    }
    kind.may_be_local = mentions_local_lock(kind.first.key) || mentions_local_lock(words);
  }
}

}  // namespace

bool mentions_local_lock(std::string_view text) {
  std::string previous;
  for (const LogToken& token : tokenize_message(text)) {
    const std::string_view name = token.text.substr(token.text.find('=') + 1);
    for (const std::string_view directory :
         {"/run/", "/var/run/", "/var/lock/", "/tmp/", "/var/tmp/", "/dev/shm/"}) {
      if (name.starts_with(directory)) return true;
    }
    std::string word = fold_word(name);
    const bool is_pid_file = name.ends_with(".pid") || is_one_of(word, {"pidfile", "pidlock"}) ||
                             (previous == "pid" && is_one_of(word, {"file", "lock", "lockfile"}));
    const bool is_local = token.kind == LockWord::lock &&
                          is_one_of(previous, {"local", "hostlocal", "inprocess", "inmemory"});
    if (is_pid_file || is_local) return true;
    previous = std::move(word);
  }
  return false;
}

void resolve_lock_names(LogEvents& log) {
  Lines guessed;
  for (LineKind& kind : log.kinds) {
    if (kind.is_operation() && kind.pattern->guesses_names()) guessed.push_back(&kind);
  }
  mark_local_locks(log);
  resolve_topics(guessed);
  resolve_databases(guessed);
  merge_lease_keys(log, guessed);
  resolve_name_lengths(guessed);
  resolve_labels(guessed);
  mark_vague_names(guessed);
  report_semaphores(log, guessed);
  note_similar_names(log);
}

}  // namespace lockstep
