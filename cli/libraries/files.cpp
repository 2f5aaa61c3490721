#include "cli/libraries/files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <fstream>
#include <iterator>

#include "cli/output/run_files.hpp"
#include "cli/support/spread.hpp"
#include "formats/scenario/toml.hpp"
#include "harness/run.hpp"
#include "reports/html/library_report.hpp"
#include "reports/html/timeline.hpp"

namespace lockstep {
namespace {

using deployment::Library;
using reports::LibraryCell;
using reports::LibraryResult;
using reports::LibraryRow;

/// A library that already fails without faults gets one report, instead of one for each fault.
bool needs_maintainer_report(const LibraryRow& row, const LibraryCell& cell) {
  const auto no_fault = std::ranges::find(row.cells, "none", &LibraryCell::fault);
  const bool fails_without_faults =
      no_fault != row.cells.end() && no_fault->result > LibraryResult::excludes;
  return cell.answerable == reports::ResponsibleParty::library &&
         (!fails_without_faults || cell.fault == "none");
}

reports::ReportedProgram program_of(const Library& library) {
  std::ifstream file(library.file, std::ios::binary);
  std::string language = library.language();
  std::ranges::transform(language, language.begin(),
                         [](unsigned char letter) { return std::tolower(letter); });
  return {{std::istreambuf_iterator<char>(file), {}}, std::move(language), library.known};
}

}  // namespace

std::vector<OutputFile> library_files(reports::LibraryTable& table,
                                      const std::vector<const Library*>& libraries,
                                      const std::vector<const LibraryTrial*>& trials,
                                      unsigned workers) {
  const std::size_t columns = trials.size();
  std::vector<std::size_t> failing;
  for (std::size_t i = 0; i < table.rows.size() * columns; ++i) {
    const LibraryCell& cell = table.rows[i / columns].cells[i % columns];
    if (cell.result > LibraryResult::excludes) failing.push_back(i);
  }
  std::vector<std::vector<OutputFile>> files(failing.size());
  spread(workers, failing.size(), [&](std::size_t i) {
    const std::size_t column = failing[i] % columns;
    const Library& library = *libraries[failing[i] / columns];
    LibraryRow& row = table.rows[failing[i] / columns];
    LibraryCell& cell = row.cells[column];
    const Scenario scenario = trial_scenario(library, *trials[column], cell.seed);
    Outcome outcome = run(scenario, RunOptions{.trace = true});
    add_counterfactuals(outcome);
    const std::string name = fmt::format("{}.{}", library.name, cell.fault);
    cell.story = "cell." + name + ".html";
    const reports::Background about{
        .title = fmt::format("{} {}: {}", row.title, row.version, table.columns[column].heading)};
    files[i] = {{cell.story, timeline_page(outcome, about)},
                {"cell." + name + ".toml", write_scenario(scenario)}};
    if (!needs_maintainer_report(row, cell)) return;
    cell.report = "report." + name + ".md";
    files[i].push_back({cell.report, library_report(row, table.columns[column], cell,
                                                    program_of(library), outcome)});
  });
  std::vector<OutputFile> all;
  for (std::vector<OutputFile>& cell_files : files)
    std::ranges::move(cell_files, std::back_inserter(all));
  return all;
}

}  // namespace lockstep
