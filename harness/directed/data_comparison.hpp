#pragma once
// Compares the data of directed runs, without what differs for harmless reasons.

#include <set>
#include <string>
#include <vector>

#include "core/experiment.hpp"
#include "harness/directed/orders.hpp"

namespace lockstep::directed {

using Data = std::vector<DataItem>;

/// The same order with another seed, and at other times.
Scenario with_other_timing(const Scenario& scenario);

using ItemCounts = std::map<std::map<std::string, std::string>, std::int64_t>;  // by their fields

class DataComparison {
 public:
  /// Each pattern names a table, a key or `table.column`, and * matches any text.
  explicit DataComparison(std::vector<std::string> accepted = {})
      : accepted_(std::move(accepted)) {}

  /// From now on, it ignores the fields that differ between these runs of one order. An object that
  /// differs in its number of items is ignored only `with_counts`.
  void ignore_differences(const Data& one, const Data& other, bool with_counts);
  std::vector<DataDifference> differences(const Data& expected, const Data& actual) const;
  /// Whether each item occurs no more and no less often than in some of the other data.
  bool is_between(const std::vector<Data>& others, const Data& actual) const;
  /// Whether it compares any change of a store or call to a stub in this data.
  bool has_stored_changes(const Data& data) const;
  /// Whether this object or field is accepted, or varies between serial runs.
  bool ignores(const std::string& name) const;
  /// Objects, and fields as `object.field`.
  const std::set<std::string>& ignored() const { return ignored_; }

 private:
  std::map<std::string, ItemCounts> surplus_of(const Data& actual, const Data& expected) const;

  std::vector<std::string> accepted_;
  std::set<std::string> ignored_;
};

}  // namespace lockstep::directed
