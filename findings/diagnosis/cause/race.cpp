// Names a race that an experiment has established, from the cycle that fits its window.
#include <fmt/core.h>

#include <algorithm>
#include <ranges>

#include "checker/work/dependencies.hpp"
#include "checker/work/rows.hpp"
#include "core/order.hpp"
#include "core/unit_log.hpp"
#include "core/without_ids.hpp"
#include "findings/diagnosis/cause/lock_gap.hpp"
#include "findings/diagnosis/cause/window.hpp"
#include "formats/protocols/sql_lookup.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

/// Keeps only the edges that fit, if there are any.
void narrow_to(std::vector<Dependency>& edges, const auto& fits) {
  if (std::ranges::any_of(edges, fits)) std::erase_if(edges, std::not_fn(fits));
}

/// A read may take place at the statement that takes its snapshot, and a write at its commit.
bool takes_place_at(const Touch& touch, const Event* statement, const Unit& unit) {
  if (statement == nullptr) return false;
  return touch.event == statement || std::ranges::any_of(unit.events, [&](const Event* one) {
           return one->sent == statement->sent && touch.at >= one->sent &&
                  touch.at <= time_of(*one);
         });
}

/// A row that both units have deleted is the same in the end, so no difference points to it. It
/// counts if its read opens the window, whichever unit was the second to delete it.
void add_double_deletions(const std::vector<Dependency>& all, const Event& opening,
                          std::vector<Dependency>& edges) {
  for (const Dependency& miss : all) {
    const auto read = std::ranges::find_if(all, [&](const Dependency& one) {
      return one.kind == Dependency::Kind::read_write && one.later == miss.earlier &&
             one.from == miss.to && one.earlier->event->shape == opening.shape;
    });
    if (miss.kind == Dependency::Kind::write_miss && read != all.end())
      edges.insert(edges.end(), {*read, miss});
  }
}

/// A harmless race forms a cycle too, but its statements neither open nor close the window.
std::vector<Dependency> edges_at_window(const FailedRun& run, const Cause& cause) {
  const Experiment& experiment = *run.outcome.experiment;
  const Unit& stopped = *cause.units.front();
  std::vector<Dependency> out;
  std::vector<Dependency> back;
  std::vector<Dependency> edges;
  const std::vector<Dependency> all = dependencies_among(cause.units);
  for (const Dependency& edge : all)
    (edge.from == &stopped ? out : edge.to == &stopped ? back : edges).push_back(edge);
  const std::vector<Dependency> all_out = out;
  const Event* const opening = same_event_in(stopped, experiment, opening_of(experiment));
  const Event* const closing = same_event_in(stopped, experiment, experiment.last);
  if (opening != nullptr) add_double_deletions(all, *opening, edges);
  const auto is_checked = [&](const Dependency& edge) { return run.is_checked(*edge.later); };
  narrow_to(
      out, [&](const Dependency& edge) { return takes_place_at(*edge.earlier, opening, stopped); });
  narrow_to(out, is_checked);
  const auto is_on_same_data = [&](const Dependency& edge) {
    return std::ranges::any_of(out, [&](const Dependency& one) {
      return one.to == edge.from && one.later->object() == edge.later->object();
    });
  };
  // The row lock of an unrelated write can close the window before the damaging write.
  narrow_to(back, [&](const Dependency& edge) {
    return edge.later->access->writes() && is_on_same_data(edge) &&
           run.checked.contains(data_name_of(*edge.later));
  });
  narrow_to(back,
            [&](const Dependency& edge) { return takes_place_at(*edge.later, closing, stopped); });
  narrow_to(back, is_on_same_data);
  narrow_to(back, is_checked);
  // A rival that had to wait writes last, which reverses the order of the same two writes.
  std::ranges::copy_if(all_out, std::back_inserter(edges), [&](const Dependency& edge) {
    return edge.kind == Dependency::Kind::write_write &&
           std::ranges::count(out, edge.later, &Dependency::later) > 0 &&
           std::ranges::count(back, edge.earlier, &Dependency::later) > 0;
  });
  edges.insert(edges.end(), out.begin(), out.end());
  edges.insert(edges.end(), back.begin(), back.end());
  return edges;
}

void describe_cycle(const std::vector<const Unit*>& cycle, const std::vector<Dependency>& edges,
                    Cause& cause) {
  std::vector<std::string> clauses;
  for (std::size_t i = 0; i < cycle.size(); ++i) {
    const Dependency& edge = *std::ranges::find_if(edges, [&](const Dependency& one) {
      return one.from == cycle[i] && one.to == cycle[(i + 1) % cycle.size()];
    });
    clauses.push_back(fmt::format("{} {} {} before {} {} it", label_of(cause, edge.from),
                                  edge.kind == Dependency::Kind::read_write ? "read" : "changed",
                                  edge.later->object(), label_of(cause, edge.to),
                                  edge.kind == Dependency::Kind::write_read ? "read" : "changed"));
    cause.marks.insert({{edge.earlier->event, ""}, {edge.later->event, ""}});
  }
  cause.anomaly = Anomaly::dependency_cycle;
  cause.facts["cycle"] = listed(clauses);
}

/// False only if the experiment has compared the data, and found this object the same.
bool may_differ(const FailedRun& run, const Touch& touch) {
  const std::vector<DataDifference>& all = run.outcome.experiment->differences;
  return all.empty() || run.checked.contains(data_name_of(touch)) ||
         std::ranges::any_of(all, [&](const DataDifference& one) {
           return without_ids(one.object) == data_name_of(touch);
         });
}

/// A fix that guards one row or one key must begin before the window opens, and last until it
/// closes. A unique index undoes only its own transaction.
bool fix_covers_window(const FailedRun& run, const Conflict& race, Stores stores) {
  const Experiment& experiment = *run.outcome.experiment;
  const Unit& stopped = *race.out.from;
  const Event& last = *race.back.later->event;
  if (stores == Stores::sql_key) {
    return std::ranges::none_of(stopped.writes, [&](const Touch& write) {
      return write.at < race.back.later->at && may_differ(run, write);
    });
  }
  if (stores != Stores::sql_row && stores != Stores::mongodb) return true;
  const Event* const opening = same_event_in(stopped, experiment, opening_of(experiment));
  const Event* const closing = same_event_in(stopped, experiment, experiment.last);
  return (opening == nullptr || opening->index >= race.out.earlier->event->index) &&
         (closing == nullptr || race.anomaly == Anomaly::double_use ||
          closing->index <= last.committed_by.value_or(last.index));
}

Cause cause_with_lock_gap(const FailedRun& run, const Conflict& race) {
  Cause cause = cause_of(race);
  if (race.anomaly == Anomaly::read_skew) return cause;
  // If the object is the same as in the control, no update of it was lost.
  if (race.anomaly == Anomaly::lost_update && !may_differ(run, *race.out.later)) {
    cause.anomaly = Anomaly::check_then_act;
    cause.marks[race.back.later->event] = "too late";
  }
  const Touch& first = *race.out.earlier;
  const Touch& last = *race.back.later;
  const Touch& write = *race.out.later;
  const Touch* rival_first = &write;
  for (const Touch& read : race.out.to->reads) {
    if (read.event->index <= write.event->index && may_meet(read, write)) rival_first = &read;
  }
  find_lock_gap(run, {race.out.from, first.at, last.at, first.event, last.event},
                {race.out.to, rival_first->at, write.at, rival_first->event, write.event}, cause);
  // Whatever made the rival wait is a lock, even if no statement shows one.
  if (cause.mechanism == Mechanism::no_lock && run.outcome.experiment->was_rival_blocked)
    cause.mechanism = Mechanism::none;
  // A program that reads the data again has kept the first result, so another read would not help.
  cause.has_specific_fix = !has_read_again(race) || cause.stores == Stores::sqlite;
  if (cause.mechanism == Mechanism::no_lock && !fix_covers_window(run, race, cause.stores))
    cause.has_specific_fix = false;
  return cause;
}

/// A failed insert writes nothing, so it closes no cycle. Returns false if no insert has failed so.
bool explain_duplicate_key(const Experiment& experiment, Cause& cause) {
  if (cause.units.size() != 2 || experiment.differences.empty() ||
      experiment.differences.front().object != responses_object)
    return false;
  for (const Unit* unit : cause.units) {
    const auto insert = std::ranges::find_if(unit->events, [](const Event* event) {
      return protocols::is_duplicate_key(*event) && event->name == "INSERT" &&
             !event->accesses.empty();
    });
    if (insert == unit->events.end()) continue;
    const std::string& table = (*insert)->accesses.front().object;
    const Touch* lookup = nullptr;
    for (const Touch& read : unit->reads) {
      if (read.object() == table && read.event->index < (*insert)->index) lookup = &read;
    }
    if (lookup == nullptr) continue;
    cause.anomaly = Anomaly::double_insert;
    cause.mechanism = Mechanism::duplicate_key;
    cause.holder = unit;
    cause.facts["object"] = table;
    cause.marks = {{lookup->event, "stale"}, {*insert, "rejected"}};
    return true;
  }
  return false;
}

}  // namespace

Cause cause_of_race(const FailedRun& run) {
  const Order order = order_in(run.outcome.scenario);
  Cause cause;
  if (unit_at(run.units, order.stopped) == nullptr) return cause;
  for (std::size_t i = order.stopped; i <= order.stopped + order.rivals; ++i) {
    if (const Unit* unit = unit_at(run.units, i)) cause.units.push_back(unit);
  }
  if (explain_duplicate_key(*run.outcome.experiment, cause)) return cause;
  const std::vector<Dependency> edges = edges_at_window(run, cause);
  const std::vector<const Unit*> cycle = cycle_through(*cause.units.front(), edges);
  const std::vector<Conflict> conflicts = conflicts_in(edges);
  const bool is_ambiguous = std::ranges::any_of(conflicts, [&](const Conflict& one) {
    const Conflict& best = conflicts.front();
    return best.anomaly != Anomaly::double_use && one.out.from == best.out.from &&
           one.out.kind == best.out.kind && !run.checked.contains(data_name_of(*best.out.later)) &&
           data_name_of(*one.out.later) != data_name_of(*best.out.later);
  });
  if (cycle.size() > 2) {
    describe_cycle(cycle, edges, cause);
  } else if (!conflicts.empty() && !is_ambiguous) {
    for (const Unit* unit :
         std::exchange(cause, cause_with_lock_gap(run, conflicts.front())).units) {
      if (std::ranges::count(cause.units, unit) == 0) cause.units.push_back(unit);
    }
  } else {
    for (const Dependency& edge : edges)
      cause.marks.insert({{edge.earlier->event, ""}, {edge.later->event, ""}});
  }
  return cause;
}

}  // namespace lockstep
