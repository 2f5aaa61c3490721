#include "formats/logs/timelines.hpp"

#include <fmt/core.h>

#include <chrono>
#include <set>

#include "formats/logs/event_log.hpp"
#include "formats/text/shell_word.hpp"

namespace lockstep {
namespace {

constexpr Duration one_day = std::chrono::days(1);
constexpr int default_year = 1972;  // of parse_timestamp

std::chrono::year_month_day date_of(WorldTime time) {
  return std::chrono::sys_days(std::chrono::floor<std::chrono::days>(time.time_since_epoch()));
}

int year_of(WorldTime time) {
  return static_cast<int>(date_of(time).year());
}

/// February 29 becomes March 1 if the target year is not a leap year.
WorldTime years_later(WorldTime time, int count) {
  if (count == 0) return time;
  const std::chrono::year_month_day date = date_of(time);
  const int year = std::clamp(year_of(time) + count, 1960, 2200);  // WorldTime ends in 2262
  const std::chrono::sys_days later(std::chrono::year(year) / date.month() / date.day());
  return time + (later - std::chrono::sys_days(date));
}

std::string day_of(WorldTime time) {
  return format_timestamp(nanos(time)).substr(0, 10);
}

/// Daylight saving time ends on the last Sunday of October in Europe, and on the first Sunday of
/// November in America. One hour of that night occurs twice.
bool is_in_repeated_hour(WorldTime time) {
  using namespace std::chrono;
  const year_month_day date = date_of(time);
  const auto hour = time.time_since_epoch() % one_day / hours(1);
  const bool europe = date.month() == October && date.day() > day(24);
  const bool america = date.month() == November && date.day() < day(8);
  return weekday(sys_days(date)) == Sunday && (europe || america) && hour >= 1 && hour < 3;
}

/// Whether times that start at `first` look like the time since a program started: 00:00:03,
/// Jan 1 00:00:03, or a date in 1970.
bool starts_near_zero(WorldTime first, const TimestampAmbiguity& form) {
  using namespace std::chrono;
  switch (form.day) {
    case DateParts::none: return !form.zoned && !form.twelve_hour && first < WorldTime(hours(1));
    case DateParts::without_year:
      return date_of(first) == year(default_year) / January / 1 &&
             first.time_since_epoch() % one_day < hours(1);
    case DateParts::whole: return year_of(first) <= 1970;
  }
  return false;
}

}  // namespace

std::uint32_t Timelines::timeline_of(std::uint32_t file, const std::string& host,
                                     const std::optional<Timestamp>& time,
                                     std::optional<TimeZone>* zone) {
  const Timestamp first = time.value_or(Timestamp{});
  const TimestampAmbiguity& form = first.open;
  const auto [format, is_new] = format_numbers_.try_emplace(
      {file, time.has_value(), form.day, form.zoned, form.twelve_hour, form.zone}, formats_.size());
  if (is_new) {
    formats_.push_back({file, time.has_value(), form, first.utc_offset_minutes});
    if (!form.zoned && zone->has_value()) formats_.back().zone = &zone->value();
  }
  const auto timeline = timeline_numbers_.try_emplace({format->second, host}, timelines_.size());
  if (timeline.second) timelines_.push_back({format->second});
  return timeline.first->second;
}

void Timelines::observe(std::uint32_t number, const Timestamp& time, StoredEvent& event) {
  constexpr int max_days = 10'000;
  Timeline& timeline = timelines_[number];
  Format& format = formats_[timeline.format];
  event.time = WorldTime(Duration(time.ns));
  const Duration back = timeline.previous.value_or(event.time) - event.time;
  if (time.open.day == DateParts::none && back > one_day / 2 && timeline.days < max_days)
    ++timeline.days;
  if (!time.open.zoned && back > std::chrono::minutes(1) && back <= std::chrono::hours(1)) {
    timeline.after_clock_change |=
        is_in_repeated_hour(event.time) && is_in_repeated_hour(event.time + back);
  }
  timeline.previous = event.time;
  event.time += timeline.days * one_day;
  if (time.open.day == DateParts::without_year) {  // the year that is nearest to the line before
    const WorldTime previous = format.previous.value_or(event.time);
    event.time = years_later(event.time, year_of(previous) - default_year);
    if (event.time - previous > 183 * one_day) event.time = years_later(event.time, -1);
    if (previous - event.time > 183 * one_day) event.time = years_later(event.time, 1);
    format.previous = event.time;
  }
  event.after_clock_change = timeline.after_clock_change;
  event.day_first_days = static_cast<std::int16_t>(Duration(time.open.swap) / one_day);
  event.year_first_days = static_cast<std::int16_t>(Duration(time.open.year_swap) / one_day);
  format.orders[static_cast<std::size_t>(time.open.order)] = true;
  format.may_be_year_first |= time.open.year_swap != 0;
  for (const auto& [reading, shift] : {std::pair(as_parsed, std::int64_t{0}),
                                       {day_first, time.open.swap},
                                       {year_first, time.open.year_swap}}) {
    format.ranges[reading].add({event.time + Duration(shift), event.time + Duration(shift)});
  }
}

WorldTime Timelines::adjusted(const Format& format, WorldTime time, bool after_clock_change) {
  time = years_later(time, format.years) + format.shift;
  if (format.zone != nullptr) return time - format.zone->offset_of(time, after_clock_change);
  return time + std::chrono::hours(after_clock_change ? 1 : 0);
}

WorldTime Timelines::final_time(std::uint32_t timeline, const StoredEvent& event) {
  const Format& format = formats_[timelines_[timeline].format];
  const int days = format.reading == day_first    ? event.day_first_days
                   : format.reading == year_first ? event.year_first_days
                                                  : 0;
  return format.timed ? adjusted(format, event.time + days * one_day, event.after_clock_change)
                      : WorldTime{};
}

TimeRange Timelines::range_of(const Format& format) {
  const TimeRange& range = format.ranges[format.reading];
  return {adjusted(format, range.first, false), adjusted(format, range.last, false)};
}

std::vector<Timelines::Format*> Timelines::used_formats() {
  std::vector<Format*> used;
  for (Format& format : formats_) {
    if (format.used && format.timed) used.push_back(&format);
  }
  return used;
}

TimeRange Timelines::range_of_file(std::size_t file) {
  TimeRange range;
  for (const Format* format : used_formats()) {
    if (format->file == file) range.add(range_of(*format));
  }
  return range;
}

TimeRange Timelines::range_where(bool (*wanted)(const Format&)) {
  TimeRange range;
  for (const Format* format : used_formats()) {
    if (wanted(*format)) range.add(range_of(*format));
  }
  return range;
}

void Timelines::resolve(LogEvents& log, std::optional<bool> chosen_day_first) {
  check_formats(log);
  resolve_date_order(log, chosen_day_first);
  resolve_years(log);
  resolve_days(log);
  check_zones(log);
  check_elapsed_times(log);
  if (const std::vector<Format*> used = used_formats(); !used.empty()) {
    const Format& first = *used.front();
    const Duration offset =
        first.zone == nullptr ? Duration() : first.zone->offset_of(range_of(first).first, false);
    log.report.utc_offset_minutes =
        first.utc_offset_minutes.value_or(static_cast<int>(offset / std::chrono::minutes(1)));
  }
  if (std::ranges::any_of(timelines_, &Timeline::after_clock_change)) {
    log.report.notes.emplace_back(
        "a clock goes back by an hour as daylight saving time ends; the lines after that count as "
        "later");
  }
}

/// The lines with which one writer acquires and releases locks must have one format of time.
void Timelines::check_formats(LogEvents& log) {
  std::map<std::pair<std::uint32_t, std::string_view>, const LineKind*> writers;
  std::set<std::uint32_t> files;
  for (const LineKind& kind : log.kinds) {
    Format& format = formats_[timelines_[kind.timeline].format];
    if (!kind.is_operation() || log.files[kind.file].skipped) continue;
    format.used = true;
    files.insert(kind.file);
    if (kind.first.act == LockAct::refused || kind.pattern->origin == EventPattern::Origin::server)
      continue;
    const LineKind*& first = writers.try_emplace({kind.file, kind.first.host}, &kind).first->second;
    if (first == nullptr || timelines_[first->timeline].format == timelines_[kind.timeline].format)
      continue;
    log.doubt(fmt::format("lines {} and {} of {} have different time formats; specify one, as in "
                          "--time-format '%Y-%m-%d %H:%M:%S.%f'",
                          first->first.at.line, kind.first.at.line, log.files[kind.file].path),
              true);
    first = nullptr;
  }
  for (Format& format : formats_) {
    if (format.used && !format.timed && files.size() > 1) {
      log.doubt(fmt::format("{} has lines about locks without a readable timestamp, and files are "
                            "merged by time; --time-format must match their times",
                            log.files[format.file].path),
                true);
    }
    // A part of a rotated log may have only unrelated lines.
    if (!log.files[format.file].skipped && files.insert(format.file).second)
      format.used = format.timed;
  }
}

/// Assumes that all files use the same order of day and month. If no file shows the order and all
/// dates are ambiguous, chooses the order that puts them closest together.
std::optional<bool> Timelines::common_day_first() {
  std::set<bool> known;
  std::size_t ambiguous = 0;
  std::array<TimeRange, 2> ranges;
  for (const Format* format : used_formats()) {
    if (format->has(DayOrder::day_first) || format->has(DayOrder::month_first)) {
      known.insert(format->has(DayOrder::day_first));
    } else if (format->has(DayOrder::open)) {
      ++ambiguous;
      for (const Reading reading : {as_parsed, day_first})
        ranges[reading].add(format->ranges[reading]);
    }
  }
  if (known.size() == 1) return *known.begin();
  const bool has_certain =
      !range_where([](const Format& one) { return one.is_certain(); }).is_empty();
  if (ambiguous < 2 || !known.empty() || has_certain) return std::nullopt;
  return ranges[day_first].last - ranges[day_first].first <
         ranges[as_parsed].last - ranges[as_parsed].first;
}

void Timelines::resolve_date_order(LogEvents& log, std::optional<bool> chosen) {
  constexpr int recent_year = 2026;  // 26/12/04 is more likely in 2026 than in 2004
  const std::optional<bool> common = common_day_first();
  TimeRange others = range_where([](const Format& one) { return one.is_certain(); });
  for (Format* format : used_formats()) {
    if (format->form.day != DateParts::whole || format->is_certain()) continue;
    const std::string& path = log.files[format->file].path;
    const auto distance = [&](Reading reading) {
      const TimeRange& range = format->ranges[reading];
      return std::tuple(others.is_empty() ? Duration() : range.gap_to(others),
                        range.last - range.first, std::abs(year_of(range.first) - recent_year));
    };
    const bool is_shown = format->has(DayOrder::day_first) || format->has(DayOrder::month_first);
    const bool is_year_open = format->may_be_year_first && !chosen && !format->has(DayOrder::open);
    const bool is_day_first = chosen ? *chosen
                              : is_shown
                                  ? format->has(DayOrder::day_first)
                                  : common.value_or(distance(day_first) < distance(as_parsed));
    const Reading other = is_day_first ? as_parsed : day_first;
    format->reading = is_day_first ? day_first : as_parsed;
    if (is_year_open) {
      if (distance(year_first) < distance(day_first)) format->reading = year_first;
      log.report.notes.push_back(
          fmt::format("the dates of {} are read with the {} first, so they start on {}; otherwise "
                      "add --time-format",
                      path, format->reading == year_first ? "year" : "day",
                      day_of(format->ranges[format->reading].first)));
    } else if (!chosen && !is_shown) {
      const char* const option = is_day_first ? "month-first" : "day-first";
      if (std::get<0>(distance(format->reading)) > one_day &&
          std::get<0>(distance(other)) < one_day) {
        log.doubt(
            fmt::format("{} covers the same day as the other files only if it orders day and month "
                        "differently; if it does not, add --dates {}",
                        path, is_day_first ? "day-first" : "month-first"));
      }
      log.report.notes.push_back(
          fmt::format("the dates of {} are read with the {} first, so they start on {}; otherwise "
                      "add --dates {}",
                      path, is_day_first ? "day" : "month",
                      day_of(format->ranges[format->reading].first), option));
    }
    others.add(range_of(*format));  // the next file may be close to this one
  }
}

void Timelines::resolve_years(LogEvents& log) {
  TimeRange others =
      range_where([](const Format& one) { return one.form.day == DateParts::whole; });
  const bool is_dated = !others.is_empty();
  for (Format* format : used_formats()) {
    if (format->form.day != DateParts::without_year) continue;
    const TimeRange logged = format->ranges[as_parsed];
    if (others.is_empty()) others = logged;
    std::pair<Duration, int> nearest(Duration::max(), 0);
    for (int year = year_of(others.first) - 1; year <= year_of(others.last) + 1; ++year) {
      const int later = year - year_of(logged.first);
      const TimeRange shifted{years_later(logged.first, later), years_later(logged.last, later)};
      nearest = std::min(nearest, {shifted.gap_to(others), later});
    }
    format->years = nearest.second;
    if (!is_dated) continue;
    log.report.notes.push_back(fmt::format("{} has no year; {} is assumed, as in the other files",
                                           log.files[format->file].path,
                                           year_of(range_of(*format).first)));
  }
}

void Timelines::resolve_days(LogEvents& log) {
  TimeRange others = range_where([](const Format& one) { return one.form.day != DateParts::none; });
  const bool is_dated = !others.is_empty();
  for (Format* format : used_formats()) {
    if (format->form.day != DateParts::none) continue;
    const LogFile& file = log.files[format->file];
    const TimeRange logged = range_of(*format);
    if (others.is_empty()) others = logged;
    std::pair<Duration, Duration> nearest(Duration::max(), 0);  // gap, shift
    std::size_t fitting_days = 0;
    for (Duration by = std::chrono::floor<std::chrono::days>(others.first - logged.first) - one_day;
         by <= others.last - logged.first + one_day && fitting_days < 2; by += one_day) {
      const Duration gap = logged.shifted(by).gap_to(others);
      if (gap < std::chrono::hours(1)) ++fitting_days;
      nearest = std::min(nearest, {gap, by});
    }
    // If no file has a date, shift only a file that follows shortly after midnight.
    if (is_dated || nearest.first < logged.gap_to(others) / 12) format->shift = nearest.second;
    if (!is_dated) {
      others.add(range_of(*format));
    } else if (fitting_days > 1) {
      const std::string why =
          fmt::format("{} has no date, and the other files cover several days", file.path);
      log.doubt(why);
      log.report.unsettled.push_back({.file = file.source, .why = why});
    } else {
      log.report.notes.push_back(fmt::format("{} has no date; {} is assumed, as in the other files",
                                             file.path, day_of(range_of(*format).first)));
    }
  }
}

/// Each process counts elapsed times from its own start, so they cannot order two processes. Times
/// just after midnight look the same, and count as clock times if another log leads up to them.
void Timelines::check_elapsed_times(LogEvents& log) {
  std::set<std::pair<std::uint32_t, std::string_view>> clocks;
  for (const LineKind& kind : log.kinds) {
    if (kind.is_operation() && kind.pattern->origin != EventPattern::Origin::server) {
      clocks.emplace(kind.timeline, kind.first.process);
    }
  }
  if (clocks.size() < 2) return;
  const TimeRange clock_times = range_where([](const Format& one) {
    return one.zone != nullptr || !starts_near_zero(one.ranges[as_parsed].first, one.form);
  });
  for (const Format* format : used_formats()) {
    if (!clock_times.is_empty() && range_of(*format).gap_to(clock_times) < std::chrono::hours(1)) {
      continue;
    }
    if (format->zone != nullptr ||
        !starts_near_zero(format->ranges[as_parsed].first, format->form)) {
      continue;
    }
    return log.doubt(
        fmt::format("the times in {} start near zero, so they may count from each process's own "
                    "start{}",
                    log.files[format->file].path,
                    format->form.zoned ? "" : "; if they are clock times, add --time-zone"),
        true);
  }
}

void Timelines::check_zones(LogEvents& log) {
  const std::vector<Format*> used = used_formats();
  const TimeRange zoned =
      range_where([](const Format& one) { return one.form.zoned || one.zone != nullptr; });
  for (const Format* format : used) {
    if (format->form.zoned || format->zone != nullptr) continue;
    const LogFile& file = log.files[format->file];
    const std::string option = "--time-zone " + shell_word(file.path + "=") + "ZONE";
    const std::string& name = format->form.zone;
    if (!name.empty()) {
      if (std::ranges::all_of(used, [&](const Format* one) { return one->form.zone == name; }))
        continue;
      const std::string why = fmt::format(
          "the zone {} in {} is unknown or has several meanings; add {}", name, file.path, option);
      log.doubt(why);
      log.report.unsettled.push_back({.file = file.source, .why = why});
    } else if (!zoned.is_empty()) {
      add_note(log.report,
               fmt::format("{} has no time zone, and other files do; UTC is assumed", file.path));
      // The logs of one incident should cover the same period.
      const TimeRange range = range_of(*format);
      bool fits_elsewhere = false;
      for (int i = -28; i <= 28; ++i) {
        fits_elsewhere |= range.shifted(i * std::chrono::minutes(30)).gap_to(zoned) == Duration(0);
      }
      if (range.gap_to(zoned) == Duration(0) || !fits_elsewhere) continue;
      log.doubt(
          fmt::format("{} has no time zone, and covers the same period as the other files only if "
                      "it is not in UTC; add {}",
                      file.path, option));
    }
  }
}

}  // namespace lockstep
