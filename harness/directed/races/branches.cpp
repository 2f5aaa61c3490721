#include "harness/directed/races/branches.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace lockstep::directed {

Branches::Branches(const Flows& flows, const Recording& recording) : flows_(flows) {
  for (const Example& example : recording.examples) {
    if (unit_of(flows_, example).is_job() && !example.summary.has_succeeded) continue;
    const auto [known, is_new] = numbers_.try_emplace(key_of(example), all_.size());
    if (is_new) all_.emplace_back();
    all_[known->second].push_back(&example);
  }
  find_main_branches();
  for (const Example& unit : recording.further_units) add_further_unit(unit);
}

/// The recorded requests to one endpoint are variants of each other.
Branches::Key Branches::key_of(const Example& example) const {
  const UnitSummary& summary = example.summary;
  if (!flows_.is_recorded(example.request))
    return {example.request.load, example.position,
            fmt::format("{}\n{}", summary.kind, fmt::join(summary.loops, "\n"))};
  return {0, example.position,
          fmt::format("{} {} {}", flows_.name_of(example.request), summary.status,
                      fmt::join(summary.changes, " "))};
}

/// A recorded request has only a few branches, in each of which somebody has tried something else.
/// A request that is refused in every serial order may get through in a race.
void Branches::find_main_branches() {
  std::map<std::string, std::set<std::string>> changes;  // by the unit's name
  for (const Variants& branch : all_) {
    const Example& first = *branch.front();
    if (!first.summary.has_succeeded) {
      if (!first.summary.statements.empty()) rare_.push_back(&branch);
      continue;
    }
    const auto [known, is_new] = changes.try_emplace(flows_.name_of(unit_of(flows_, first)));
    const bool is_main = is_new || flows_.is_recorded(unit_of(flows_, first)) ||
                         (!std::ranges::includes(known->second, first.summary.changes) &&
                          first.state.size() <= most_flows_of_shared_state);
    if (is_main) known->second.insert(first.summary.changes.begin(), first.summary.changes.end());
    (is_main ? main_ : rare_).push_back(&branch);
  }
}

void Branches::add_further_unit(const Example& unit) {
  const auto branch = numbers_.find(key_of(unit));
  if (branch == numbers_.end() || unit_of(flows_, unit).is_job()) return;
  const Example& first = *all_[branch->second].front();
  further_units_.emplace_back(unit).state = aimed_at(flows_, first, unit).value_or(first).state;
}

}  // namespace lockstep::directed
