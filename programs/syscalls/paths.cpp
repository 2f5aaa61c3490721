#include "programs/syscalls/paths.hpp"

#include <fmt/format.h>

#include <climits>
#include <memory>

#include "programs/kernel/kernel.hpp"

namespace lockstep::programs {

FileName named_by(const Thread& thread, int path, bool follows_symlink) {
  return {AT_FDCWD, thread.text(thread.argument(path), PATH_MAX), follows_symlink};
}

FileName named_at(const Thread& thread, int path, bool follows_symlink) {
  FileName name = named_by(thread, path, follows_symlink);
  name.directory = thread.integer(path - 1);
  return name;
}

FileName named_by_descriptor(const Thread& thread) {
  return {thread.integer(0), "", true};
}

bool follows_symlink(const Thread& thread, int flags) {
  return (thread.integer(flags) & AT_SYMLINK_NOFOLLOW) == 0;
}

std::string absolute_path(Kernel& kernel, const Thread& thread, const FileName& name) {
  if (name.path.starts_with('/')) return name.path;
  const std::string link = name.directory == AT_FDCWD
                               ? fmt::format("/proc/{}/cwd", thread.tid)
                               : fmt::format("/proc/{}/fd/{}", thread.tid, name.directory);
  std::string base = kernel.files().paths().read_proc_link(link);
  if (name.path.empty() || !base.starts_with('/')) return base;
  return base == "/" ? base + name.path : base + "/" + name.path;
}

Location locate_path(Kernel& kernel, const Thread& thread, const std::string& path,
                     bool follows_symlink) {
  PathResolver& paths = kernel.files().paths();
  Location file = paths.locate(path, follows_symlink);
  const std::string real = file.exists() ? path : kernel.real_path_of(path);
  if (real == path) return file;
  // A new file must also be created in the right directory.
  const Location wanted = paths.locate(real, follows_symlink);
  const auto parent_of = [&](const Location& one) {
    return paths.locate(one.base.duplicate()).id();
  };
  if (wanted.exists() || parent_of(wanted) != parent_of(file)) kernel.use_real_directory(thread);
  return file;
}

Location locate(Kernel& kernel, const Thread& thread, const FileName& name) {
  if (name.path.empty()) return kernel.files().paths().locate(thread.borrow(name.directory));
  return locate_path(kernel, thread, absolute_path(kernel, thread, name), name.follows_symlink);
}

Reply refuse_change_without_disk(Kernel& kernel, const Thread& thread, const FileName& name) {
  if (is_jvm_counter_file(name.path)) return failed(EROFS);
  const std::string path = name.path.empty() ? absolute_path(kernel, thread, name) : name.path;
  kernel.give_up(thread, fmt::format("writes to {}, but nodes have no private disk here "
                                     "({}); {}",
                                     path, kernel.why_no_disk(), container_permission_help));
  return failed(EROFS);
}

void note_lookup(Kernel& kernel, Thread& thread, const Location& file) {
  // A directory's entries may change, but resolving a path visits each directory above it.
  const bool is_on_path = file.is(S_IFDIR) && thread.number() != SYS_getdents64;
  thread.progress.is_lookup = file.storage != Storage::shared &&
                              (!file.exists() || is_on_path || file.storage == Storage::proc ||
                               kernel.files().is_from_host(file));
}

void watch_creation(Kernel& kernel, Location name) {
  if (name.exists() || !name.is_writable()) return;
  kernel.after_call(
      [&kernel, now = kernel.now(), name = std::make_shared<Location>(std::move(name))] {
        name->refresh();
        if (name->exists()) kernel.files().on_created(*name, now);
      });
}

}  // namespace lockstep::programs
