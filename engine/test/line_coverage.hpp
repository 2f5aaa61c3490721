#pragma once
// Finds the lines of a Python or Node.js program that never ran. Measuring changes a program's
// timing, so the test's own runs are not measured, and some of them are repeated instead.

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "findings/test_report.hpp"
#include "harness/contained.hpp"
#include "harness/worker_pool.hpp"

namespace lockstep {

/// What the hooks in coverage_hooks/ have printed.
class LineCoverage {
 public:
  void add_log(std::string_view log);
  bool is_open() const;
  /// The text is empty if no hook has printed anything. Paths are shown relative to `directory`.
  Fact fact(std::size_t runs, const std::string& directory) const;

 private:
  struct FileLines {
    std::set<int> code;
    std::set<int> ran;

    std::vector<int> never_ran() const;
  };

  std::map<std::string, FileLines> files_;
};

/// Repeats the runs in their order, until every line has run.
Fact measure_line_coverage(const std::vector<Scenario>& runs, const Bounds& bounds,
                           WorkerPool& pool, const std::function<bool()>& should_stop);

}  // namespace lockstep
