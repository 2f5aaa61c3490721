#pragma once
// The result of one order, up to the names of its generated values and the time of its run. A
// second run of the order shows which values those are. They are renamed and not dropped, so a
// token that was issued twice, or an ID that points to another row, is still a difference.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/directed/data_comparison.hpp"
#include "harness/directed/value_pattern.hpp"

namespace lockstep::directed {

class ExpectedData {
 public:
  /// Both must come from DataFilter::changes_in.
  ExpectedData(const Data& result, const Data& repeat, const Repetition& repetition = {});

  /// `period` is that of the actual run. Returns nothing if there are too many similar items to
  /// decide whether they are the same.
  std::optional<std::vector<DataDifference>> differences(
      const Data& actual, const std::optional<RunPeriod>& period = {}) const;
  bool has_item_like(const DataItem& actual, const std::optional<RunPeriod>& period) const;

  /// These name objects, and fields as `object.field`. The first has all that differ in the repeat.
  const std::set<std::string>& varying() const { return varying_; }
  const std::set<std::string>& not_compared() const { return not_compared_; }
  /// The numbers and words that the program's memory may have changed.
  const std::set<std::string>& unexplained() const { return unexplained_; }
  /// What the units have stored, but in which a lost update would not show.
  const std::set<std::string>& blind() const { return blind_; }

 private:
  struct Pattern {
    DataItem item;
    std::map<std::string, ValuePattern> cells{};  // of the fields that vary
    bool has_varying_names = false;               // So the actual item may have further fields.
  };
  using Words = std::map<std::string, std::vector<std::string>>;  // of an item, by field
  using Period = std::optional<RunPeriod>;

  void add_pattern(const DataItem& item, const DataItem& repeated, const Repetition& repetition);
  void find_blind_values();
  static std::optional<Words> match(const Pattern& pattern, const DataItem& actual,
                                    const Period& period);
  std::string object_of(const DataItem& actual) const;
  DataItem without_varying_values(DataItem item, const Period& period) const;
  /// `matched` has one item for each pattern.
  std::optional<std::vector<DataDifference>> misnamed(const Data& matched,
                                                      const Period& period) const;
  std::vector<DataDifference> new_duplicates(const Data& actual) const;

  Period period_;
  Data fixed_;
  std::vector<Pattern> patterns_;
  std::set<std::string> varying_objects_;  // whose number of items varies
  std::set<std::string> varying_;
  std::set<std::string> not_compared_;
  std::set<std::string> unexplained_;
  std::set<std::string> blind_;
  /// For each object and field with generated values, how many items repeat another one's value.
  std::map<std::pair<std::string, std::string>, std::size_t> duplicates_;
};

}  // namespace lockstep::directed
