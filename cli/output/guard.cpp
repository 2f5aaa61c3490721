#include "cli/output/guard.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <type_traits>

#include "cli/output/file.hpp"
#include "formats/import/recorded_files.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

/// The paths on a command line. Empty strings and names of built-in locks are harmless here.
struct CommandPaths {
  std::vector<fs::path> inputs;
  std::vector<std::string> output_files;
};

void add_check_inputs(const CheckRequest& request, std::vector<fs::path>& inputs) {
  for (const std::string& path : request.files) {
    const auto files = input_files(fs::path(path)).value_or(std::vector<fs::path>());
    inputs.insert(inputs.end(), files.begin(), files.end());
  }
  for (const std::string& pattern : request.lines) {
    if (pattern.starts_with('@')) inputs.emplace_back(pattern.substr(1));
  }
}

/// Goes by the names of the fields, so that it covers new commands too.
template <class Command>
CommandPaths paths_of(const Command& command) {
  CommandPaths paths;
  if constexpr (std::is_same_v<Command, CheckRequest>) add_check_inputs(command, paths.inputs);
  if constexpr (requires { command.scenario; }) paths.inputs.emplace_back(command.scenario.lock);
  if constexpr (requires { command.targets; })
    paths.inputs.insert(paths.inputs.end(), command.targets.begin(), command.targets.end());
  if constexpr (requires { command.campaign; }) paths.inputs.emplace_back(command.campaign);
  if constexpr (requires { command.run; }) {
    paths.inputs.emplace_back(command.run);
    paths.inputs.push_back(fs::path(command.run) / "scenario.toml");
  }
  if constexpr (std::is_same_v<Command, PlaygroundRequest>) {
    paths.output_files.push_back(command.file);
  } else if constexpr (requires { command.file; }) {
    paths.inputs.emplace_back(command.file);
  }
  if constexpr (requires { command.junit; }) paths.output_files.push_back(command.junit);
  if constexpr (requires { command.exports; }) {
    for (const std::string& asked : command.exports) {
      const std::size_t equals = asked.find('=');
      if (equals != std::string::npos) paths.output_files.push_back(asked.substr(equals + 1));
    }
  }
  return paths;
}

fs::path without_aliases(const fs::path& path) {
  std::error_code ignored;
  return fs::weakly_canonical(fs::absolute(path, ignored), ignored);
}

/// Refuses to replace the file or directory `output` if it is or contains an input.
Checked<void> check_inputs_outside(const fs::path& output, const std::vector<fs::path>& inputs,
                                   const std::string& where) {
  const fs::path replaced = without_aliases(output);
  if (replaced.empty()) return {};
  for (const fs::path& input : inputs) {
    if (std::ranges::mismatch(replaced, input).in1 != replaced.end()) continue;
    return wrong_usage(
        fmt::format("the output would replace {}, which this command uses", input.string()), where,
        "write the output somewhere else");
  }
  return {};
}

}  // namespace

Checked<void> check_nothing_is_lost(const Request& request) {
  CommandPaths paths =
      std::visit([](const auto& command) { return paths_of(command); }, request.verb);
  std::erase(paths.output_files, "");
  if (paths.output_files.empty()) return {};
  for (fs::path& input : paths.inputs) input = without_aliases(input);
  std::error_code problem;  // reported when the command checks that it can write
  for (const std::string& file : paths.output_files) {
    if (fs::exists(file, problem) && !fs::is_regular_file(file, problem)) continue;
    Checked<void> allowed = check_inputs_outside(file, paths.inputs, file);
    if (allowed) allowed = check_overwrite(file);
    if (!allowed) return allowed;
  }
  return {};
}

}  // namespace lockstep
