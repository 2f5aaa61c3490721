#pragma once
// What the calls on files have in common: finding the file that a call names, and keeping programs
// away from the host's files.

#include <fcntl.h>

#include <string>

#include "programs/files/location.hpp"
#include "programs/syscalls/table.hpp"

namespace lockstep::programs {

/// A file as a syscall names it. An empty path means `directory` itself, as with AT_EMPTY_PATH.
struct FileName {
  int directory = AT_FDCWD;
  std::string path;
  bool follows_symlink = true;
};

/// The file whose path is in the argument `path`.
FileName named_by(const Thread& thread, int path, bool follows_symlink);
/// The same for the calls that end in "at": the argument before `path` is a directory.
FileName named_at(const Thread& thread, int path, bool follows_symlink);
/// The file whose descriptor is the first argument.
FileName named_by_descriptor(const Thread& thread);
/// Whether the flags in that argument lack AT_SYMLINK_NOFOLLOW.
bool follows_symlink(const Thread& thread, int flags);

std::string absolute_path(Kernel& kernel, const Thread& thread, const FileName& name);
Location locate(Kernel& kernel, const Thread& thread, const FileName& name);
/// The same for an absolute path. If a fixed directory hides the file, the run starts over.
Location locate_path(Kernel& kernel, const Thread& thread, const std::string& path,
                     bool follows_symlink);

/// A JVM keeps counters for jps and jstat there, and works without them if it cannot. It would also
/// list those of the host's JVMs, which come and go between two runs.
inline bool is_jvm_counter_file(const std::string& path) {
  return path.starts_with("/tmp/hsperfdata_");
}

/// The answer to a call that would change `name` on a node without a private disk. The change must
/// not reach the host, and a program that is refused would behave differently than in production,
/// so this ends the run as inconclusive.
Reply refuse_change_without_disk(Kernel& kernel, const Thread& thread, const FileName& name);

/// Records `name` as a new file if the call in progress creates it.
void watch_creation(Kernel& kernel, Location name);

/// Sets CallProgress::is_lookup for a call that reads the file, or its status.
void note_lookup(Kernel& kernel, Thread& thread, const Location& file);

/// Notes that the call only looks at the file, or only opens it for reading.
inline void note_file_use(Thread& thread, const Location& file, CallProgress::FileUse use) {
  if (file.storage != Storage::shared) thread.progress.file_use = use;
}

}  // namespace lockstep::programs
