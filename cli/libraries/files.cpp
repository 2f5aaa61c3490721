#include "cli/libraries/files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <fstream>
#include <iterator>

#include "cli/support/spread.hpp"
#include "formats/scenario/toml.hpp"
#include "harness/run.hpp"
#include "reports/html/library_report.hpp"
#include "reports/html/timeline.hpp"

namespace lockstep {
namespace {

using reports::LibraryCell;
using reports::LibraryResult;
using reports::LibraryRow;
using workers::Library;

/// What lets two in when nothing happens is one matter, and not one for each fault.
bool is_for_maintainers(const LibraryRow& row, const LibraryCell& cell) {
  const auto calm = std::ranges::find(row.cells, "none", &LibraryCell::fault);
  const bool calm_fails = calm != row.cells.end() && calm->result > LibraryResult::excludes;
  return cell.answerable == reports::Answerable::library && (!calm_fails || cell.fault == "none");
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
  std::vector<std::size_t> shown;
  for (std::size_t i = 0; i < table.rows.size() * columns; ++i) {
    const LibraryCell& cell = table.rows[i / columns].cells[i % columns];
    if (cell.result > LibraryResult::excludes) shown.push_back(i);
  }
  std::vector<std::vector<OutputFile>> files(shown.size());
  spread(workers, shown.size(), [&](std::size_t i) {
    const std::size_t column = shown[i] % columns;
    const Library& library = *libraries[shown[i] / columns];
    LibraryRow& row = table.rows[shown[i] / columns];
    LibraryCell& cell = row.cells[column];
    const Scenario scenario = trial_of(library, *trials[column], cell.seed);
    const Outcome outcome = run(scenario, RunOptions{.trace = true});
    const std::string name = fmt::format("{}.{}", library.name, cell.fault);
    cell.story = "cell." + name + ".html";
    const reports::Background about{
        .title = fmt::format("{} {}: {}", row.title, row.version, table.columns[column].heading)};
    files[i] = {{cell.story, timeline_page(outcome, about)},
                {"cell." + name + ".toml", write_scenario(scenario)}};
    if (!is_for_maintainers(row, cell)) return;
    cell.report = "report." + name + ".md";
    files[i].push_back({cell.report, library_report(row, table.columns[column], cell,
                                                    program_of(library), outcome)});
  });
  std::vector<OutputFile> all;
  for (std::vector<OutputFile>& of_cell : files)
    std::ranges::move(of_cell, std::back_inserter(all));
  return all;
}

}  // namespace lockstep
