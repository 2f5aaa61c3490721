#pragma once
// How a node comes to a disk of its own: the mounts that its keeper is to make, planned beforehand.
//
// Each folder in which programs commonly write gets an overlay that keeps their changes in memory.
// An overlay hides what is mounted inside of its folder, and so the kernel refuses an ordinary user
// one of such a folder (mount_namespaces(7), "Restrictions on mount namespaces"). Most machines
// have some: /run/user/1000, a home on its own partition, a container's volume. Such a folder is
// rebuilt instead, entry by entry. All else of the machine can only be read.

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

namespace lockstep::programs {

/// Where a keeper builds the folders, in memory, before it puts them in their places.
constexpr const char* staging_dir = "/dev/shm";

/// One step. `real` is of the machine, `built` in the workshop.
struct Mounting {
  enum class Kind : std::uint8_t {
    folder,             // `built` is an empty folder
    overlay,            // of `real`, by `options`
    overlay_or_a_view,  // ... or, where that is refused, `real` for reading only
    view,               // `real`, a file or a folder, for reading only
    copy,               // of the file `real`
    link,               // a symbolic one, to `real`
    cover,              // `built` takes the place of `real`
  };
  Kind kind = Kind::folder;
  std::string real;
  std::string built;
  std::string upper{};
  std::string work{};
  std::string options{};
};

/// For programs that work in that folder. The covers come last, the outer before the inner.
std::vector<Mounting> plan_overlay_mounts(const std::string& working_folder);

/// Makes one step, without allocating. False, with errno: changes there would reach the machine.
bool carry_out(const Mounting& step);

}  // namespace lockstep::programs
