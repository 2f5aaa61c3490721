#include "findings/race_facts.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace lockstep {
namespace {

constexpr std::string_view before_overlap = " in ";
constexpr std::string_view before_endpoints = " among ";
constexpr std::string_view between_names = ", ";

std::vector<std::string> names_in_list(std::string_view list) {
  std::vector<std::string> names;
  for (std::size_t at = 0, end = 0; at <= list.size(); at = end + between_names.size()) {
    end = std::min(list.find(between_names, at), list.size());
    names.emplace_back(list.substr(at, end - at));
  }
  return names;
}

}  // namespace

bool is_same_race(const RaceFacts& one, const RaceFacts& other) {
  return !one.cause.empty() && one.cause == other.cause && one.rank == other.rank;
}

void add_same_race(RaceFacts& race, const RaceFacts& other) {
  race.overlaps.insert(other.overlaps.begin(), other.overlaps.end());
  race.endpoints.insert(other.endpoints.begin(), other.endpoints.end());
  race.data.insert(other.data.begin(), other.data.end());
  if (!race.saved) race.saved = other.saved;
  if (!race.accept.empty())
    race.accept.replace(race.accept.find(':') + 1, std::string::npos, accepted_entry_of(race));
}

std::string accepted_entry_of(const RaceFacts& race) {
  const auto names = fmt::to_string(fmt::join(race.data, between_names));
  if (race.overlaps.size() < 2) return fmt::format("{}{}{}", names, before_overlap, race.requests);
  return fmt::format("{}{}{}", names, before_endpoints, fmt::join(race.endpoints, between_names));
}

std::vector<std::string> accepted_names_in(std::string_view entry, const std::string& overlap,
                                           const std::set<std::string>& endpoints) {
  if (const std::string ending = fmt::format("{}{}", before_overlap, overlap);
      entry.ends_with(ending))
    return names_in_list(entry.substr(0, entry.size() - ending.size()));
  const std::size_t among = entry.find(before_endpoints);
  if (among == std::string_view::npos) return {std::string(entry)};
  // The name of an endpoint may have a comma itself.
  const std::string list =
      fmt::format("{0}{1}{0}", between_names, entry.substr(among + before_endpoints.size()));
  const auto is_listed = [&](const std::string& endpoint) {
    return list.find(fmt::format("{0}{1}{0}", between_names, endpoint)) != std::string::npos;
  };
  if (!std::ranges::all_of(endpoints, is_listed)) return {};
  return names_in_list(entry.substr(0, among));
}

}  // namespace lockstep
