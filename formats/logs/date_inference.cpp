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
constexpr int most_days = 10'000;  // that a file may go on for: beyond 2262 there is no WorldTime
constexpr int most_years = 50;

struct Range {
  WorldTime first = WorldTime::max();
  WorldTime last = WorldTime::min();

  bool is_empty() const { return first > last; }
  void add(WorldTime time) {
    first = std::min(first, time);
    last = std::max(last, time);
  }
  void add(const Range& other) {
    first = std::min(first, other.first);
    last = std::max(last, other.last);
  }
  Duration gap_to(const Range& other) const {
    return std::max({Duration(0), other.first - last, first - other.last});
  }
  Range moved(Duration by) const { return {first + by, last + by}; }
};

int year_of(WorldTime time) {
  const std::chrono::sys_days day(std::chrono::floor<days>(std::chrono::nanoseconds(nanos(time))));
  return static_cast<int>(std::chrono::year_month_day(day).year());
}

/// The same day and time so many years later; of 29 February the day after it where there is none.
WorldTime years_later(WorldTime time, int count) {
  const std::chrono::nanoseconds since(nanos(time));
  const auto day = std::chrono::floor<days>(since);
  const std::chrono::year_month_day date{std::chrono::sys_days(day)};
  const std::chrono::sys_days later(date + years(count));
  return WorldTime(Duration((later.time_since_epoch() + (since - day)).count()));
}

/// The events of one machine in one file, in the order of their lines.
using Lines = std::vector<LockEvent*>;

class Calendar {
 public:
  Calendar(LockLog& log, const std::vector<std::string>& files) : log_(log), files_(files) {
    pass_new_year();
    std::map<std::pair<std::size_t, std::string>, Lines> machines;
    for (LockEvent& event : log.events) {
      machines[{event.at.file, event.host}].push_back(&event);
      by_file_[event.at.file].push_back(&event);
    }
    for (auto& [name, lines] : machines) {
      sort_stably(lines,
                  [](const LockEvent* a, const LockEvent* b) { return a->at.byte < b->at.byte; });
      pass_midnight(lines);
    }
  }

  void settle(std::optional<bool> day_first) {
    settle_months(day_first);
    settle_years();
    settle_days();
    tell_zones();
  }

 private:
  /// Without years, what is of late December and of early January is of two, whichever file or
  /// machine tells it: so all of it is of a few weeks.
  void pass_new_year() {
    constexpr Duration few_weeks = days(60);
    Lines lines;
    for (LockEvent& event : log_.events) {
      if (event.open.day == ClockDay::without_year) lines.push_back(&event);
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

  /// A clock that goes back by half a day shows the next one; one without a year, the next year.
  static void pass_midnight(const Lines& lines) {
    int later = 0;
    std::optional<WorldTime> before;
    for (LockEvent* event : lines) {
      const bool of_day = event->open.day == ClockDay::none;
      if (event->open.day == ClockDay::whole) continue;
      const WorldTime told = event->time;
      const bool anew = before && *before - told > (of_day ? one_day / 2 : 180 * one_day);
      if (anew && later < (of_day ? most_days : most_years)) ++later;
      before = told;
      event->time = of_day ? told + later * one_day : years_later(told, later);
    }
  }

  static Range range_of(const Lines& lines) {
    Range range;
    for (const LockEvent* event : lines) range.add(event->time);
    return range;
  }

  /// What is sure of all files: whole dates that can be read in one way.
  Range sure() const {
    Range range;
    for (const LockEvent& event : log_.events) {
      const bool is_sure = event.open.day == ClockDay::whole && event.time != WorldTime{} &&
                           event.open.order != DayOrder::open;
      if (is_sure) range.add(event.time);
    }
    return range;
  }

  static bool has(const Lines& lines, ClockDay day) {
    return std::any_of(lines.begin(), lines.end(),
                       [&](const LockEvent* event) { return event->open.day == day; });
  }
  static bool has(const Lines& lines, DayOrder order) {
    return std::any_of(lines.begin(), lines.end(),
                       [&](const LockEvent* event) { return event->open.order == order; });
  }

  /// Programs write dates as their neighbours do: what one file tells counts for all, and where
  /// none does and all are open, the order that puts them nearest together.
  std::optional<bool> order_of_all() const {
    std::set<bool> told;
    std::size_t open = 0;
    Range as_read;
    Range swapped;
    for (const auto& [file, lines] : by_file_) {
      const bool day_first = has(lines, DayOrder::day_first);
      if (day_first || has(lines, DayOrder::month_first)) {
        told.insert(day_first);
      } else if (has(lines, DayOrder::open)) {
        ++open;
        for (const LockEvent* event : lines) {
          as_read.add(event->time);
          swapped.add(event->time + Duration(event->open.swap));
        }
      }
    }
    if (told.size() == 1) return *told.begin();
    if (open < 2 || !told.empty() || !sure().is_empty()) return std::nullopt;
    return swapped.last - swapped.first < as_read.last - as_read.first;
  }

  void settle_months(std::optional<bool> chosen) {
    const std::optional<bool> common = order_of_all();
    Range others = sure();
    for (auto& [file, lines] : by_file_) {
      if (!has(lines, DayOrder::open)) continue;
      Range as_read;
      Range swapped;
      for (const LockEvent* event : lines) {
        as_read.add(event->time);
        swapped.add(event->time + Duration(event->open.swap));
      }
      bool day_first = has(lines, DayOrder::day_first);
      const bool told = chosen || day_first || has(lines, DayOrder::month_first);
      if (chosen) day_first = *chosen;
      if (!told && common) {
        day_first = *common;
        const Range& taken = day_first ? swapped : as_read;
        const Range& other = day_first ? as_read : swapped;
        if (!others.is_empty() && taken.gap_to(others) > one_day &&
            other.gap_to(others) < one_day) {
          log_.doubts.push_back(
              fmt::format("{} is of the same day as the others only if its dates are written in "
                          "another order than theirs; if they are not, add --dates {}",
                          files_[file], day_first ? "day-first" : "month-first"));
        }
      } else if (!told && !others.is_empty()) {
        day_first = swapped.gap_to(others) < as_read.gap_to(others);
      } else if (!told) {
        day_first = swapped.last - swapped.first < as_read.last - as_read.first;
      }
      for (LockEvent* event : lines) {
        if (day_first) event->time += Duration(event->open.swap);
        event->open.order = DayOrder::settled;
      }
      others.add(range_of(lines));  // the next file may be near to this one
      if (told) continue;
      note(fmt::format(
          "{}: the {} is taken to stand first in its dates, so that they begin with {}; "
          "else add --dates {}",
          files_[file], day_first ? "day" : "month", day_of(range_of(lines).first),
          day_first ? "month-first" : "day-first"));
    }
  }

  void settle_years() {
    const Range others = sure();
    if (others.is_empty()) return;
    for (auto& [file, lines] : by_file_) {
      if (!has(lines, ClockDay::without_year)) continue;
      const Range told = range_of(lines);
      std::pair<Duration, int> nearest(Duration::max(), 0);
      for (int year = year_of(others.first) - 1; year <= year_of(others.last) + 1; ++year) {
        const int later = year - year_of(told.first);
        const Range moved{years_later(told.first, later), years_later(told.last, later)};
        const std::pair<Duration, int> one(moved.gap_to(others), later);
        nearest = std::min(nearest, one);
      }
      for (LockEvent* event : lines) {
        if (event->open.day != ClockDay::without_year) continue;
        event->time = years_later(event->time, nearest.second);
        event->open.day = ClockDay::whole;
      }
      note(fmt::format("{} names no year: it is taken for {}, as in the others", files_[file],
                       year_of(range_of(lines).first)));
    }
  }

  void settle_days() {
    Range others = sure();
    for (const auto& [file, lines] : by_file_) {
      if (others.is_empty() && has(lines, ClockDay::without_year)) others = range_of(lines);
    }
    const bool dated = !others.is_empty();
    for (auto& [file, lines] : by_file_) {
      if (!has(lines, ClockDay::none)) continue;
      const Range told = range_of(lines);
      if (!dated && others.is_empty()) {
        others = told;
        continue;
      }
      const auto first_day = std::chrono::floor<days>(others.first - told.first) - days(1);
      std::pair<Duration, Duration> nearest(Duration::max(), 0);  // how near, moved by how much
      std::size_t within = 0;
      for (Duration by = first_day; by <= others.last - told.first + one_day; by += one_day) {
        const std::pair<Duration, Duration> one(told.moved(by).gap_to(others), by);
        if (one.first < std::chrono::hours(1)) ++within;
        nearest = std::min(nearest, one);
        if (within > 1) break;
      }
      if (dated && within > 1) {
        log_.doubts.push_back(fmt::format(
            "{} names no day, and the other files tell of several: it can't be put beside them",
            files_[file]));
        log_.unsettled.push_back({.file = file, .why = log_.doubts.back()});
      }
      // Without any date, only what follows shortly behind midnight is of another day.
      if (!dated && nearest.first > told.gap_to(others) / 12) continue;
      for (LockEvent* event : lines) event->time += nearest.second;
      if (!dated) others.add(range_of(lines));
      if (dated && within < 2) {
        note(fmt::format("{} names no day: it is taken for {}, as in the others", files_[file],
                         day_of(range_of(lines).first)));
      }
    }
  }

  void tell_zones() {
    std::set<std::string> unknown;
    std::set<std::size_t> doubtful;
    std::set<std::size_t> zoned;
    std::set<std::size_t> bare;
    bool others = false;
    for (const LockEvent& event : log_.events) {
      if (event.time == WorldTime{}) continue;
      if (!event.open.zone.empty()) {
        unknown.insert(event.open.zone);
        doubtful.insert(event.at.file);
      } else {
        others = true;
        (event.open.zoned ? zoned : bare).insert(event.at.file);
      }
    }
    if (!unknown.empty() && (others || unknown.size() > 1)) {
      log_.doubts.push_back(fmt::format(
          "how far {} is from UTC is not known, or has several answers: such times can't be put "
          "beside others",
          *unknown.begin()));
      for (const std::size_t file : doubtful) {
        log_.unsettled.push_back({.file = file, .why = log_.doubts.back()});
      }
    }
    for (const std::size_t file : bare) {
      if (zoned.empty() || zoned.contains(file)) continue;
      note(fmt::format("{} names no time zone, and others do: its times are taken for UTC",
                       files_[file]));
      Range named;
      for (const std::size_t other : zoned) named.add(range_of(by_file_[other]));
      if (!meets_in_another_zone(range_of(by_file_[file]), named)) continue;
      log_.doubts.push_back(fmt::format(
          "{} names no time zone: in UTC it is of another time than the files that name "
          "theirs, and in another zone it may be of the same",
          files_[file]));
    }
  }

  /// Logs of one incident are of one time. These are not in UTC, but they would be elsewhere.
  static bool meets_in_another_zone(const Range& bare, const Range& zoned) {
    constexpr Duration half_hour = std::chrono::minutes(30);
    if (bare.gap_to(zoned) == Duration(0)) return false;
    for (int i = -28; i <= 28; ++i) {
      if (bare.moved(i * half_hour).gap_to(zoned) == Duration(0)) return true;
    }
    return false;
  }

  static std::string day_of(WorldTime time) { return clock_text(nanos(time)).substr(0, 10); }

  void note(std::string text) { log_.notes.push_back(std::move(text)); }

  LockLog& log_;
  const std::vector<std::string>& files_;
  std::map<std::size_t, Lines> by_file_;
};

/// Whole dates that can be read in one way, and all of them with a zone, or none.
bool is_settled(const LockLog& log) {
  return std::all_of(log.events.begin(), log.events.end(), [&](const LockEvent& event) {
    return event.time != WorldTime{} && event.open.day == ClockDay::whole &&
           event.open.order == DayOrder::settled && event.open.zone.empty() &&
           event.open.zoned == log.events.front().open.zoned;
  });
}

}  // namespace

void put_on_one_calendar(LockLog& log, const std::vector<std::string>& files,
                         std::optional<bool> day_first) {
  if (!is_settled(log)) Calendar(log, files).settle(day_first);
}

}  // namespace lockstep
