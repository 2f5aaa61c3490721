#pragma once
// Puts the timestamps of all files on one timeline. A timestamp may lack the year, the date or the
// zone, or have an ambiguous date such as 5/12. The lines of one file that have one format are all
// read in the same way.

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "formats/logs/event_spool.hpp"
#include "formats/time/time_zone.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {

struct LogEvents;

struct TimeRange {
  WorldTime first = WorldTime::max();
  WorldTime last = WorldTime::min();

  bool is_empty() const { return first > last; }
  void add(const TimeRange& other) {
    first = std::min(first, other.first);
    last = std::max(last, other.last);
  }
  Duration gap_to(const TimeRange& other) const {
    return std::max({Duration(0), other.first - last, first - other.last});
  }
  TimeRange shifted(Duration by) const { return {first + by, last + by}; }
};

class Timelines {
 public:
  /// Returns the number for the lines of this file and host that have this format.
  std::uint32_t timeline_of(std::uint32_t file, const std::string& host,
                            const std::optional<Timestamp>& time, std::optional<TimeZone>* zone);
  /// Sets the event's time. Call it for each line in order, because a time that jumps back may have
  /// passed midnight, New Year or the end of daylight saving time.
  void observe(std::uint32_t timeline, const Timestamp& time, StoredEvent& event);

  /// Completes the dates from the other files. Adds a note for each assumption, and a doubt for
  /// what stays open. `day_first`, if set, decides the order of 5/12/24.
  void resolve(LogEvents& log, std::optional<bool> day_first);

  // The following need `resolve` first.
  WorldTime final_time(std::uint32_t timeline, const StoredEvent& event);
  /// Whether the file's lines about locks have this format, so that the times can be compared.
  bool is_used(std::uint32_t timeline) const { return formats_[timelines_[timeline].format].used; }
  TimeRange range_of_file(std::size_t file);
  /// Whether the times are in some zone that neither the lines nor the user name.
  bool is_local(std::uint32_t timeline) const {
    const Format& format = formats_[timelines_[timeline].format];
    return !format.form.zoned && format.zone == nullptr;
  }

 private:
  enum Reading : std::uint8_t { as_parsed, day_first, year_first };
  struct Format {
    std::uint32_t file = 0;
    bool timed = false;
    TimestampAmbiguity form{};
    std::optional<int> utc_offset_minutes{};
    TimeZone* zone = nullptr;
    std::array<TimeRange, 3> ranges{};  // by reading
    std::array<bool, 4> orders{};       // by DayOrder: whether a line has it
    bool may_be_year_first = false;
    std::optional<WorldTime> previous{};
    bool used = false;
    Reading reading = as_parsed;
    int years = 0;
    Duration shift{};

    bool has(DayOrder order) const { return orders[static_cast<std::size_t>(order)]; }
    bool is_certain() const {
      return form.day == DateParts::whole && !has(DayOrder::open) && !may_be_year_first;
    }
  };
  struct Timeline {
    std::uint32_t format = 0;
    std::optional<WorldTime> previous{};
    int days = 0;
    bool after_clock_change = false;
  };

  static WorldTime adjusted(const Format& format, WorldTime time, bool after_clock_change);
  static TimeRange range_of(const Format& format);
  std::vector<Format*> used_formats();
  TimeRange range_where(bool (*wanted)(const Format&));
  void check_formats(LogEvents& log);
  std::optional<bool> common_day_first();
  void resolve_date_order(LogEvents& log, std::optional<bool> chosen);
  void resolve_years(LogEvents& log);
  void resolve_days(LogEvents& log);
  void check_zones(LogEvents& log);
  void check_elapsed_times(LogEvents& log);

  std::map<std::tuple<std::uint32_t, bool, DateParts, bool, bool, std::string>, std::uint32_t>
      format_numbers_;
  std::map<std::pair<std::uint32_t, std::string>, std::uint32_t> timeline_numbers_;
  std::vector<Format> formats_;
  std::vector<Timeline> timelines_;
};

}  // namespace lockstep
