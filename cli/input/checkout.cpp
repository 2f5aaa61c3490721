#include "cli/input/checkout.hpp"

#include <algorithm>
#include <filesystem>

#include "cli/input/deployment_source.hpp"
#include "core/scenario.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/text/split_command.hpp"
#include "formats/wording/plain.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/workers/command.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

fs::path real_path(const fs::path& path) {
  std::error_code absent;
  return fs::weakly_canonical(fs::absolute(path / "file"), absent).parent_path();
}

/// The relative paths by which the scenario's checkout can be recognized.
std::vector<std::string> landmarks_of(const ProgramRun& programs) {
  if (programs.file.ends_with(".toml")) return {fs::path(programs.file).filename()};
  // An old scenario may have a definition for a program, and its command in place of a file.
  std::vector<std::string> words =
      split_command(programs.command.empty() ? programs.file : programs.command);
  std::erase_if(words, [](const std::string& word) { return word.starts_with('/'); });
  return words;
}

bool has_landmark(const fs::path& directory, const std::vector<std::string>& landmarks) {
  return std::ranges::any_of(landmarks, [&](const std::string& file) {
    std::error_code absent;
    return fs::is_regular_file(directory / file, absent);
  });
}

fs::path checkout_above(const fs::path& start, const std::vector<std::string>& landmarks) {
  for (fs::path at = real_path(start); at.has_relative_path(); at = at.parent_path()) {
    if (has_landmark(at, landmarks)) return at;
  }
  return {};
}

fs::path checkout_for(const Scenario& scenario, const fs::path& file) {
  const std::vector<std::string> landmarks = landmarks_of(scenario.programs);
  fs::path saved = scenario.programs.directory;
  std::error_code absent;
  // A scenario from a campaign has no file.
  const fs::path beside = fs::is_regular_file(file, absent) ? file.parent_path() / "." : "";
  if (!beside.empty()) {
    if (saved.is_relative() && !saved.empty() && has_landmark(beside / saved, landmarks))
      return beside / saved;
    if (fs::path above = checkout_above(beside, landmarks); !above.empty()) return above;
  }
  if (saved.is_absolute() && fs::is_directory(saved, absent)) return saved;
  if (fs::path here = checkout_above(".", landmarks); !here.empty()) return here;
  if (saved.is_relative() && !saved.empty() && fs::is_directory(beside / saved, absent))
    return beside / saved;
  return runs_deployment(scenario) ? checkout_above(".", {deployment::default_deployment_file})
                                   : ".";
}

}  // namespace

Checked<void> find_checkout(Scenario& scenario, const std::string& file) {
  if (!uses_real_programs(scenario)) return {};
  const fs::path found = checkout_for(scenario, file);
  if (found.empty()) {
    return complain({ExitCode::bad_file,
                     "the application's directory does not exist here",
                     scenario.programs.directory,
                     {},
                     "move the file into the application's checkout, or run this command there"});
  }
  const bool is_implied = !runs_deployment(scenario) && real_path(found) == real_path(".");
  scenario.programs.directory = is_implied ? "" : real_path(found).string();
  if (scenario.programs.file.empty() || !scenario.programs.definition.empty()) return {};
  const std::string project = real_path(found) / fs::path(scenario.programs.file).filename();
  const FileResult<std::string> text = read_deployment_text(project);
  if (!text) return bad_file(project, {}, text.error());
  scenario.programs.definition = *text;
  return {};
}

std::string portable_scenario(Scenario scenario, const std::string& directory) {
  if (!uses_real_programs(scenario)) return write_scenario(scenario);
  const fs::path checkout = real_path(scenario.programs.directory);
  const fs::path place = real_path(directory);
  if (std::ranges::mismatch(checkout, place).in1 == checkout.end())
    scenario.programs.directory = checkout.lexically_relative(place).string();
  return write_scenario(scenario);
}

Scenario with_reference_to_file(Scenario scenario) {
  const deployment::DeploymentSource source = deployment::source_of(scenario);
  if (source.file_name.ends_with(".toml") && has_landmark(source.directory, {source.file_name}))
    scenario.programs.definition.clear();
  return scenario;
}

void note_checkout(const Scenario& scenario, const std::string& target, Terminal& terminal) {
  if (terminal.quiet || !uses_real_programs(scenario) || names_deployment(target) ||
      workers::names_program(target))
    return;
  const fs::path checkout = real_path(scenario.programs.directory);
  if (checkout == real_path(".")) return;
  terminal.err << "note: the programs run in " << printable(checkout.string()) << "\n";
}

}  // namespace lockstep
