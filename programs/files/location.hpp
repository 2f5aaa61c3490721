#pragma once
// Finds the file that a path or a descriptor of a program refers to, and the storage that holds it.

#include <sys/stat.h>

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "programs/descriptor.hpp"

namespace lockstep::programs {

enum class Storage : std::uint8_t {
  host,    ///< the host's own files, which programs may only read
  disk,    ///< the node's private disk
  memory,  ///< /dev/shm and /run, which a reboot empties
  shared,  ///< the directory that all nodes share
  proc,
  other  ///< pipes, sockets, memfds, and paths that lead nowhere
};

struct FileId {
  std::uint64_t device = 0;
  std::uint64_t inode = 0;
  auto operator<=>(const FileId&) const = default;
};

/// A directory entry, which may not exist yet, or an open file.
struct Location {
  Descriptor base;   // the parent directory, or the open file itself
  std::string name;  // empty for an open file
  std::string path;  // absolute, as the node sees it; empty for an open file
  Storage storage = Storage::other;
  struct statx status{};  // all zeros if there is no such file

  bool exists() const { return status.stx_mode != 0; }
  bool is(unsigned type) const { return (status.stx_mode & S_IFMT) == type; }
  bool is_writable() const { return is_private() || storage == Storage::shared; }
  /// Whether other nodes cannot see the file.
  bool is_private() const { return storage == Storage::disk || storage == Storage::memory; }
  FileId id() const;
  /// Reads `status` again.
  void refresh();
  /// An O_PATH descriptor. It keeps the inode alive, but holds no lock and no write access.
  Descriptor pin() const;
};

/// Opens the file behind any descriptor again, with an open file description of its own.
Descriptor reopen(const Descriptor& file, int flags);

/// Resolves paths in the mount namespace of one node.
class PathResolver {
 public:
  /// `pid` is a process in that namespace. Without `has_disk`, the node uses the host's mounts.
  PathResolver(int pid, bool has_disk);

  /// Paths under /proc are not resolved, because their meaning depends on the process that asks.
  Location locate(std::string path, bool follow_symlink);
  Location locate(Descriptor file);
  /// The target of a link under /proc/PID, such as `cwd` or `fd/3`, as the node would spell it.
  std::string read_proc_link(const std::string& link) const;
  /// Converts a path that /proc shows to Lockstep into the node's spelling.
  std::string in_node(std::string path) const;
  Descriptor open(const std::string& path, int flags) const;
  /// Classifies a writable mount whose path does not show what it is.
  void set_storage(const std::string& mount_point, Storage storage);

 private:
  Storage storage_of(const Location& location);
  Storage classify_mount(const Descriptor& file) const;

  Descriptor root_;
  std::string root_path_;  // not empty if Lockstep runs in a chroot
  bool has_disk_;
  std::map<std::uint64_t, Storage> mounts_;  // by mount ID
};

}  // namespace lockstep::programs
