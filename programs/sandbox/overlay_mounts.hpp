#pragma once
// Plans and executes the mounts that give a node its private file system.
//
// Each directory in which programs commonly write gets an overlay that keeps changes in memory. An
// overlay hides the mounts inside its directory, so Linux refuses it to an ordinary user if there
// are any (mount_namespaces(7), "Restrictions on mount namespaces"). Most hosts have some:
// /run/user/1000, a home partition, a container's volume. Such a directory is rebuilt entry by
// entry instead. The rest of the host's file system is read-only.

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "programs/program.hpp"

namespace lockstep::programs {

/// Where the supervisor builds the directories, in memory, before it mounts them in their places.
constexpr const char* staging_dir = "/dev/shm";

/// One step of the plan. `source` is a path on the host, and `staged` is a path in `staging_dir`.
struct MountStep {
  enum class Kind : std::uint8_t {
    directory,             // Create `staged` as an empty directory.
    overlay,               // Mount an overlay of `source` with `options`.
    overlay_or_read_only,  // Try `overlay`, and fall back to `read_only`.
    read_only,             // Bind the file or directory `source` read-only.
    copy,                  // Copy the file `source`.
    link,                  // Create a symbolic link to `source`.
    cover,                 // Mount `staged` over `source`.
    enter,                 // Make `staged` the root. Later steps have paths in the container.
    path,                  // Create the directory `source` with its parents.
    attach,                // Create `source` with its parents, and mount `staged` over it.
  };
  Kind kind = Kind::directory;
  std::string source;
  std::string staged;
  std::string upper{};
  std::string work{};
  std::string options{};
};

/// Plans the mounts for programs with that working directory. The `cover` steps come last, outer
/// directories first. After them, the host's directory `data` is mounted as `data_dir`, if given.
std::vector<MountStep> plan_overlay_mounts(const std::string& working_directory,
                                           const std::string& data = {});
/// The step that then also shows that directory at `path`, which must lie in /var/tmp.
MountStep plan_second_path(const std::string& working_directory, const std::string& path);

/// Plans the mounts for a program with a container.
std::vector<MountStep> plan_container_mounts(const Program& program);

/// Executes one step without allocating. Returns false, with errno set, if the directory could not
/// be made private.
bool execute_mount_step(const MountStep& step);

}  // namespace lockstep::programs
