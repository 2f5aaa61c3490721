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

/// The names that a message may begin with: "worker-3 goes on", "host=a still busy".
std::vector<std::string> first_names(std::string_view text) {
  constexpr std::size_t most = 3;
  std::vector<std::string> names;
  for (std::size_t at = text.find_first_not_of(' ');
       at != std::string_view::npos && names.size() < most; at = text.find_first_not_of(' ', at)) {
    const std::size_t end = std::min(text.find(' ', at), text.size());
    std::string_view word = text.substr(at, end - at);
    word.remove_prefix(word.find('=') + 1);  // nothing where there is none
    word = word.substr(0, word.find_last_not_of(",;:]") + 1);
    names.emplace_back(word);
    at = end;
  }
  return names;
}

bool names_a_program(std::string_view word) {
  constexpr auto programs = std::to_array<std::string_view>(
      {"application", "app", "server", "service", "daemon", "program", "up", "instance"});
  constexpr auto ends = std::to_array<std::string_view>(
      {"Application", "App", "Server", "Service", "Worker", "Daemon", "Main"});
  const std::string plain = plain_word(word);
  return std::find(programs.begin(), programs.end(), plain) != programs.end() ||
         std::any_of(ends.begin(), ends.end(),
                     [&](const std::string_view end) { return word.ends_with(end); });
}

/// "Starting LedgerApplication v2", "server started": but not "starting import".
bool tells_a_start(std::string_view text) {
  constexpr std::size_t most_words = 6;
  std::string_view before;
  bool starts = false;
  for (std::size_t at = 0, words = 0; at < text.size() && words < most_words; ++words) {
    const std::size_t end = std::min(text.find_first_of(" .,:", at), text.size());
    const std::string_view word = text.substr(at, end - at);
    at = end + 1;
    if (starts) return names_a_program(word);
    if (word.starts_with("Boot") || word == "booting") return words == 0;
    if (word.find("tart") != std::string_view::npos) {
      if (words > 0) return names_a_program(before);
      starts = true;
    }
    before = word;
  }
  return false;
}

/// "lock orders renewed", "extended the lease"
bool tells_a_renewal(std::string_view text) {
  return text.find("enew") != std::string_view::npos ||
         text.find("xtend") != std::string_view::npos ||
         text.find("efresh") != std::string_view::npos;
}

/// journald's "Suppressed 342 messages from orders.service" and rsyslog's "imuxsock lost 97
/// messages from pid 812 due to rate-limiting": a line that is missing may have told of a lock.
bool tells_missing_lines(std::string_view text) {
  return text.find(" messages from ") != std::string_view::npos &&
         (text.find("uppressed ") != std::string_view::npos ||
          text.find("lost ") != std::string_view::npos ||
          text.find("dropped ") != std::string_view::npos);
}

}  // namespace

LastLines::LastLines(const std::vector<LockEvent>& events) {
  struct Open {
    int holds = 0;
    Place since{};
  };
  std::map<std::tuple<std::string, std::string, std::string>, Open> open;
  for (const LockEvent& event : events) {
    owners_.emplace(event.host, event.who);
    hosts_.insert(event.host);
    auto& [holds, since] = open[{event.host, event.who, event.key}];
    if (event.act == LockAct::takes) takers_.emplace(event.at.byte, Owner(event.host, event.who));
    if (event.act == LockAct::takes && holds == 0) since = event.at;
    if (event.act == LockAct::takes && holds++ > 0) takes_.insert(event.at.byte);
    if (event.act == LockAct::lets_go || event.act == LockAct::leaving) --holds;
  }
  for (const auto& [name, one] : open) {
    const bool first = one.holds > 0 && (!from_ || one.since.byte < from_->byte);
    if (first) from_ = one.since;
  }
}

void LastLines::hear(const LogRecord& record) {
  if (!record.time) return;
  const std::string host = hosts_.contains(record.host) ? record.host : std::string();
  if (!hosts_.contains(host)) return;
  LockEvent event{.act = LockAct::speaks,
                  .time = WorldTime(Duration(record.time->ns)),
                  .host = host,
                  .at = record.at,
                  .open = record.time->open};
  std::vector<std::string> names = first_names(record.text);
  names.push_back(record.who);
  for (const std::string& name : names) {
    if (owners_.contains({host, name})) event.who = name;
  }
  hear_lease(record, event);
  if (tells_missing_lines(record.text)) hear_gap(event);
  const Owner owner(host, event.who);
  const bool takes = takes_.contains(record.at.byte);
  if (takes) {
    pass(LockAct::speaks, owner, event);
  } else if (tells_a_start(record.text)) {
    pass(LockAct::starts, owner, event);
  } else if (may_tell_of_locks(record.text) && !hinted_.contains(owner) &&
             may_tell_an_end(record.text)) {
    hinted_.insert(owner);
    before_.push_back(event);
    before_.back().act = LockAct::hints;
    before_.back().topic = record.text;
  }
  LockEvent& last = last_[owner];
  const bool first = last.at.line == 0 && last.time == WorldTime{};
  // Times of day begin anew at midnight: there the later line counts.
  if (first || last.time <= event.time || event.open.day != ClockDay::whole)
    last = std::move(event);
}

/// When a lease ends, its lock may be free, whatever its owner goes on to write.
void LastLines::hear_lease(const LogRecord& record, const LockEvent& event) {
  const auto taker = takers_.find(record.at.byte);
  const Owner owner = taker != takers_.end() ? taker->second : Owner(event.host, event.who);
  const bool renews = taker == takers_.end() && leases_.contains(owner) &&
                      may_tell_of_locks(record.text) && tells_a_renewal(record.text);
  if (taker == takers_.end() && !renews) return;
  const std::optional<Duration> lease = lease_in(record);
  if (!renews) leases_.erase(owner);
  if (lease) leases_.insert_or_assign(owner, *lease);
  const auto known = leases_.find(owner);
  if (known == leases_.end()) return;
  LockEvent end = event;
  end.act = LockAct::hints;
  end.who = owner.second;
  end.time += known->second;
  end.topic = lease_ended;
  before_.push_back(std::move(end));
}

/// Each owner on this host may have said that it let go.
void LastLines::hear_gap(const LockEvent& event) {
  for (const Owner& owner : owners_) {
    if (owner.first != event.host) continue;
    LockEvent gap = event;
    gap.act = LockAct::hints;
    gap.who = owner.second;
    gap.topic = lines_missing;
    before_.push_back(std::move(gap));
  }
}

/// What was heard last counts for what it held until then.
void LastLines::pass(LockAct act, const Owner& owner, const LockEvent& event) {
  hinted_.erase(owner);
  if (const auto last = last_.find(owner); last != last_.end()) before_.push_back(last->second);
  if (act != LockAct::starts) return;
  before_.push_back(event);
  before_.back().act = act;
}

std::vector<LockEvent> LastLines::events() const {
  std::vector<LockEvent> events = before_;
  for (const auto& [owner, event] : last_) events.push_back(event);
  return events;
}

}  // namespace lockstep
