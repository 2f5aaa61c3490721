#include "harness/directed/races/known_branches.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>

namespace lockstep::directed {
namespace {

std::string value_at(const UnitSummary& unit, const std::string& place) {
  const auto value = unit.values.find(place);
  return value == unit.values.end() ? "" : value->second;
}

/// Whether the value changes with `alike[i]`, and is no counter: it stays the same before or after.
/// An example is a status that turns from "confirmed" to "waiting".
bool switches_at(std::span<const UnitSummary* const> alike, std::size_t i,
                 const std::string& place) {
  const auto value = [&](std::size_t number) { return value_at(*alike[number], place); };
  return value(i) != value(i - 1) && ((i >= 2 && value(i - 2) == value(i - 1)) ||
                                      (i + 1 < alike.size() && value(i + 1) == value(i)));
}

}  // namespace

bool Branch::is_taken_by(const UnitSummary& unit) const {
  const auto is_made = [&](const std::string& change) { return unit.changes.contains(change); };
  const auto is_equal = [&](const auto& value) {
    return value_at(unit, value.first) == value.second;
  };
  return unit.status == status && (kind.empty() || unit.kind == kind) &&
         std::ranges::includes(unit.writes, writes) && std::ranges::includes(unit.loops, loops) &&
         std::ranges::none_of(omitted_changes, is_made) && std::ranges::all_of(values, is_equal);
}

std::optional<Branch> KnownBranches::add(std::span<const UnitSummary* const> alike, std::size_t i,
                                         BranchDetail detail) {
  const UnitSummary& unit = *alike[i];
  Branch branch{unit.status};
  const bool has_new_status = statuses_.insert(unit.status).second;
  const bool has_new_kind = kinds_.insert(unit.kind).second;
  if (has_new_kind && detail == BranchDetail::every_statement) branch.kind = unit.kind;
  for (const std::string& write : unit.writes) {
    if (writes_.insert(write).second) branch.writes.insert(write);
  }
  for (const std::string& loop : unit.loops) {
    if (loops_.insert(loop).second) branch.loops.insert(loop);
  }
  for (const std::string& change : i == 0 ? std::set<std::string>() : alike[i - 1]->changes) {
    if (!unit.changes.contains(change) && omitted_changes_.insert(change).second && has_new_kind)
      branch.omitted_changes.insert(change);
  }
  if (has_new_status || !branch.kind.empty() || !branch.writes.empty() || !branch.loops.empty() ||
      !branch.omitted_changes.empty())
    return branch;
  if (i == 0 || alike[i - 1]->status != unit.status || alike[i - 1]->writes != unit.writes)
    return std::nullopt;
  for (const auto& [place, value] : unit.values) {
    // A word such as "waiting" names a decision. Each further number is most likely just data.
    const bool is_word =
        std::ranges::all_of(value, [](unsigned char c) { return std::isalpha(c) != 0; });
    if (switches_at(alike, i, place) &&
        switched_places_.insert(is_word ? fmt::format("{}={}", place, value) : place).second)
      branch.values[place] = value;
  }
  return branch.values.empty() ? std::nullopt : std::optional(branch);
}

}  // namespace lockstep::directed
