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

constexpr std::size_t synthetic_line = 0;  // the line number of the events that this file adds

/// Converts the line to an event of the same host, if its timestamp has the same form as `event`'s.
std::optional<LockEvent> context_event(const LockEvent& event, const PlacedText& line) {
  const LogRecord record = read_log_line(line.text, line.at);
  if (!record.time || record.time->open.day != event.open.day ||
      record.time->open.zoned != event.open.zoned || record.time->open.zone != event.open.zone) {
    return std::nullopt;
  }
  LockEvent context{.act = LockAct::other, .host = event.host, .open = record.time->open};
  context.time = WorldTime(Duration(record.time->ns));
  context.at = {synthetic_line, 1, line.at.byte, event.at.file};
  return context;
}

void add_first_and_last_lines(LockLog& log, const LockEvent& event, std::string_view text) {
  constexpr std::size_t max_lines = 20;
  constexpr std::size_t end_bytes = 16384;
  TextLines first(text);
  for (std::size_t i = 0; i < max_lines; ++i) {
    const std::optional<PlacedText> line = first.next();
    if (!line) break;
    std::optional<LockEvent> context = context_event(event, *line);
    if (!context) continue;
    log.events.push_back(std::move(*context));
    break;
  }
  std::size_t from = text.size() - std::min(text.size(), end_bytes);
  if (from > 0) from = std::min(text.find('\n', from), text.size() - 1) + 1;
  std::optional<LockEvent> last;
  TextLines rest(text.substr(from));
  while (std::optional<PlacedText> line = rest.next()) {
    line->at.byte += from;
    if (std::optional<LockEvent> context = context_event(event, *line)) last = std::move(context);
  }
  if (last) log.events.push_back(std::move(*last));
}

/// Adds the first line with a date such as 31/03/2026, which shows the order of day and month.
void add_unambiguous_date(LockLog& log, const LockEvent& event, std::string_view text) {
  constexpr std::size_t head = 100;
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) {
    const std::size_t slash = line->text.substr(0, head).find('/');
    if (slash == std::string_view::npos || slash == 0) continue;
    const std::size_t begin = line->text[slash - 1] >= '0' && slash > 1 &&
                                      line->text[slash - 2] >= '0' && line->text[slash - 2] <= '9'
                                  ? slash - 2
                                  : slash - 1;
    const std::optional<Timestamp> clock = parse_timestamp(line->text.substr(begin));
    if (!clock ||
        (clock->open.order != DayOrder::day_first && clock->open.order != DayOrder::month_first)) {
      continue;
    }
    LockEvent context{.act = LockAct::other, .host = event.host, .open = clock->open};
    context.time = WorldTime(Duration(clock->ns));
    context.at = {synthetic_line, 1, line->at.byte, event.at.file};
    log.events.push_back(std::move(context));
    return;
  }
}

/// Daylight saving time ends on the last Sunday of October in Europe, and on the first Sunday of
/// November in America. One hour of that night occurs twice.
bool is_in_repeated_hour(WorldTime time) {
  using namespace std::chrono;
  const nanoseconds since(nanos(time));
  const sys_days day(floor<days>(since));
  const year_month_day date(day);
  const auto hour = duration_cast<hours>(since - day.time_since_epoch()).count();
  const bool europe = date.month() == October && date.day() > std::chrono::day(24);
  const bool america = date.month() == November && date.day() < std::chrono::day(8);
  return weekday(day) == Sunday && (europe || america) && hour >= 1 && hour < 3;
}

/// Returns the offset of the first line after the clock goes back by up to an hour in such a night.
std::optional<std::size_t> find_dst_end(std::string_view text) {
  std::optional<WorldTime> before;
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) {
    const LogRecord record = read_log_line(line->text, line->at);
    if (!record.time || record.time->open.day != DateParts::whole) continue;
    const WorldTime time(Duration(record.time->ns));
    const bool back = before && *before - time > std::chrono::minutes(1) &&
                      *before - time <= std::chrono::hours(1);
    if (back && is_in_repeated_hour(time) && is_in_repeated_hour(*before)) return line->at.byte;
    before = time;
  }
  return std::nullopt;
}

void adjust_for_dst_end(LockLog& log, std::size_t file, std::string_view text) {
  const auto of_file = [&](const LockEvent& event) { return event.at.file == file; };
  const bool may_be_affected = std::ranges::any_of(log.events, [&](const LockEvent& one) {
    return of_file(one) && !one.open.zoned && one.open.day == DateParts::whole &&
           is_in_repeated_hour(one.time);
  });
  if (!may_be_affected) return;
  const std::optional<std::size_t> from = find_dst_end(text);
  if (!from) return;
  for (LockEvent& event : log.events) {
    if (of_file(event) && event.at.byte >= *from) event.time += std::chrono::hours(1);
  }
  log.notes.emplace_back(
      "a clock goes back by an hour, as summer time ends: what stands behind that is told an hour "
      "later");
}

/// The period that a host's log covers, and the locks that the host acquired.
struct HostActivity {
  WorldTime first = WorldTime::max();
  WorldTime last = WorldTime::min();
  std::set<std::string> locks{};
  std::size_t file = 0;
};

}  // namespace

void add_time_context(LockLog& log, std::size_t file, std::string_view text, bool among_others) {
  const LockEvent* one = nullptr;
  bool open = false;
  bool order_known = false;
  for (const LockEvent& event : log.events) {
    if (event.at.file != file || event.time == WorldTime{}) continue;
    if (one != nullptr && one->host != event.host) return;  // each host may have its own clock
    if (one == nullptr) one = &event;
    open = open || event.open.order == DayOrder::open;
    order_known = order_known || event.open.order == DayOrder::day_first ||
                  event.open.order == DayOrder::month_first;
  }
  if (one == nullptr) return;
  const LockEvent event = *one;
  if (open && !order_known) add_unambiguous_date(log, event, text);
  if (!among_others) return;
  add_first_and_last_lines(log, event, text);
  adjust_for_dst_end(log, file, text);
}

void report_disjoint_time_ranges(LockLog& log, const std::vector<std::string>& files) {
  // hosts that take turns follow each other sooner
  constexpr Duration min_gap = std::chrono::hours(1);
  constexpr Duration max_gap = std::chrono::hours(24 * 7);
  std::map<std::string, HostActivity> hosts;
  std::map<std::size_t, std::string> by_file;
  bool one_host_per_file = true;
  for (const LockEvent& event : log.events) {
    HostActivity& host = hosts[event.host];
    host.first = std::min(host.first, event.time);
    host.last = std::max(host.last, event.time);
    host.file = event.at.file;
    if (event.act == LockAct::acquired) host.locks.insert(event.key);
    one_host_per_file = one_host_per_file &&
                        by_file.try_emplace(event.at.file, event.host).first->second == event.host;
  }
  std::erase_if(log.events, [](const LockEvent& event) {
    return event.act == LockAct::other && event.at.line == synthetic_line;
  });
  constexpr std::size_t max_hosts = 100;
  if (!one_host_per_file || hosts.size() > max_hosts) return;
  for (const auto& [name, host] : hosts) {
    for (const auto& [other_name, other] : hosts) {
      const Duration gap = host.first - other.last;
      const bool share_a_lock = std::ranges::any_of(
          host.locks,
          [&locks = other.locks](const std::string& lock) { return locks.contains(lock); });
      if (!share_a_lock || gap <= min_gap || gap >= max_gap) continue;
      log.ambiguities.push_back(
          fmt::format("{} begins {} h after {} ends: what {} did before is not known; add its "
                      "log of that time",
                      files[host.file], std::chrono::duration_cast<std::chrono::hours>(gap).count(),
                      files[other.file], name));
      return;
    }
  }
}

}  // namespace lockstep
