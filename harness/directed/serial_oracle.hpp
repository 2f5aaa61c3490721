#pragma once
// Uses a program as its own specification: an interleaving of its requests must leave what one of
// their serial orders leaves. Line-Up (Burckhardt and others, 2010) has the same oracle.

#include <optional>
#include <string>
#include <vector>

#include "harness/directed/data_comparison.hpp"

namespace lockstep::directed {

struct OracleOptions {
  Duration longest_stop{};
  std::vector<std::string> accepted{};  // see DataComparison
  std::vector<Scenario> saved{};        // Their units are tried first, at each of their statements.
  bool has_only_saved = false;
};

struct OracleResult {
  std::uint64_t runs = 0;  // It does not depend on the size of the batches.
  bool was_cut_short = false;
  std::uint64_t compared = 0;
  std::uint64_t skipped = 0;
  std::string obstacle{};  // why the comparisons could not have failed
  std::set<std::string> ignored{};
  std::set<std::string> unread_stores{};  // that were written, and are not accepted
  std::optional<Outcome> failure{};
  std::optional<Experiment> experiment{};  // of the failure
  std::vector<DataDifference> differences{};
  std::vector<Status> saved{};
};

/// The requests come from a run without faults.
OracleResult compare_with_serial_orders(const Outcome& busy, const OracleOptions& options,
                                        Experiments& runs);

}  // namespace lockstep::directed
