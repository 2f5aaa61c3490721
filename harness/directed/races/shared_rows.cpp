#include "harness/directed/races/shared_rows.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <ranges>

#include "core/without_ids.hpp"

namespace lockstep::directed {
namespace {

/// Each table and key, and each value by which a statement selects or inserts rows.
std::set<std::string> rows_used_by(const Footprint& unit) {
  std::set<std::string> rows;
  for (const FootprintStatement& statement : unit.statements) {
    for (const DataUse& use : statement.uses) {
      rows.insert(use.object);
      if (use.access == nullptr) continue;
      for (const Field& field :
           use.kind == DataUse::Kind::insert ? use.access->values : use.access->where)
        rows.insert(fmt::format("{}\n{}={}", use.object, field.name, field.value.bytes));
    }
  }
  return rows;
}

std::set<std::string> conflicting_statements_of(const Footprint& unit, const Footprint& rival) {
  std::set<std::string> names;
  for (const std::size_t i : conflicts_of(unit, {rival}))
    names.insert(without_ids(unit.statements[i].place.name));
  return names;
}

}  // namespace

std::set<std::pair<std::size_t, std::size_t>> pairs_on_shared_rows(
    const std::vector<UnitOfBranch>& units) {
  std::map<std::string, std::vector<std::size_t>> users;
  std::set<std::pair<std::size_t, std::size_t>> pairs;
  for (std::size_t i = 0; i < units.size(); ++i) {
    const auto has_its_branch = [&](std::size_t one) {
      return units[one].second == units[i].second;
    };
    for (const std::string& row : rows_used_by(*units[i].first)) {
      std::vector<std::size_t>& earlier = users[row];
      if (std::ranges::count_if(earlier, has_its_branch) == 2) continue;
      for (const std::size_t other : earlier) pairs.emplace(other, i);
      earlier.push_back(i);
    }
  }
  return pairs;
}

ConflictShape conflict_shape_of(const UnitOfBranch& one, const UnitOfBranch& other) {
  return {{one.second, conflicting_statements_of(*one.first, *other.first)},
          {other.second, conflicting_statements_of(*other.first, *one.first)}};
}

}  // namespace lockstep::directed
