#include "formats/logs/last_activity.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <tuple>

#include "formats/logs/heuristics/lease_text.hpp"
#include "formats/logs/heuristics/lock_words.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

/// Returns the first words, which may name the owner: "worker-3 goes on", "host=a still busy".
std::vector<std::string> leading_names(std::string_view text) {
  constexpr std::size_t max_names = 3;
  std::vector<std::string> names;
  for (std::size_t at = text.find_first_not_of(' ');
       at != std::string_view::npos && names.size() < max_names;
       at = text.find_first_not_of(' ', at)) {
    const std::size_t end = std::min(text.find(' ', at), text.size());
    std::string_view word = text.substr(at, end - at);
    word.remove_prefix(word.find('=') + 1);  // npos + 1 is 0
    word = word.substr(0, word.find_last_not_of(",;:]") + 1);
    names.emplace_back(word);
    at = end;
  }
  return names;
}

bool is_program_word(std::string_view word) {
  constexpr auto programs = std::to_array<std::string_view>(
      {"application", "app", "server", "service", "daemon", "program", "up", "instance"});
  constexpr auto ends = std::to_array<std::string_view>(
      {"Application", "App", "Server", "Service", "Worker", "Daemon", "Main"});
  const std::string plain = fold_word(word);
  return std::ranges::find(programs, plain) != programs.end() ||
         std::ranges::any_of(ends, [&](const std::string_view end) { return word.ends_with(end); });
}

/// Matches "Starting LedgerApplication v2" and "server started", but not "starting import".
bool mentions_startup(std::string_view text) {
  constexpr std::size_t max_words = 6;
  std::string_view before;
  bool starts = false;
  for (std::size_t at = 0, words = 0; at < text.size() && words < max_words; ++words) {
    const std::size_t end = std::min(text.find_first_of(" .,:", at), text.size());
    const std::string_view word = text.substr(at, end - at);
    at = end + 1;
    if (starts) return is_program_word(word);
    if (word.starts_with("Boot") || word == "booting") return words == 0;
    if (word.find("tart") != std::string_view::npos) {
      if (words > 0) return is_program_word(before);
      starts = true;
    }
    before = word;
  }
  return false;
}

/// Matches "lock orders renewed" and "extended the lease".
bool mentions_renewal(std::string_view text) {
  return text.find("enew") != std::string_view::npos ||
         text.find("xtend") != std::string_view::npos ||
         text.find("efresh") != std::string_view::npos;
}

/// Matches journald's "Suppressed 342 messages from orders.service" and rsyslog's "imuxsock lost 97
/// messages from pid 812 due to rate-limiting". A missing line may have been a release.
bool mentions_missing_lines(std::string_view text) {
  return text.find(" messages from ") != std::string_view::npos &&
         (text.find("uppressed ") != std::string_view::npos ||
          text.find("lost ") != std::string_view::npos ||
          text.find("dropped ") != std::string_view::npos);
}

}  // namespace

LastActivity::LastActivity(const std::vector<LockEvent>& events) {
  struct Open {
    int holds = 0;
    Place since{};
  };
  std::map<std::tuple<std::string, std::string, std::string>, Open> open;
  for (const LockEvent& event : events) {
    owners_.emplace(event.host, event.who);
    hosts_.insert(event.host);
    auto& [holds, since] = open[{event.host, event.who, event.key}];
    if (event.act == LockAct::acquired)
      acquirers_.emplace(event.at.byte, Owner(event.host, event.who));
    if (event.act == LockAct::acquired && holds == 0) since = event.at;
    if (event.act == LockAct::acquired && holds++ > 0) reacquisitions_.insert(event.at.byte);
    if (event.act == LockAct::released || event.act == LockAct::releasing) --holds;
  }
  for (const auto& [name, one] : open) {
    const bool first =
        one.holds > 0 && (!first_open_hold_ || one.since.byte < first_open_hold_->byte);
    if (first) first_open_hold_ = one.since;
  }
}

void LastActivity::observe(const LogRecord& record) {
  if (!record.time) return;
  const std::string host = hosts_.contains(record.host) ? record.host : std::string();
  if (!hosts_.contains(host)) return;
  LockEvent event{.act = LockAct::other,
                  .time = WorldTime(Duration(record.time->ns)),
                  .host = host,
                  .at = record.at,
                  .open = record.time->open};
  std::vector<std::string> names = leading_names(record.text);
  names.push_back(record.who);
  for (const std::string& name : names) {
    if (owners_.contains({host, name})) event.who = name;
  }
  observe_lease(record, event);
  if (mentions_missing_lines(record.text)) observe_missing_lines(event);
  const Owner owner(host, event.who);
  const bool reacquires = reacquisitions_.contains(record.at.byte);
  if (reacquires) {
    checkpoint(LockAct::other, owner, event);
  } else if (mentions_startup(record.text)) {
    checkpoint(LockAct::restarted, owner, event);
  } else if (may_mention_locks(record.text) && !maybe_released_.contains(owner) &&
             may_be_unknown_release(record.text)) {
    maybe_released_.insert(owner);
    events_.push_back(event);
    events_.back().act = LockAct::maybe_released;
    events_.back().topic = record.text;
  }
  LockEvent& last = last_[owner];
  const bool first = last.at.line == 0 && last.time == WorldTime{};
  // Times without a date wrap at midnight, so for them the later line wins.
  if (first || last.time <= event.time || event.open.day != DateParts::whole)
    last = std::move(event);
}

/// When a lease expires, the lock may be free even if its owner continues to log.
void LastActivity::observe_lease(const LogRecord& record, const LockEvent& event) {
  const auto acquirer = acquirers_.find(record.at.byte);
  const Owner owner =
      acquirer != acquirers_.end() ? acquirer->second : Owner(event.host, event.who);
  const bool renews = acquirer == acquirers_.end() && leases_.contains(owner) &&
                      may_mention_locks(record.text) && mentions_renewal(record.text);
  if (acquirer == acquirers_.end() && !renews) return;
  const std::optional<Duration> lease = parse_lease(record);
  if (!renews) leases_.erase(owner);
  if (lease) leases_.insert_or_assign(owner, *lease);
  const auto known = leases_.find(owner);
  if (known == leases_.end()) return;
  LockEvent end = event;
  end.act = LockAct::maybe_released;
  end.who = owner.second;
  end.time += known->second;
  end.topic = reason_lease_expired;
  events_.push_back(std::move(end));
}

/// Any owner on this host may have logged a release in the missing lines.
void LastActivity::observe_missing_lines(const LockEvent& event) {
  for (const Owner& owner : owners_) {
    if (owner.first != event.host) continue;
    LockEvent gap = event;
    gap.act = LockAct::maybe_released;
    gap.who = owner.second;
    gap.topic = reason_lines_missing;
    events_.push_back(std::move(gap));
  }
}

/// Records the owner's last line so far, which applies to the locks that it held until now.
void LastActivity::checkpoint(LockAct act, const Owner& owner, const LockEvent& event) {
  maybe_released_.erase(owner);
  if (const auto last = last_.find(owner); last != last_.end()) events_.push_back(last->second);
  if (act != LockAct::restarted) return;
  events_.push_back(event);
  events_.back().act = act;
}

std::vector<LockEvent> LastActivity::events() const {
  std::vector<LockEvent> events = events_;
  for (const auto& [owner, event] : last_) events.push_back(event);
  return events;
}

}  // namespace lockstep
