#include "formats/logs/time_context.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <limits>
#include <map>
#include <optional>
#include <set>

#include "formats/logs/records/log_line.hpp"
#include "formats/syntax/text_lines.hpp"

namespace lockstep {
namespace {

constexpr std::size_t no_line = 0;  // Place::line of what is added here

/// This line as one of the host's, where it tells its time in the form that this event has.
std::optional<LockEvent> beside(const LockEvent& event, const PlacedText& line) {
  const LogRecord record = read_log_line(line.text, line.at);
  if (!record.time || record.time->open.day != event.open.day ||
      record.time->open.zoned != event.open.zoned || record.time->open.zone != event.open.zone) {
    return std::nullopt;
  }
  LockEvent heard{.act = LockAct::speaks, .host = event.host, .open = record.time->open};
  heard.time = WorldTime(Duration(record.time->ns));
  heard.at = {no_line, 1, line.at.byte, event.at.file};
  return heard;
}

/// The first line of a log and the last one.
void add_ends(LockLog& log, const LockEvent& event, std::string_view text) {
  constexpr std::size_t most_lines = 20;
  constexpr std::size_t end_bytes = 16384;
  TextLines first(text);
  for (std::size_t i = 0; i < most_lines; ++i) {
    const std::optional<PlacedText> line = first.next();
    if (!line) break;
    std::optional<LockEvent> heard = beside(event, *line);
    if (!heard) continue;
    log.events.push_back(std::move(*heard));
    break;
  }
  std::size_t from = text.size() - std::min(text.size(), end_bytes);
  if (from > 0) from = std::min(text.find('\n', from), text.size() - 1) + 1;
  std::optional<LockEvent> last;
  TextLines rest(text.substr(from));
  while (std::optional<PlacedText> line = rest.next()) {
    line->at.byte += from;
    if (std::optional<LockEvent> heard = beside(event, *line)) last = std::move(heard);
  }
  if (last) log.events.push_back(std::move(*last));
}

/// A date such as 31/03/2026, which can be read in one way only.
void add_date(LockLog& log, const LockEvent& event, std::string_view text) {
  constexpr std::size_t head = 100;
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) {
    const std::size_t sign = line->text.substr(0, head).find('/');
    if (sign == std::string_view::npos || sign == 0) continue;
    const std::size_t begin = line->text[sign - 1] >= '0' && sign > 1 &&
                                      line->text[sign - 2] >= '0' && line->text[sign - 2] <= '9'
                                  ? sign - 2
                                  : sign - 1;
    const std::optional<ClockText> clock = read_clock(line->text.substr(begin));
    if (!clock ||
        (clock->open.order != DayOrder::day_first && clock->open.order != DayOrder::month_first)) {
      continue;
    }
    LockEvent told{.act = LockAct::speaks, .host = event.host, .open = clock->open};
    told.time = WorldTime(Duration(clock->ns));
    told.at = {no_line, 1, line->at.byte, event.at.file};
    log.events.push_back(std::move(told));
    return;
  }
}

/// Summer time ends on the last Sunday of October in Europe, and on the first of November in
/// America: an hour in the night is told twice.
bool is_told_twice(WorldTime time) {
  using namespace std::chrono;
  const nanoseconds since(nanos(time));
  const sys_days day(floor<days>(since));
  const year_month_day date(day);
  const auto hour = duration_cast<hours>(since - day.time_since_epoch()).count();
  const bool europe = date.month() == October && date.day() > std::chrono::day(24);
  const bool america = date.month() == November && date.day() < std::chrono::day(8);
  return weekday(day) == Sunday && (europe || america) && hour >= 1 && hour < 3;
}

/// Where the clock of this log goes back by up to an hour in such a night: the line behind that.
std::optional<std::size_t> end_of_summer(std::string_view text) {
  std::optional<WorldTime> before;
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) {
    const LogRecord record = read_log_line(line->text, line->at);
    if (!record.time || record.time->open.day != ClockDay::whole) continue;
    const WorldTime time(Duration(record.time->ns));
    const bool back = before && *before - time > std::chrono::minutes(1) &&
                      *before - time <= std::chrono::hours(1);
    if (back && is_told_twice(time) && is_told_twice(*before)) return line->at.byte;
    before = time;
  }
  return std::nullopt;
}

void end_summer(LockLog& log, std::size_t file, std::string_view text) {
  const auto of_file = [&](const LockEvent& event) { return event.at.file == file; };
  const bool may_be = std::any_of(log.events.begin(), log.events.end(), [&](const LockEvent& one) {
    return of_file(one) && !one.open.zoned && one.open.day == ClockDay::whole &&
           is_told_twice(one.time);
  });
  if (!may_be) return;
  const std::optional<std::size_t> from = end_of_summer(text);
  if (!from) return;
  for (LockEvent& event : log.events) {
    if (of_file(event) && event.at.byte >= *from) event.time += std::chrono::hours(1);
  }
  log.notes.emplace_back(
      "a clock goes back by an hour, as summer time ends: what stands behind that is told an hour "
      "later");
}

/// The time that a host's log goes on for, and the locks that it took.
struct Heard {
  WorldTime first = WorldTime::max();
  WorldTime last = WorldTime::min();
  std::set<std::string> locks{};
  std::size_t file = 0;
};

}  // namespace

void hear_other_lines(LockLog& log, std::size_t file, std::string_view text, bool among_others) {
  const LockEvent* one = nullptr;
  bool open = false;
  bool told = false;
  for (const LockEvent& event : log.events) {
    if (event.at.file != file || event.time == WorldTime{}) continue;
    if (one != nullptr && one->host != event.host) return;  // each may have a clock of its own
    if (one == nullptr) one = &event;
    open = open || event.open.order == DayOrder::open;
    told = told || event.open.order == DayOrder::day_first ||
           event.open.order == DayOrder::month_first;
  }
  if (one == nullptr) return;
  const LockEvent event = *one;
  if (open && !told) add_date(log, event, text);
  if (!among_others) return;
  add_ends(log, event, text);
  end_summer(log, file, text);
}

void doubt_silent_hosts(LockLog& log, const std::vector<std::string>& files) {
  constexpr Duration one_run = std::chrono::hours(1);  // what runs by turns follows sooner
  constexpr Duration one_week = std::chrono::hours(24 * 7);
  std::map<std::string, Heard> hosts;
  std::map<std::size_t, std::string> by_file;
  bool apart = true;  // each file is of one host
  for (const LockEvent& event : log.events) {
    Heard& host = hosts[event.host];
    host.first = std::min(host.first, event.time);
    host.last = std::max(host.last, event.time);
    host.file = event.at.file;
    if (event.act == LockAct::takes) host.locks.insert(event.key);
    apart = apart && by_file.try_emplace(event.at.file, event.host).first->second == event.host;
  }
  std::erase_if(log.events, [](const LockEvent& event) {
    return event.act == LockAct::speaks && event.at.line == no_line;
  });
  constexpr std::size_t most_hosts = 100;
  if (!apart || hosts.size() > most_hosts) return;
  for (const auto& [name, host] : hosts) {
    for (const auto& [other_name, other] : hosts) {
      const Duration gap = host.first - other.last;
      const bool one_lock = std::any_of(
          host.locks.begin(), host.locks.end(),
          [&locks = other.locks](const std::string& lock) { return locks.contains(lock); });
      if (!one_lock || gap <= one_run || gap >= one_week) continue;
      log.doubts.push_back(
          fmt::format("{} begins {} h after {} ends: what {} did before is not known; add its "
                      "log of that time",
                      files[host.file], std::chrono::duration_cast<std::chrono::hours>(gap).count(),
                      files[other.file], name));
      return;
    }
  }
}

}  // namespace lockstep
