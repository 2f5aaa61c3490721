#include "cli/input/scenario_file.hpp"

#include <filesystem>

#include "cli/input/checkout.hpp"
#include "cli/input/deployment_source.hpp"
#include "engine/resolved_scenario.hpp"
#include "engine/saved/finding_files.hpp"
#include "formats/history/detect.hpp"
#include "formats/text/split_command.hpp"
#include "harness/run.hpp"
#include "programs/deployment/worker_lock.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

/// A scenario names its program as it was typed, from the folder where it was.
Checked<void> check_program(const Scenario& scenario) {
  if (scenario.lock != worker_lock) return {};
  const std::string& command = scenario.programs.command;
  const std::vector<std::string> words = split_command(command);
  std::error_code absent;
  const bool is_path = !words.empty() && words.front().find('/') != std::string::npos;
  const fs::path directory = scenario.programs.directory;
  if (!words.empty() && (!is_path || fs::is_regular_file(directory / words.front(), absent)))
    return {};
  return complain({ExitCode::bad_file,
                   "program not found",
                   words.empty() ? "command" : words.front(),
                   {},
                   "run this command in the directory where the scenario was created"});
}

}  // namespace

Checked<Scenario> checked_scenario(const std::string& path, std::string_view content,
                                   const ScenarioFile& file) {
  FileResult<Scenario> scenario = resolved_scenario(file);
  if (!scenario) return bad_file(path, content, scenario.error());
  Checked<void> located = find_checkout(*scenario, path);
  if (located) located = check_deployment(*scenario, path);
  if (!located) return complain(located.error());
  for (const Problem& problem : problems_of(*scenario)) {
    return bad_file(path, content, FileError{file.place_of(problem.where), problem.what});
  }
  fill_defaults(*scenario);
  if (const Checked<void> there = check_program(*scenario); !there) return complain(there.error());
  return std::move(*scenario);
}

Checked<Scenario> load_scenario(const std::string& path) {
  const FileResult<std::string> content = read_file(path);
  if (!content) return bad_file(path, {}, content.error());
  return scenario_in(*content, path);
}

Checked<Scenario> scenario_in(const std::string& text, const std::string& name) {
  const FileResult<ScenarioFile> file = read_scenario(text);
  if (!file) return bad_file(name, text, file.error());
  return checked_scenario(name, text, *file);
}

Checked<SavedRun> load_run(const std::string& run) {
  std::error_code absent;
  SavedRun saved;
  const bool folder = fs::is_directory(run, absent);
  if (!fs::exists(run, absent)) {
    return complain({ExitCode::bad_file,
                     "no such file or directory",
                     run,
                     {},
                     "save findings with: lockstep test -o DIR"});
  }
  saved.folder = folder ? run : fs::path(run).parent_path().string();
  saved.scenario_path = folder ? (fs::path(run) / "scenario.toml").string() : run;
  if (folder && !fs::exists(saved.scenario_path, absent)) {
    if (const std::string finding = main_finding_in(run); !finding.empty())
      return load_run(finding);
    return complain({ExitCode::bad_file,
                     "this directory has no scenario.toml and no finding",
                     run,
                     {},
                     "save findings with: lockstep test -o DIR"});
  }
  Checked<Scenario> scenario = load_scenario(saved.scenario_path);
  if (!scenario) return complain(scenario.error());
  saved.scenario = std::move(*scenario);
  return saved;
}

}  // namespace lockstep
