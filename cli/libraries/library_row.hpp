#pragma once
// Fills the row of one published lock library with the results of its tests.

#include <chrono>
#include <string>
#include <vector>

#include "cli/libraries/columns.hpp"
#include "cli/output/folder.hpp"
#include "cli/verbs.hpp"
#include "engine/libraries/library_jobs.hpp"

namespace lockstep {

class LibraryTester {
 public:
  using Clock = std::chrono::steady_clock;

  LibraryTester(const LibrariesRequest& request, FaultColumns columns, Clock::time_point end,
                const VerbContext& context)
      : request_(request), columns_(std::move(columns)), end_(end), context_(context) {}

  /// Writes the pages of the library's tests below the output directory, if there is one.
  Checked<void> test(const deployment::Library& library, reports::LibraryRow& row);
  /// Prints the test of the only column as `lockstep test` does. None if the library has none.
  std::optional<ExitCode> print_test(const deployment::Library& library);

  /// Whether an interrupt or the budget has ended the tests.
  bool is_over() const { return was_interrupted_ || Clock::now() >= end_; }
  /// The files of the failing cells, which go directly into the output directory.
  std::vector<OutputFile>& files() { return files_; }

 private:
  /// Does nothing if no column needs that test.
  void run_tests(const deployment::Library& library, bool is_failover, bool shows_reports,
                 const std::function<void(FinishedTest)>& on_test);
  void add_cells(const deployment::Library& library, const FinishedTest& test, bool is_failover,
                 reports::LibraryRow& row);
  std::string command_for(const deployment::Library& library, const FaultColumns& columns,
                          std::uint64_t seed) const;

  const LibrariesRequest& request_;
  FaultColumns columns_;
  Clock::time_point end_;
  const VerbContext& context_;
  std::vector<OutputFile> files_;
  bool was_interrupted_ = false;
};

reports::LibraryColumn column_of_table(const FaultColumn& column);

}  // namespace lockstep
