// Changes of files that are not the node's own. Made on the machine, they would be found by other
// nodes and by the next run; refused, the program would do what it doesn't where it is deployed.
// Either way no verdict could be trusted.
#include "programs/calls/folders.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>

#include <climits>
#include <filesystem>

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

/// Where each Java machine keeps counters for jps and jstat. It does without them when it can't
/// write there, as with -XX:+PerfDisableSharedMem.
bool is_for_monitors(std::string_view path) {
  return path.starts_with("/tmp/hsperfdata_");
}

/// The file that an open names, from the root.
std::filesystem::path file_of(const Thread& thread) {
  const bool is_at = thread.number() == SYS_openat && thread.integer(0) != AT_FDCWD;
  const std::string from = is_at ? fmt::format("fd/{}", thread.integer(0)) : "cwd";
  std::error_code gone;
  return std::filesystem::read_symlink(fmt::format("/proc/{}/{}", thread.tid, from), gone) /
         thread.text(thread.argument(place_of_path(thread.number())), PATH_MAX);
}

/// It could be written on the machine, and is read-only in the node.
bool is_protected(const Thread& thread, std::filesystem::path file) {
  if (::access(file.c_str(), F_OK) != 0) file = file.parent_path();
  std::error_code gone;
  const std::string real = std::filesystem::canonical(file, gone);
  struct statvfs seen{};
  return !gone && ::access(real.c_str(), W_OK) == 0 &&
         ::statvfs(fmt::format("/proc/{}/root{}", thread.tid, real).c_str(), &seen) == 0 &&
         (seen.f_flag & ST_RDONLY) != 0 && !real.starts_with("/dev/") &&
         !real.starts_with("/proc/");
}

}  // namespace

std::optional<Reply> refuse_open(Kernel& kernel, Thread& thread, std::string_view path) {
  const bool is_device = path.starts_with("/dev/") && !path.starts_with("/dev/shm/");
  if (is_device || path.starts_with("/proc/") || path.starts_with("/sys/")) return std::nullopt;
  const int flags = thread.integer(place_of_path(thread.number()) + 1);
  const bool changes = (flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) != 0;
  if (!kernel.why_no_disk().empty() && (changes || is_for_monitors(path))) {
    return change_without_a_disk(kernel, thread);
  }
  if (!changes) return std::nullopt;
  const std::filesystem::path file = file_of(thread);
  if (!is_protected(thread, file)) return std::nullopt;
  kernel.give_up(
      thread,
      fmt::format("writes to {}, which is not on its node's own disk: let it write in /tmp, "
                  "or in a working directory other than /",
                  file.string()));
  return failed(EROFS);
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
