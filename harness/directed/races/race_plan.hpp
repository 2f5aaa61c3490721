#pragma once
// Chooses the units that run against each other, with the likely races first, and divides them into
// batches. The plan does not depend on the number of cores or shards.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/directed/races/recording.hpp"

namespace lockstep::directed {

/// Two or three units in one state of the data.
struct Race {
  /// Its order has no stop, and the units from Order::compared_from on are those that overlap.
  Scenario scenario;
  bool stops_only_first = false;  // Otherwise each unit is stopped in turn.
  bool is_of_one_kind = false;    // Both units have the same code.
  bool stops_everywhere = false;  // on one replica, because the units may share any variable
  bool must_succeed = false;      // The first unit has succeeded in this state.
  std::size_t expected_experiments = 0;
  std::optional<std::size_t> saved{};  // which of the saved findings it repeats
};

/// All races of the same kinds of unit. They share their findings, so each is reported once.
struct RaceGroup {
  std::string name;  // "POST /a with POST /b"
  std::vector<Race> races{};
  std::size_t number = 0;  // in the whole plan
};

struct RacePlan {
  std::vector<std::vector<RaceGroup>> batches{};
  /// The units that write, but that nothing can overlap, because their load has only one sender.
  std::set<std::string> lone_writers{};
};

struct SavedRace {
  Scenario scenario;
  std::string name{};  // of its group, if it has recorded loads of its own
};

/// The saved scenarios come first. A load never sends the same request twice, so its invariants may
/// rely on that, and only a comparison has such races.
RacePlan plan_races(const Flows& flows, const Recording& recording,
                    const std::vector<SavedRace>& saved, bool compares_data);

std::uint64_t expected_experiments(const std::vector<RaceGroup>& batch);

}  // namespace lockstep::directed
