#pragma once
// Tries the interleavings of one group of races, and confirms what differs in fresh runs.

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "findings/finding.hpp"
#include "findings/ledger.hpp"
#include "harness/directed/races/race_plan.hpp"
#include "harness/directed/races/serial_orders.hpp"

namespace lockstep::directed {

/// The names of the differences that a report shows. See DataDifference::names.
std::set<std::string> shown_names_of(const Finding& finding);

/// What the groups of one batch have in common, and what they have shown.
struct BatchState {
  const Recording& recording;
  Experiments& fresh;
  std::function<Outcome(const Scenario&)> run_traced;
  bool compares_data = true;  // Otherwise only the invariants count, except in a saved race.

  std::set<std::string> noise{};            // It varies between fresh runs too.
  std::set<std::string> single_threaded{};  // groups whose replicas serve one request at a time
  std::set<std::string> not_compared{};
  std::set<std::string> unread_stores{};
  std::uint64_t experiments = 0;
};

class GroupTest {
 public:
  GroupTest(const RaceGroup& group, DataFilter filter, BatchState& state)
      : group_(group), filter_(std::move(filter)), state_(state) {}

  /// Runs the race in the batch. Without one, or if the programs' memory may have changed the
  /// results there, it uses fresh runs. A race that differs only in accepted data is excused.
  LedgerEntry test(const Race& race, Experiments* batch);
  /// Of the findings that are no damage, only the most serious one remains.
  std::vector<Finding> take_findings();
  /// The accepted patterns that have hidden a difference.
  const std::set<std::string>& used_patterns() const { return used_patterns_; }

  std::function<void(const Finding&)> on_finding{};

 private:
  class RaceTest;

  const RaceGroup& group_;
  const DataFilter filter_;
  BatchState& state_;
  std::vector<Finding> findings_;
  std::set<std::string> used_patterns_;
};

}  // namespace lockstep::directed
