#include "cli/sweep/files.hpp"

#include <fmt/core.h>

#include "cli/assess/test_files.hpp"

namespace lockstep {

void add_program_errors(JsonWriter& json, const SweepResult& result) {
  json.field("program_errors", result.program_errors);
  if (!result.first_program_error_seed) return;
  json.field("first_program_error_seed", *result.first_program_error_seed);
  json.field("first_program_error", result.first_program_error);
}

std::vector<OutputFile> sweep_files(const FinishedSweep& sweep, const TestReport& report,
                                    const std::string& directory) {
  std::vector<OutputFile> files = page_files(report, directory);
  for (std::size_t i = 0; i < sweep.failures.size(); ++i)
    files.push_back({fmt::format("failure.{}.toml", i + 1), sweep.failures[i].scenario});
  return files;
}

}  // namespace lockstep
