#pragma once
// Sorts the examples of a recording by the branch that their unit takes.

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "harness/directed/races/rivals.hpp"

namespace lockstep::directed {

/// The races of a rare branch that needs more flows come last.
constexpr std::size_t most_flows_of_shared_state = 8;

/// It points into the recording, and into itself.
class Branches {
 public:
  Branches(const Flows& flows, const Recording& recording);
  Branches(const Branches&) = delete;
  Branches& operator=(const Branches&) = delete;

  const std::vector<Variants>& all() const { return all_; }
  /// The first of each unit that succeeds, and each further one that changes other data.
  const std::vector<const Variants*>& main() const { return main_; }
  const std::vector<const Variants*>& rare() const { return rare_; }
  /// Those of Recording::further_units that are requests, each with a state for its own ID.
  const std::vector<Example>& further_units() const { return further_units_; }
  /// An index into `all`. The example must be of a known branch.
  std::size_t number_of(const Example& example) const { return numbers_.at(key_of(example)); }

 private:
  using Key = std::tuple<std::size_t, std::size_t, std::string>;

  Key key_of(const Example& example) const;
  void find_main_branches();
  void add_further_unit(const Example& unit);

  const Flows& flows_;
  std::vector<Variants> all_;
  std::map<Key, std::size_t> numbers_;
  std::vector<const Variants*> main_;
  std::vector<const Variants*> rare_;
  std::vector<Example> further_units_;
};

}  // namespace lockstep::directed
