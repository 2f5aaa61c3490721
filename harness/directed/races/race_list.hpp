#pragma once
// Keeps the planned races without repetitions, in groups, and divides the groups into batches.

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "core/sorting.hpp"
#include "harness/directed/races/flows.hpp"

namespace lockstep::directed {

/// What a race costs besides its stops.
constexpr std::size_t serial_experiments = 3;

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
  std::string fingerprint{};           // see race_fingerprints.hpp
};

/// All races of the same kinds of unit. They share their findings, so each is reported once.
struct RaceGroup {
  std::string name;                   // "POST /a with POST /b"
  std::set<std::string> endpoints{};  // and jobs
  std::vector<Race> races{};
  std::size_t number = 0;  // in the whole plan
};

std::uint64_t expected_experiments(const std::vector<RaceGroup>& batch);

class RaceList {
 public:
  explicit RaceList(const Flows& flows) : flows_(flows) {}

  void add_saved(const Scenario& saved, std::size_t number);
  /// The rivals go to another replica than the first unit. Returns null if it has added no race.
  Race* add(std::optional<Order> order, std::size_t stops, bool stops_only_first,
            bool is_of_one_kind = false);
  /// The race that `add` has made of this order.
  Race& race_of(const Order& order);
  std::string name_of_group(const Order& order) const;
  bool has_load(std::size_t load) const { return loads_.contains(load); }

  const std::vector<RaceGroup>& groups() const { return groups_; }
  /// Sorts the groups from this one on, and keeps the order of those with equal keys.
  template <class Key>
  void sort_from(std::size_t first, const Key& key) {
    std::span rest = std::span(groups_).subspan(first);
    sort_stably_by(rest, key);
    for (std::size_t i = first; i < groups_.size(); ++i) numbers_[groups_[i].name] = i;
  }

  /// Numbers the groups in their present order. Nothing may be added afterwards.
  std::vector<std::vector<RaceGroup>> take_batches();

 private:
  Order with_rivals_elsewhere(Order order) const;
  Race& add(const Scenario& scenario, std::size_t stops);
  std::vector<std::string> names_of_units(const Scenario& scenario) const;

  const Flows& flows_;
  std::vector<RaceGroup> groups_;
  std::map<std::string, std::size_t> numbers_;  // of the groups, by name
  std::set<Order> planned_;
  std::set<std::size_t> loads_;
};

}  // namespace lockstep::directed
