#include "cli/libraries/files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <fstream>
#include <iterator>

#include "core/fault_table.hpp"
#include "formats/scenario/toml.hpp"
#include "reports/html/library_report.hpp"
#include "reports/html/timeline.hpp"

namespace lockstep {
namespace {

using deployment::Library;
using reports::LibraryCell;
using reports::LibraryRow;

/// A library that already fails without faults gets one report, instead of one for each fault.
bool needs_maintainer_report(const LibraryRow& row, const LibraryCell& cell) {
  const auto no_fault =
      std::ranges::find(row.cells, name_of(FaultId::contention), &LibraryCell::fault);
  const bool fails_without_faults = no_fault != row.cells.end() && is_library_bug(*no_fault);
  return is_library_bug(cell) &&
         (!fails_without_faults || cell.fault == name_of(FaultId::contention));
}

reports::ReportedProgram program_of(const Library& library) {
  std::ifstream file(library.file, std::ios::binary);
  std::string language = library.language();
  std::ranges::transform(language, language.begin(),
                         [](unsigned char letter) { return std::tolower(letter); });
  return {{std::istreambuf_iterator<char>(file), {}}, std::move(language), library.known};
}

}  // namespace

std::vector<OutputFile> cell_files(const Library& library, const LibraryRow& row,
                                   const reports::LibraryColumn& column, LibraryCell& cell,
                                   const Outcome& run) {
  const std::string name = fmt::format("{}.{}", library.name, cell.fault);
  cell.story = "cell." + name + ".html";
  const reports::Background about{
      .title = fmt::format("{} {}: {}", row.title, row.version, column.heading)};
  std::vector<OutputFile> files{{cell.story, timeline_page(run, about)},
                                {"cell." + name + ".toml", write_scenario(run.scenario)}};
  if (!needs_maintainer_report(row, cell)) return files;
  cell.report = "report." + name + ".md";
  files.push_back({cell.report, library_report(row, column, cell, program_of(library), run)});
  return files;
}

}  // namespace lockstep
