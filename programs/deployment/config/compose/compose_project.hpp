#pragma once
// Reads Compose files as the Compose Specification defines them.
// https://docs.docker.com/reference/compose-file/

#include <optional>
#include <string>
#include <vector>

#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

struct ComposeService {
  std::string name;
  std::string image{};          // for a service that is built, the name that Compose gives it
  std::string build_context{};  // empty unless it is built
  std::string dockerfile{};
  std::string build_target{};
  std::optional<Words> entrypoint{};
  Words command{};
  Variables environment{};  // with that of its env_file
  std::vector<std::uint16_t> ports{};
  Variables depends_on{};      // with the conditions
  std::string health_check{};  // a command for sh
  /// A volume's source is its name, or empty. Secrets and configs are bind mounts.
  std::vector<programs::Mount> mounts{};
  std::string user{};
  std::string working_directory{};
  std::int64_t replicas = 1;
  Words aliases{};
  Words ignored_keys{};
  bool inherits_health_check = false;  // from its image
  bool has_init = false;
};

struct ComposeProject {
  std::vector<ComposeService> services{};  // sorted by name, without those of inactive profiles
  Words main_files{};                      // those that `docker compose -f` needs
  Words files{};                           // all that were read
  Variables variables{};  // those of .env, and those of the environment that were used
  Words omissions{};      // sentences
};

/// The usual Compose file of a directory; empty if it has none.
std::string compose_file_in(const std::string& directory);

/// Later files override earlier ones. A single file with a usual name gets its override file too.
/// An error's text starts with the file and the line.
FileResult<ComposeProject> read_compose_project(Words files, Words profiles = {});

}  // namespace lockstep::deployment
