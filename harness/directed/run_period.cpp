#include "harness/directed/run_period.hpp"

#include <algorithm>

#include "harness/directed/orders.hpp"

namespace lockstep::directed {
namespace {

using std::chrono::microseconds;

/// Linux's coarse clocks lag by up to one tick, and a store is read a little after `read_at`.
constexpr microseconds clock_tolerance = 10ms;

struct OffsetRange {
  microseconds least{};
  microseconds most{};
};

/// The constants that the program may have added to its reading of the clock.
OffsetRange offsets_of(const StoredTime& stored, ClockReading reading) {
  const RunPeriod& period = stored.period;
  const microseconds first =
      reading == ClockReading::during_units ? period.from : period.simulation_start;
  const OffsetRange value =
      stored.time ? OffsetRange{stored.time->value - stored.time->resolution,
                                stored.time->value + stored.time->resolution}
                  : OffsetRange{std::chrono::floor<std::chrono::seconds>(period.from), period.to};
  return {value.least - period.to - clock_tolerance, value.most - first + clock_tolerance};
}

}  // namespace

std::optional<RunPeriod> period_of(const Outcome& outcome) {
  const UnitLog& log = unit_log_of(outcome);
  const std::size_t first = order_in(outcome.scenario).compared_from;
  if (first >= log.units.size() || log.units[first].from == never || log.read_at == never)
    return std::nullopt;
  const EventLog& events = *outcome.record.events;
  const auto event = std::ranges::find_if(events.events, [&](const Event& one) {
    return events.is_from_application(one) && one.clock != WallTime();
  });
  if (event == events.events.end()) return std::nullopt;
  const auto on_clock = [&](WorldTime at) {
    return std::chrono::floor<microseconds>(event->clock.time_since_epoch() + (at - event->sent));
  };
  return RunPeriod{on_clock(WorldTime()), on_clock(log.units[first].from), on_clock(log.read_at)};
}

bool are_alike(const StoredTime& one, const StoredTime& other, ClockReading reading) {
  constexpr microseconds day = 24h;
  const OffsetRange first = offsets_of(one, reading);
  const OffsetRange second = offsets_of(other, reading);
  const OffsetRange distance{first.least - second.most, first.most - second.least};
  if ((!one.time || one.time->has_date) && (!other.time || other.time->has_date))
    return distance.least <= 0us && distance.most >= 0us;
  const microseconds beyond_whole_days = (distance.most % day + day) % day;
  return beyond_whole_days <= distance.most - distance.least;
}

}  // namespace lockstep::directed
