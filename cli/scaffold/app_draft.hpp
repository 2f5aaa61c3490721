#pragma once
// Drafts a lockstep.toml from the files that describe an application already.

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "cli/requests.hpp"
#include "cli/scaffold/frameworks.hpp"
#include "cli/scaffold/http_tests.hpp"
#include "cli/support/complaint.hpp"
#include "programs/deployment/config/deployment.hpp"

namespace lockstep {

struct DraftService {
  std::string name;
  std::string kind;
  std::string guess{};               // why it is only a guess; empty if it is none
  std::vector<std::string> init{};   // files that may create its tables
  deployment::Variables settings{};  // further keys, such as `user`
};

struct DraftVariable {
  std::string name;
  std::string value;
  std::string guess;
};
using DraftVariables = std::vector<DraftVariable>;

struct DraftLoad {
  std::string key;  // "har" or "tests"
  std::string value;
  std::string guess;
  deployment::Variables variables{};
  std::vector<std::string> unset_variables{};  // that only the user can set
  bool can_run = true;
};

struct DraftProgram {
  std::string name;
  std::string command{};
  std::string command_guess{};
  std::string directory{};
  std::int64_t replicas = 0;  // 0 if no file says it
  std::uint16_t port = 0;
  std::string port_guess{};
  std::vector<std::string> env_files{};
  std::vector<std::string> prepare{};
  std::string prepare_guess{};
  bool runs_once = false;
  std::string once_guess{};  // empty if the Compose file says that it runs once
  std::uint16_t compose_port = 0;
  std::string host_guess{};  // why it runs without its image; empty if it does not
  DraftVariables guessed_variables{};
};

struct AppDraft {
  std::vector<std::string> sources{};  // the files that were read
  std::vector<DraftService> services{};
  std::vector<DraftProgram> programs{};
  std::vector<std::string> omissions{};  // full sentences
  std::string compose_file{};
  std::vector<std::string> left_out{};       // of its services
  std::vector<std::string> compose_kinds{};  // of its data stores
  bool compose_has_application = false;      // If not, it has only data stores and their tools.
  std::vector<std::string> protocols{};      // of all services
  std::vector<DraftLoad> loads{};            // the best first
  std::string openapi{};
  drafting::Installation installation{};
  bool uses_images = false;
  std::vector<std::string> builds{};            // the commands that build those images
  std::vector<std::string> unused_builds{};     // those of the images that the draft replaces
  std::vector<std::string> host_directories{};  // of the Compose services without their images

  /// The first program with a port; null if there is none.
  const DraftProgram* target_of_load() const;
};

/// Reads a Compose file, a Procfile, an env file, the sources and the tests, as far as they exist.
/// If `compose_file` is empty, it is the usual one of the directory.
Checked<AppDraft> draft_app(const std::filesystem::path& directory,
                            const std::string& compose_file);
Checked<void> draft_from_compose(const std::filesystem::path& file, AppDraft& draft);
/// The text of lockstep.toml. Each guess has a comment that starts with `guess_mark`.
std::string text_of_draft(const AppDraft& draft);

/// The text of a lockstep.toml that names a program or a lock. `accepted` is as for --accept.
std::string text_of_target(const ScenarioRequest& target,
                           const std::vector<std::string>& accepted = {});

constexpr std::string_view guess_mark = "# GUESS:";

namespace drafting {

/// Adds the services, and returns the variables that the programs need besides their env file.
DraftVariables draft_services(const Project& project, const Layout& layout, AppDraft& draft);
/// A project may have drivers for several SQL databases, so it gets only the first of them.
void add_guessed_service(const std::string& name, const std::string& reason, AppDraft& draft);
/// The OpenAPI or Swagger file that is closest to the root; empty if there is none.
std::string find_openapi(const ProjectTree& tree);
void draft_loads(const ProjectTree& tree, const std::vector<HttpTests>& suites, AppDraft& draft);

}  // namespace drafting

}  // namespace lockstep
