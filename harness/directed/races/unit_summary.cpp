#include "harness/directed/races/unit_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "core/lower_case.hpp"
#include "core/point.hpp"
#include "core/without_ids.hpp"

namespace lockstep::directed {
namespace {

bool takes_effect(const DataAccess& access) {
  return access.writes() && access.has_effect;
}

bool changes_data(const Event& event, const Background& background) {
  return std::ranges::any_of(event.accesses, [&](const DataAccess& access) {
    return takes_effect(access) && !background.objects.contains(without_ids(access.object));
  });
}

bool protects_its_data(const Event& read) {
  return read.name == "WATCH" || read.isolation >= Isolation::repeatable_read ||
         std::ranges::count(read.locks, LockOperation::Kind::acquire, &LockOperation::kind) > 0;
}

/// A key with a random name has another shape each time, so only its fixed beginning counts.
std::string stable_name(const Event& event, const DataAccess& access) {
  std::string name = without_ids(access.object);
  if (is_sql(event.protocol)) return name;
  constexpr std::size_t shortest_token = 16;
  const std::size_t last_part = access.object.size() - (access.object.find_last_of(":/") + 1);
  return last_part < shortest_token ? name : name.substr(0, name.find_last_of(":/") + 1);
}

void add_statement(const Event& event, const std::set<std::string>& written, UnitSummary& summary) {
  for (const DataAccess& access : event.accesses) {
    const std::string object = stable_name(event, access);
    if (!written.contains(object)) continue;
    const std::string statement = fmt::format(
        "{} {}", is_sql(event.protocol) ? without_ids(event.shape) : event.name, access.has_effect);
    if (!summary.statements.emplace(object, statement).second && &access == &event.accesses.front())
      summary.loops.insert(fmt::format("{} {}", object, statement));
    if (access.writes()) summary.writes.insert(fmt::format("{} {}", object, statement));
    if (!takes_effect(access)) continue;
    summary.changes.insert(fmt::format("{} {}", static_cast<int>(access.kind), object));
    for (std::size_t i = 0; i < access.values.size(); ++i) {
      const Field& field = access.values[i];
      if (!field.time)
        summary.values[fmt::format("{}.{}", object,
                                   field.name.empty() ? std::to_string(i) : field.name)] =
            field.value.bytes;
    }
  }
}

}  // namespace

std::map<std::string, std::string> UnitSummary::results() const {
  std::map<std::string, std::string> all = values;
  all.erase(request_field);
  return all;
}

bool Background::has(const Event& event) const {
  return (!event.unit || event.attribution == Attribution::only_request) &&
         statements.contains({group_of_node(event.client), event.shape});
}

Background background_of(const Outcome& idle) {
  Background background;
  if (!has_data(idle)) return background;
  const EventLog& log = *idle.record.events;
  for (const Event& event : log.events) {
    if (event.sent < log.units->began || !log.is_from_application(event)) continue;
    background.statements.emplace(group_of_node(event.client), event.shape);
    for (const DataAccess& access : event.accesses) {
      if (takes_effect(access)) background.objects.insert(without_ids(access.object));
    }
  }
  return background;
}

std::map<std::string, Footprint> data_rewritten_by_timers(const Outcome& outcome,
                                                          const Background& background) {
  const EventLog& log = *outcome.record.events;
  std::set<std::size_t> of_units;
  for (const UnitRun& run : log.units->units) of_units.insert(run.events.begin(), run.events.end());
  std::map<std::string, Footprint> timers;
  std::map<std::tuple<std::string, ThreadId, std::string>, const Event*> reads;  // the latest
  for (const Event& event : log.events) {
    if (!event.connection || !log.is_from_application(event) || event.sent < log.units->began ||
        of_units.contains(event.index))
      continue;
    for (const DataAccess& access : event.accesses) {
      const Event*& read = reads[{event.client, event.sender, access.object}];
      const bool is_guarded = read == nullptr || read == &event || protects_its_data(*read);
      const bool overwrites =
          access.kind == DataAccess::Kind::overwrite || access.kind == DataAccess::Kind::remove;
      if (!access.writes() && background.has(event) && (read == nullptr || read->name != "WATCH"))
        read = &event;
      if (!overwrites || is_guarded) continue;
      Footprint& timer = timers[group_of_node(event.client)];
      timer.log = outcome.record.events;
      timer.statements.emplace_back().uses.push_back(
          {DataUse::Kind::read, log.connections[*event.connection].store,
           is_sql(event.protocol) ? in_lower_case(access.object) : access.object, &event, &access});
    }
  }
  return timers;
}

std::set<std::string> written_objects(const Outcome& outcome, const Background& background) {
  std::set<std::string> objects;
  for (const UnitRun& run : unit_log_of(outcome).units) {
    for (const std::size_t index : run.events) {
      const Event& event = outcome.record.events->events[index];
      for (const DataAccess& access : event.accesses) {
        if (access.writes() && (run.unit.is_job() || !background.has(event)))
          objects.insert(stable_name(event, access));
      }
    }
  }
  return objects;
}

std::set<std::string> changed_objects(const Outcome& outcome) {
  std::set<std::string> objects;
  if (!outcome.record.events) return objects;
  for (const Event& event : outcome.record.events->events) {
    for (const DataAccess& access : event.accesses) {
      if (takes_effect(access)) objects.insert(stable_name(event, access));
    }
  }
  return objects;
}

std::map<std::string, std::string> writers_in(const Outcome& busy) {
  const EventLog& log = *busy.record.events;
  std::set<std::optional<std::size_t>> with_conflict;
  for (const Event& event : log.events) {
    if (is_data_store(event.protocol) && is_failed_write(event)) with_conflict.insert(event.unit);
  }
  std::map<std::string, std::string> writers;
  for (const Event& event : log.events) {
    if (!event.unit || !is_data_store(event.protocol) || with_conflict.contains(event.unit))
      continue;
    const Event& request = log.events[*event.unit];
    for (const DataAccess& access : event.accesses) {
      if (request.protocol == Protocol::http && takes_effect(access))
        writers.try_emplace(stable_name(event, access), request.shape);
    }
  }
  return writers;
}

Duration late_work_in(const Outcome& outcome, const Background& background) {
  if (!has_data(outcome)) return {};
  const EventLog& log = *outcome.record.events;
  const std::vector<UnitRun>& units = log.units->units;
  const auto is_change = [&](std::size_t index) {
    return changes_data(log.events[index], background);
  };
  // The jobs that directly follow the order are no late work, because every order waits for them.
  std::set<std::size_t> timely;
  const std::size_t ordered = order_in(outcome.scenario).units.size();
  for (std::size_t i = 0; i < units.size(); ++i) {
    if (i >= ordered && std::ranges::none_of(units[i].events, is_change)) break;
    timely.insert(units[i].events.begin(), units[i].events.end());
  }
  Duration longest{};
  for (const Event& event : log.events) {
    if (!log.is_from_application(event) || timely.contains(event.index) || !is_change(event.index))
      continue;
    WorldTime end{};
    for (const UnitRun& run : units) {
      if (!run.unit.is_job() && run.to <= event.sent) end = std::max(end, run.to);
    }
    if (end >= log.units->began && end != WorldTime())
      longest = std::max(longest, event.sent - end + 1ms);
  }
  return longest;
}

std::vector<UnitSummary> summaries_of(const Outcome& serial, const std::set<std::string>& written,
                                      const Background& background) {
  const Order order = order_in(serial.scenario);
  const UnitLog& log = unit_log_of(serial);
  std::map<std::string, const DataItem*> responses;
  for (const DataItem& item : log.data) {
    if (item.object != responses_object) continue;
    const auto step = item.fields.find("step");
    responses[item.fields.at(request_field) + " " +
              (step == item.fields.end() ? "0" : step->second)] = &item;
  }
  std::vector<UnitSummary> summaries;
  for (std::size_t i = order.compared_from; i < order.units.size(); ++i) {
    const UnitRun& run = log.units.at(i);
    UnitSummary& summary = summaries.emplace_back();
    for (const std::size_t index : run.events) {
      const Event& event = serial.record.events->events[index];
      if (run.unit.is_job() || !background.has(event)) add_statement(event, written, summary);
    }
    summary.kind = summary.status = run.status;
    for (const auto& [object, statement] : summary.statements)
      summary.kind += fmt::format("\n{} {}", object, statement);
    summary.footprint = footprint_of(serial, i);
    summary.has_succeeded = run.unit.is_job() ? !summary.changes.empty() : !run.was_refused;
    const auto response =
        responses.find(fmt::format("{} {}", request_label(run.unit), run.unit.step));
    if (response != responses.end())
      summary.values.insert(response->second->fields.begin(), response->second->fields.end());
  }
  return summaries;
}

}  // namespace lockstep::directed
