#include "formats/logs/date_inference.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "core/sorting.hpp"

namespace lockstep {
namespace {

using std::chrono::days;
using std::chrono::years;

constexpr Duration one_day = days(1);
constexpr int max_rollover_days = 10'000;  // the span of one file; WorldTime overflows in 2262
constexpr int max_rollover_years = 50;

struct TimeRange {
  WorldTime first = WorldTime::max();
  WorldTime last = WorldTime::min();

  bool is_empty() const { return first > last; }
  void add(WorldTime time) {
    first = std::min(first, time);
    last = std::max(last, time);
  }
  void add(const TimeRange& other) {
    first = std::min(first, other.first);
    last = std::max(last, other.last);
  }
  Duration gap_to(const TimeRange& other) const {
    return std::max({Duration(0), other.first - last, first - other.last});
  }
  TimeRange shifted(Duration by) const { return {first + by, last + by}; }
};

int year_of(WorldTime time) {
  const std::chrono::sys_days day(std::chrono::floor<days>(std::chrono::nanoseconds(nanos(time))));
  return static_cast<int>(std::chrono::year_month_day(day).year());
}

/// Adds years. February 29 becomes March 1 if the target year is not a leap year.
WorldTime years_later(WorldTime time, int count) {
  const std::chrono::nanoseconds since(nanos(time));
  const auto day = std::chrono::floor<days>(since);
  const std::chrono::year_month_day date{std::chrono::sys_days(day)};
  const std::chrono::sys_days later(date + years(count));
  return WorldTime(Duration((later.time_since_epoch() + (since - day)).count()));
}

/// Events in the order of their lines.
using EventList = std::vector<LockEvent*>;

class DateResolver {
 public:
  DateResolver(LockLog& log, const std::vector<std::string>& files) : log_(log), files_(files) {
    roll_over_new_year();
    std::map<std::pair<std::size_t, std::string>, EventList> by_host;
    for (LockEvent& event : log.events) {
      by_host[{event.at.file, event.host}].push_back(&event);
      by_file_[event.at.file].push_back(&event);
    }
    for (auto& [name, lines] : by_host) {
      sort_stably(lines,
                  [](const LockEvent* a, const LockEvent* b) { return a->at.byte < b->at.byte; });
      roll_over_midnight(lines);
    }
  }

  void resolve(std::optional<bool> day_first) {
    resolve_day_month_order(day_first);
    resolve_years();
    resolve_days();
    check_time_zones();
  }

 private:
  /// If dates without a year cluster in late December and early January, moves the January dates to
  /// the next year. This applies across all files and hosts.
  void roll_over_new_year() {
    constexpr Duration few_weeks = days(60);
    EventList lines;
    for (LockEvent& event : log_.events) {
      if (event.open.day == DateParts::without_year) lines.push_back(&event);
    }
    if (lines.size() < 2) return;
    std::sort(lines.begin(), lines.end(),
              [](const LockEvent* a, const LockEvent* b) { return a->time < b->time; });
    if (lines.back()->time - lines.front()->time < 180 * one_day) return;
    const auto january = std::adjacent_find(
        lines.begin(), lines.end(),
        [](const LockEvent* a, const LockEvent* b) { return b->time - a->time > 180 * one_day; });
    if (january == lines.end()) return;
    const WorldTime first = (*(january + 1))->time;
    if (years_later((*january)->time, 1) - first > few_weeks) return;
    for (auto line = lines.begin(); line <= january; ++line) {
      (*line)->time = years_later((*line)->time, 1);
    }
  }

  /// Advances the day when a time of day jumps back by more than half a day. Advances the year when
  /// a date without a year jumps back by more than half a year.
  static void roll_over_midnight(const EventList& lines) {
    int later = 0;
    std::optional<WorldTime> before;
    for (LockEvent* event : lines) {
      const bool time_only = event->open.day == DateParts::none;
      if (event->open.day == DateParts::whole) continue;
      const WorldTime logged = event->time;
      const bool rolled_over =
          before && *before - logged > (time_only ? one_day / 2 : 180 * one_day);
      if (rolled_over && later < (time_only ? max_rollover_days : max_rollover_years)) ++later;
      before = logged;
      event->time = time_only ? logged + later * one_day : years_later(logged, later);
    }
  }

  static TimeRange range_of(const EventList& lines) {
    TimeRange range;
    for (const LockEvent* event : lines) range.add(event->time);
    return range;
  }

  /// Returns the range of all complete, unambiguous timestamps in all files.
  TimeRange known_range() const {
    TimeRange range;
    for (const LockEvent& event : log_.events) {
      const bool is_known = event.open.day == DateParts::whole && event.time != WorldTime{} &&
                            event.open.order != DayOrder::open;
      if (is_known) range.add(event.time);
    }
    return range;
  }

  static bool has(const EventList& lines, DateParts day) {
    return std::ranges::any_of(lines,
                               [&](const LockEvent* event) { return event->open.day == day; });
  }
  static bool has(const EventList& lines, DayOrder order) {
    return std::ranges::any_of(lines,
                               [&](const LockEvent* event) { return event->open.order == order; });
  }

  /// Assumes that all files use the same order of day and month. If no file shows the order and all
  /// dates are ambiguous, chooses the order that puts them closest together.
  std::optional<bool> common_day_first() const {
    std::set<bool> known_orders;
    std::size_t ambiguous_files = 0;
    TimeRange as_read;
    TimeRange swapped;
    for (const auto& [file, lines] : by_file_) {
      const bool day_first = has(lines, DayOrder::day_first);
      if (day_first || has(lines, DayOrder::month_first)) {
        known_orders.insert(day_first);
      } else if (has(lines, DayOrder::open)) {
        ++ambiguous_files;
        for (const LockEvent* event : lines) {
          as_read.add(event->time);
          swapped.add(event->time + Duration(event->open.swap));
        }
      }
    }
    if (known_orders.size() == 1) return *known_orders.begin();
    if (ambiguous_files < 2 || !known_orders.empty() || !known_range().is_empty())
      return std::nullopt;
    return swapped.last - swapped.first < as_read.last - as_read.first;
  }

  void resolve_day_month_order(std::optional<bool> chosen) {
    const std::optional<bool> common = common_day_first();
    TimeRange others = known_range();
    for (auto& [file, lines] : by_file_) {
      if (!has(lines, DayOrder::open)) continue;
      TimeRange as_read;
      TimeRange swapped;
      for (const LockEvent* event : lines) {
        as_read.add(event->time);
        swapped.add(event->time + Duration(event->open.swap));
      }
      bool day_first = has(lines, DayOrder::day_first);
      const bool order_known = chosen || day_first || has(lines, DayOrder::month_first);
      if (chosen) day_first = *chosen;
      if (!order_known && common) {
        day_first = *common;
        const TimeRange& taken = day_first ? swapped : as_read;
        const TimeRange& other = day_first ? as_read : swapped;
        if (!others.is_empty() && taken.gap_to(others) > one_day &&
            other.gap_to(others) < one_day) {
          log_.ambiguities.push_back(
              fmt::format("{} is of the same day as the others only if its dates are written in "
                          "another order than theirs; if they are not, add --dates {}",
                          files_[file], day_first ? "day-first" : "month-first"));
        }
      } else if (!order_known && !others.is_empty()) {
        day_first = swapped.gap_to(others) < as_read.gap_to(others);
      } else if (!order_known) {
        day_first = swapped.last - swapped.first < as_read.last - as_read.first;
      }
      for (LockEvent* event : lines) {
        if (day_first) event->time += Duration(event->open.swap);
        event->open.order = DayOrder::settled;
      }
      others.add(range_of(lines));  // the next file may be close to this one
      if (order_known) continue;
      note(fmt::format(
          "{}: the {} is taken to stand first in its dates, so that they begin with {}; "
          "else add --dates {}",
          files_[file], day_first ? "day" : "month", day_of(range_of(lines).first),
          day_first ? "month-first" : "day-first"));
    }
  }

  void resolve_years() {
    const TimeRange others = known_range();
    if (others.is_empty()) return;
    for (auto& [file, lines] : by_file_) {
      if (!has(lines, DateParts::without_year)) continue;
      const TimeRange logged = range_of(lines);
      std::pair<Duration, int> nearest(Duration::max(), 0);
      for (int year = year_of(others.first) - 1; year <= year_of(others.last) + 1; ++year) {
        const int later = year - year_of(logged.first);
        const TimeRange shifted{years_later(logged.first, later), years_later(logged.last, later)};
        const std::pair<Duration, int> one(shifted.gap_to(others), later);
        nearest = std::min(nearest, one);
      }
      for (LockEvent* event : lines) {
        if (event->open.day != DateParts::without_year) continue;
        event->time = years_later(event->time, nearest.second);
        event->open.day = DateParts::whole;
      }
      note(fmt::format("{} names no year: it is taken for {}, as in the others", files_[file],
                       year_of(range_of(lines).first)));
    }
  }

  void resolve_days() {
    TimeRange others = known_range();
    for (const auto& [file, lines] : by_file_) {
      if (others.is_empty() && has(lines, DateParts::without_year)) others = range_of(lines);
    }
    const bool dated = !others.is_empty();
    for (auto& [file, lines] : by_file_) {
      if (!has(lines, DateParts::none)) continue;
      const TimeRange logged = range_of(lines);
      if (!dated && others.is_empty()) {
        others = logged;
        continue;
      }
      const auto first_day = std::chrono::floor<days>(others.first - logged.first) - days(1);
      std::pair<Duration, Duration> nearest(Duration::max(), 0);  // gap, shift
      std::size_t within = 0;
      for (Duration by = first_day; by <= others.last - logged.first + one_day; by += one_day) {
        const std::pair<Duration, Duration> one(logged.shifted(by).gap_to(others), by);
        if (one.first < std::chrono::hours(1)) ++within;
        nearest = std::min(nearest, one);
        if (within > 1) break;
      }
      if (dated && within > 1) {
        log_.ambiguities.push_back(fmt::format(
            "{} names no day, and the other files tell of several: it can't be put beside them",
            files_[file]));
        log_.unsettled.push_back({.file = file, .why = log_.ambiguities.back()});
      }
      // If no file has a date, shift only a file that follows shortly after midnight.
      if (!dated && nearest.first > logged.gap_to(others) / 12) continue;
      for (LockEvent* event : lines) event->time += nearest.second;
      if (!dated) others.add(range_of(lines));
      if (dated && within < 2) {
        note(fmt::format("{} names no day: it is taken for {}, as in the others", files_[file],
                         day_of(range_of(lines).first)));
      }
    }
  }

  void check_time_zones() {
    std::set<std::string> unknown;
    std::set<std::size_t> unknown_zone_files;
    std::set<std::size_t> zoned;
    std::set<std::size_t> unzoned;
    bool others = false;
    for (const LockEvent& event : log_.events) {
      if (event.time == WorldTime{}) continue;
      if (!event.open.zone.empty()) {
        unknown.insert(event.open.zone);
        unknown_zone_files.insert(event.at.file);
      } else {
        others = true;
        (event.open.zoned ? zoned : unzoned).insert(event.at.file);
      }
    }
    if (!unknown.empty() && (others || unknown.size() > 1)) {
      log_.ambiguities.push_back(fmt::format(
          "how far {} is from UTC is not known, or has several answers: such times can't be put "
          "beside others",
          *unknown.begin()));
      for (const std::size_t file : unknown_zone_files) {
        log_.unsettled.push_back({.file = file, .why = log_.ambiguities.back()});
      }
    }
    for (const std::size_t file : unzoned) {
      if (zoned.empty() || zoned.contains(file)) continue;
      note(fmt::format("{} names no time zone, and others do: its times are taken for UTC",
                       files_[file]));
      TimeRange named;
      for (const std::size_t other : zoned) named.add(range_of(by_file_[other]));
      if (!overlaps_in_another_zone(range_of(by_file_[file]), named)) continue;
      log_.ambiguities.push_back(fmt::format(
          "{} names no time zone: in UTC it is of another time than the files that name "
          "theirs, and in another zone it may be of the same",
          files_[file]));
    }
  }

  /// Logs of one incident should overlap in time. Returns true if these do not overlap in UTC, but
  /// would in another time zone.
  static bool overlaps_in_another_zone(const TimeRange& unzoned, const TimeRange& zoned) {
    constexpr Duration half_hour = std::chrono::minutes(30);
    if (unzoned.gap_to(zoned) == Duration(0)) return false;
    for (int i = -28; i <= 28; ++i) {
      if (unzoned.shifted(i * half_hour).gap_to(zoned) == Duration(0)) return true;
    }
    return false;
  }

  static std::string day_of(WorldTime time) { return format_timestamp(nanos(time)).substr(0, 10); }

  void note(std::string text) { log_.notes.push_back(std::move(text)); }

  LockLog& log_;
  const std::vector<std::string>& files_;
  std::map<std::size_t, EventList> by_file_;
};

/// Whether all dates are complete and unambiguous, and either all or none have a time zone.
bool has_complete_timestamps(const LockLog& log) {
  return std::ranges::all_of(log.events, [&](const LockEvent& event) {
    return event.time != WorldTime{} && event.open.day == DateParts::whole &&
           event.open.order == DayOrder::settled && event.open.zone.empty() &&
           event.open.zoned == log.events.front().open.zoned;
  });
}

}  // namespace

void infer_dates(LockLog& log, const std::vector<std::string>& files,
                 std::optional<bool> day_first) {
  if (!has_complete_timestamps(log)) DateResolver(log, files).resolve(day_first);
}

}  // namespace lockstep
