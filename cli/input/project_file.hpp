#pragma once
// Applies the table [test] of a lockstep.toml to a request. The command line takes priority.

#include <string>
#include <vector>

#include "cli/requests.hpp"
#include "cli/support/complaint.hpp"
#include "programs/deployment/config/test_settings.hpp"

namespace lockstep {

struct ProjectFile {
  std::string path{};  // empty if the target is no such file
  deployment::TestSettings test{};

  /// A path in the file, as the current directory sees it.
  std::string resolve(const std::string& relative) const;
};

/// `target` may name the file or its directory.
Checked<ProjectFile> project_file_of(const std::string& target);

/// The request for what the file names, without its faults.
ScenarioRequest with_project(ScenarioRequest request, const ProjectFile& project);

/// Replaces each directory of findings by its findings. No target means lockstep.toml.
std::vector<std::string> expand_targets(const std::vector<std::string>& targets);

/// The plugins that the files of a command's targets name, apart from those in `loaded`.
std::vector<std::string> project_plugins(const Request& request,
                                         const std::vector<std::string>& loaded);

}  // namespace lockstep
