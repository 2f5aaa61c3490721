#include "cli/libraries/resume.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <optional>

#include "cli/libraries/table_json.hpp"
#include "cli/output/result_names.hpp"
#include "core/digest.hpp"
#include "engine/build.hpp"
#include "formats/history/detect.hpp"

namespace lockstep {
namespace {

/// None if one of them cannot be read.
std::optional<std::vector<OutputFile>> saved_files_of(const reports::LibraryRow& row,
                                                      const std::filesystem::path& directory) {
  std::vector<OutputFile> files;
  for (const reports::LibraryCell& cell : row.cells) {
    const std::string scenario = std::filesystem::path(cell.story).replace_extension(".toml");
    for (const std::string& name : {cell.story, scenario, cell.report}) {
      if (cell.story.empty() || name.empty()) continue;
      if (name.find('/') != std::string::npos || !is_result_name(name)) return std::nullopt;
      FileResult<std::string> content = read_file(directory / name);
      if (!content) return std::nullopt;
      files.push_back({name, std::move(*content)});
    }
  }
  return files;
}

void take_results(const reports::LibraryRow& saved, reports::LibraryRow& row) {
  row.cells = saved.cells;
  row.tests = saved.tests;
  row.runs = saved.runs;
  row.risks = saved.risks;
  row.faults_with_bugs = saved.faults_with_bugs;
  row.has_tokens = saved.has_tokens;
  row.notice = saved.notice;
  row.blocked_by_crash = saved.blocked_by_crash;
  row.inputs = saved.inputs;
}

}  // namespace

std::string inputs_of(const deployment::Library& library, const reports::LibraryRow& row,
                      const LibrariesRequest& request) {
  const std::filesystem::path program = library.file;
  const std::string extension = program.extension();
  const std::string worker = extension == ".java" ? "Worker.java" : "worker" + extension;
  Digest digest;
  digest.fold(
      fmt::format("{} {} {} {}", testing_identity(), row.version, request.seed, request.runs));
  digest.fold(read_file(program).value_or(""));
  digest.fold(read_file(program.parent_path() / worker).value_or(""));
  for (const reports::LibraryCell& cell : row.cells) digest.fold(cell.fault);
  return fmt::format("{:016x}", digest.value());
}

std::vector<OutputFile> restore_rows(const std::vector<const deployment::Library*>& libraries,
                                     const LibrariesRequest& request,
                                     reports::LibraryTable& table) {
  const std::filesystem::path directory = std::string(request.output);
  const std::vector<reports::LibraryRow> finished =
      finished_rows_in(read_file(directory / "libraries.json").value_or(""));
  std::vector<OutputFile> files;
  for (std::size_t i = 0; i < libraries.size(); ++i) {
    reports::LibraryRow& row = table.rows[i];
    const auto saved = std::ranges::find(finished, row.name, &reports::LibraryRow::name);
    if (saved == finished.end() || saved->inputs != inputs_of(*libraries[i], row, request) ||
        saved->cells.size() != row.cells.size())
      continue;
    const std::optional<std::vector<OutputFile>> own = saved_files_of(*saved, directory);
    if (!own) continue;
    take_results(*saved, row);
    files.insert(files.end(), own->begin(), own->end());
  }
  return files;
}

}  // namespace lockstep
