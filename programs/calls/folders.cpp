// Changes of folders, on a machine that gives nodes no disk of their own. They would be made on
// the machine itself, where other nodes and the next run find them: no verdict could be trusted.
#include "programs/calls/folders.hpp"

#include <fmt/format.h>
#include <sys/syscall.h>

#include <climits>

#include "programs/kernel.hpp"

namespace lockstep::programs::calls {
namespace {

/// Which argument names what the call makes, changes or removes.
int place_of_path(int number) {
  switch (number) {
    case SYS_linkat: return 3;
    case SYS_symlinkat: return 2;
    case SYS_link:
    case SYS_symlink:
    case SYS_mkdirat:
    case SYS_mknodat:
    case SYS_unlinkat:
    case SYS_renameat:
    case SYS_renameat2:
    case SYS_openat: return 1;
    default: return 0;
  }
}

}  // namespace

bool is_for_monitors(std::string_view path) {
  return path.starts_with("/tmp/hsperfdata_");
}

Reply change_without_a_disk(Kernel& kernel, Thread& thread) {
  const std::string path = thread.text(thread.argument(place_of_path(thread.number())), PATH_MAX);
  if (!is_for_monitors(path)) {
    kernel.give_up(thread, fmt::format("writes to {}, but nodes have no disk of their own here "
                                       "({}); it is permitted {}",
                                       path, kernel.why_no_disk(), in_containers));
  }
  return failed(EROFS);
}

}  // namespace lockstep::programs::calls
