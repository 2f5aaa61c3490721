#include "harness/assess/plan/rival_loads.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checker/violation.hpp"
#include "checker/work/footprint.hpp"
#include "core/point.hpp"
#include "core/scenario.hpp"
#include "core/without_ids.hpp"
#include "harness/assess/plan/point_rules.hpp"

namespace lockstep::assess {
namespace {

/// Trials with fewer loads would spend on starting the programs what they save on requests.
constexpr std::size_t usual_loads_of_trial = 3;

using Loads = std::set<std::size_t>;  // counted from 1

struct LoadUses {
  Footprint all{.statements = {{}}};  // one use for each kind and object
  std::set<std::string> written{};    // without IDs
  std::set<std::string> points{};
};

std::vector<LoadUses> uses_by_load(const Outcome& serial) {
  const EventLog& log = *serial.record.events;
  std::vector<LoadUses> loads(log.loads.size());
  for (std::size_t unit = 0; unit < log.units->units.size(); ++unit) {
    const UnitRun& run = log.units->units[unit];
    LoadUses& load = loads.at(run.unit.load - 1);
    for (const std::size_t visit : run.visits) load.points.insert(log.visits[visit].point);
    for (const std::string& object : run.changed) load.written.insert(without_ids(object));
    std::vector<DataUse>& known = load.all.statements.front().uses;
    for (const FootprintStatement& statement : footprint_of(serial, unit).statements) {
      for (const DataUse& use : statement.uses) {
        const DataUse wide{use.kind, use.store, without_ids(use.object)};
        if (use.kind != DataUse::Kind::read) load.written.insert(wide.object);
        if (std::ranges::count(known, wide) == 0) known.push_back(wide);
      }
    }
  }
  return loads;
}

/// An invariant relates its tables. One that reads a view or a file may relate any.
bool share_invariant(const LoadUses& one, const LoadUses& other, const EventLog& log) {
  return std::ranges::any_of(log.invariants, [&](const InvariantEvidence& invariant) {
    const auto is_checked = [&](const LoadUses& load) {
      return std::ranges::any_of(invariant.objects, [&](const std::string& object) {
        return load.written.contains(without_ids(object)) ||
               log.units->schema->views.contains(object);
      });
    };
    return invariant.reads_other_data || (is_checked(one) && is_checked(other));
  });
}

/// A load without visible data may act on any other through the programs' memory.
Loads with_rivals(std::size_t load, const std::vector<LoadUses>& uses, const EventLog& log) {
  Loads loads{load};
  const LoadUses& own = uses[load - 1];
  for (std::size_t i = 0; i < uses.size(); ++i) {
    if (uses[i].all.statements.front().uses.empty() || share_invariant(own, uses[i], log) ||
        !conflicts_of(own.all, {uses[i].all}).empty())
      loads.insert(i + 1);
  }
  return loads;
}

/// An invariant may rely on all loads, so a run that changes them accuses nobody.
Trial silent_probe(Scenario scenario) {
  return {.scenario = std::move(scenario),
          .conditions = {conditions::contention},
          .is_probe = true,
          .is_silent = true,
          .is_optional = true};
}

std::string history_of(const Point& point) {
  return point.name.substr(point.request.size());
}

/// A pooled connection lets each endpoint's first request follow each other endpoint's last one.
class Crossings {
 public:
  explicit Crossings(std::span<const RivalLoads> sets) {
    for (std::size_t i = 0; i < sets.size(); ++i) {
      for (const Point& point : sets[i].seen.points) {
        if (!point.recurs || point.request == point.name) continue;
        senders_[point.request].insert(i);
        predecessors_[history_of(point)].insert(i);
      }
    }
  }

  /// Whether the point's request and the one before it belong to different sets of loads.
  bool has(const Point& point) const {
    const auto sender = senders_.find(point.request);
    const auto predecessor = predecessors_.find(history_of(point));
    return sender != senders_.end() && predecessor != predecessors_.end() &&
           std::ranges::find_first_of(sender->second, predecessor->second) == sender->second.end();
  }

 private:
  std::map<std::string, std::set<std::size_t>> senders_;
  std::map<std::string, std::set<std::size_t>> predecessors_;
};

}  // namespace

bool needs_rival_loads(const Outcome& observed, const FaultSelection& selection) {
  const EventLog* const log = observed.record.events.get();
  const auto is_selected = [&](const PointRule& rule) { return selection.has(rule.condition); };
  return log != nullptr && log->loads.size() > usual_loads_of_trial &&
         std::ranges::any_of(point_rules(), is_selected);
}

Trial serial_probe(const Outcome& observed) {
  return silent_probe(with_order(directed::directed_setup(observed),
                                 {.units = directed::unit_log_of(observed).requests}));
}

std::vector<RivalLoads> rival_loads_of(const Outcome& serial) {
  // Nothing shows which request a job or a timer continues.
  if (!directed::has_data(serial) || directed::has_own_concurrency(serial)) return {};
  const std::vector<LoadUses> uses = uses_by_load(serial);
  std::vector<RivalLoads> sets;
  std::vector<Loads> members;
  for (std::size_t load = 1; load <= uses.size(); ++load) {
    const Loads loads = with_rivals(load, uses, *serial.record.events);
    if (uses[load - 1].all.statements.front().uses.empty() || 3 * loads.size() > 2 * uses.size())
      continue;
    auto fitting = std::ranges::find_if(members, [&](Loads joined) {
      const std::size_t most = std::max({usual_loads_of_trial, joined.size(), loads.size()});
      joined.insert(loads.begin(), loads.end());
      return joined.size() <= most;
    });
    if (fitting == members.end()) fitting = members.emplace(members.end());
    fitting->insert(loads.begin(), loads.end());
    sets.resize(members.size());
    RivalLoads& set = sets[static_cast<std::size_t>(fitting - members.begin())];
    set.loads.assign(fitting->begin(), fitting->end());
    set.points.insert(uses[load - 1].points.begin(), uses[load - 1].points.end());
  }
  return sets;
}

Trial probe_of(const RivalLoads& set, const Outcome& observed) {
  Trial probe = silent_probe(observed.scenario);
  probe.scenario.programs.only_loads = set.loads;
  return probe;
}

void observe_rival_loads(const Outcome& probe, const Outcome& observed,
                         std::vector<RivalLoads>& sets) {
  const auto works_as_before = [](const LoadEvidence& alone, const LoadEvidence& with_all) {
    return alone.has_succeeded || alone.first_reply.empty() || !with_all.has_succeeded;
  };
  if (!probe.gave_up.empty() || !probe.failure.empty() || first_violation_of(probe) != nullptr ||
      std::ranges::count(probe.record.application.invariants, Status::unknown,
                         &InvariantResult::status) > 0 ||
      !std::ranges::equal(probe.record.events->loads, observed.record.events->loads,
                          works_as_before))
    return;
  const LoadNumbers& loads = probe.scenario.programs.only_loads;
  std::ranges::find(sets, loads, &RivalLoads::loads)->seen = {probe.scenario,
                                                              points_of(probe.record)};
}

/// The run of a set also has the points of the rivals, whose own rivals it may lack.
void distribute_points(Observation& whole, std::span<RivalLoads> sets) {
  const Crossings crossings(sets);
  std::set<std::string> taken;
  std::set<std::string> recurring;
  for (const Point& point : whole.points) {
    if (point.recurs) recurring.insert(point.name);
  }
  for (RivalLoads& set : sets) {
    std::set<std::string_view> requests;
    for (const std::string& point : set.points) requests.insert(request_of_point(point));
    for (Point& point : set.seen.points) {
      const bool is_own = point.recurs
                              ? requests.contains(request_of_point(point.name))
                              : set.points.contains(point.name) &&
                                    !recurring.contains(point.name) && !crossings.has(point);
      point.is_tested_elsewhere = !is_own || !taken.insert(point.name).second;
    }
  }
  for (Point& point : whole.points)
    point.is_tested_elsewhere = taken.contains(point.name) || crossings.has(point);
}

}  // namespace lockstep::assess
