#include "cli/libraries/library_row.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "cli/assess/test_files.hpp"
#include "cli/libraries/cells.hpp"
#include "cli/libraries/files.hpp"
#include "cli/libraries/row_summary.hpp"
#include "cli/output/result.hpp"
#include "cli/output/terminal_observer.hpp"
#include "formats/text/shell_word.hpp"
#include "reports/assess/test_renderers.hpp"

namespace lockstep {

using deployment::Library;

reports::LibraryColumn column_of_table(const FaultColumn& column) {
  return {std::string(column.name), std::string(column.heading), std::string(column.remedy)};
}

std::string LibraryTester::command_for(const Library& library, const FaultColumns& columns,
                                       std::uint64_t seed) const {
  std::string command = "lockstep libraries " + shell_word(library.name);
  if (!request_.folder.empty() || request_.against)
    command += " --in " + shell_word(library.file.substr(0, library.file.rfind('/')));
  for (const FaultColumn* column : columns) {
    if (columns.size() == fault_columns().size()) break;
    command += fmt::format("{}{}", column == columns.front() ? " --faults " : ",", column->name);
  }
  return fmt::format("{} --seed {} --runs 1", command, seed);
}

void LibraryTester::run_tests(const Library& library, bool is_failover, bool shows_reports,
                              const std::function<void(FinishedTest)>& on_test) {
  if (is_over() || std::ranges::count(columns_, is_failover, &FaultColumn::is_failover) == 0)
    return;
  LibraryJob job{
      .is_failover = is_failover,
      .has_all_faults = columns_.size() == fault_columns().size(),
      .shows_reports = shows_reports,
      .first_seed = request_.seed,
      .seeds = request_.runs,
      .workers = static_cast<unsigned>(request_.workers),
      .end = end_,
      .command = [&](std::uint64_t seed) { return command_for(library, columns_, seed); }};
  for (const FaultColumn* column : columns_) {
    for (const FaultType& fault : fault_table) {
      if (!column->is_failover() && column->shows(fault.name)) job.faults.insert(fault.id);
    }
  }
  TerminalObserver observer(context_.terminal);
  was_interrupted_ |= !test_library(library, job, observer, on_test);
}

void LibraryTester::add_cells(const Library& library, const FinishedTest& test, bool is_failover,
                              reports::LibraryRow& row) {
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const FaultColumn& column = *columns_[i];
    if (column.is_failover() != is_failover) continue;
    TestedCell tested = cell_of(column, test);
    reports::LibraryCell& cell = row.cells[i];
    tested.cell.runs = cell.runs += tested.cell.runs;
    if (!is_worse(tested.cell, cell)) continue;
    cell = std::move(tested.cell);
    cell.again = command_for(library, {&column}, cell.seed);
    if (tested.run == nullptr || request_.output.empty()) continue;
    for (OutputFile& file : cell_files(library, row, column_of_table(column), cell, *tested.run)) {
      std::erase_if(files_, [&](const OutputFile& old) { return old.name == file.name; });
      files_.push_back(std::move(file));
    }
  }
}

Checked<void> LibraryTester::test(const Library& library, reports::LibraryRow& row) {
  // The failover is the shorter test, so a budget that ends early has covered more faults.
  for (const bool is_failover : {true, false}) {
    std::optional<FinishedTest> worst;
    run_tests(library, is_failover, !request_.output.empty(), [&](FinishedTest finished) {
      add_cells(library, finished, is_failover, row);
      add_to_summary(finished, row);
      if (!worst || status_of(finished.report) < status_of(worst->report))
        worst = std::move(finished);
    });
    if (!worst) continue;
    const TestReport of_library = without_bugs_of_servers(worst->report);
    reports::LibraryTest& test = *row.tests.insert(
        row.tests.begin(), {is_failover, status_of(of_library), reports::summary_of(of_library)});
    if (request_.output.empty()) continue;
    const std::string name = library.name + (is_failover ? ".failover" : "");
    const std::string directory = path_in(request_.output, name);
    point_to_saved_runs(worst->report, directory, context_);
    Checked<void> ok = check_output(directory);
    if (ok) ok = write_output(directory, test_files(*worst, directory), context_.terminal);
    if (!ok) return ok;
    test.page = name + "/index.html";
  }
  row.is_partial = is_over() && row.runs > 0;
  return {};
}

std::optional<ExitCode> LibraryTester::print_test(const Library& library) {
  std::optional<ExitCode> code;
  run_tests(library, columns_.front()->is_failover(), true, [&](const FinishedTest& finished) {
    // A PASS would be about the runs without faults alone.
    if (cell_of(*columns_.front(), finished).cell.runs == 0) return;
    context_.terminal.out << test_output(finished, "", context_);
    code = exit_code_of(finished);
  });
  return code;
}

}  // namespace lockstep
