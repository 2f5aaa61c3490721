#pragma once
// Chooses the data of directed runs that is compared, and describes its differences.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/experiment.hpp"
#include "core/unit_log.hpp"
#include "harness/directed/run_period.hpp"

namespace lockstep::directed {

using Data = std::vector<DataItem>;

class DataFilter {
 public:
  /// Each pattern names a table, a key or `table.column`, and * matches any text.
  explicit DataFilter(std::vector<std::string> accepted = {}) : accepted_(std::move(accepted)) {}

  /// Objects, and fields as `object.field`, that are noise. Unlike accepted ones, they can still
  /// have a race, which only their reads and writes show.
  void ignore(const std::set<std::string>& names) { ignored_.insert(names.begin(), names.end()); }
  const std::set<std::string>& ignored() const { return ignored_; }
  const std::vector<std::string>& accepted() const { return accepted_; }
  bool accepts(const std::string& name) const;
  bool ignores(const std::string& name) const { return ignored_.contains(name) || accepts(name); }
  /// The net changes, in the order of their first occurrences, each with the count 1 or -1. An
  /// update that only sets a past time to the current one is no change. Without the run's period,
  /// any time counts as past.
  Data changes_in(const Data& data, const std::optional<RunPeriod>& period = {}) const;

 private:
  std::vector<std::string> accepted_;
  std::set<std::string> ignored_;
};

/// Compares every field exactly. The responses come last.
std::vector<DataDifference> differences_between(const Data& expected, const Data& actual);

}  // namespace lockstep::directed
