#pragma once
// The files of one node. The real kernel executes each call; this class is notified of the change
// and keeps what the kernel cannot know: simulated timestamps, and what a power loss would undo.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "env/env.hpp"
#include "programs/files/dirty_pages.hpp"
#include "programs/files/file_times.hpp"
#include "programs/files/journal.hpp"
#include "programs/files/location.hpp"

namespace lockstep::programs {

/// One instant on both clocks of a node.
struct Instant {
  SteadyTime steady;
  Duration wall;
};

class NodeFiles {
 public:
  /// `shared_times` belongs to the shared directory, and outlives this object.
  NodeFiles(PathResolver paths, FileTimes& shared_times, Duration start_date);
  NodeFiles(const NodeFiles&) = delete;
  NodeFiles& operator=(const NodeFiles&) = delete;

  PathResolver& paths() { return paths_; }
  /// What `stat` must return instead of the kernel's answer; none if that answer is right.
  std::optional<struct statx> simulated_status(const Location& file);
  /// Whether `simulated_status` has yet to give the file's device a number.
  bool has_new_device(const Location& file) const {
    return file.exists() && file.is_private() && !devices_.contains(file.id().device);
  }
  /// Whether no program has created or changed the file.
  bool is_from_host(const Location& file) const;
  /// Whether it is in a shared bind mount, and no program has changed it. For a missing file, its
  /// directory decides. Reading it is no event, or every import of a module would be one.
  bool is_unchanged_copy(const Location& file) const;
  /// Whether it is a unix socket that a program of this node has bound.
  bool is_own_socket(const Location& file) const { return own_sockets_.contains(file.id()); }

  /// The paths that programs have created or rewritten. Some may no longer exist.
  const std::set<std::string>& written_paths() const { return written_paths_; }

  // Call these before the kernel makes the change.
  void before_write(const Location& file, std::uint64_t offset, std::uint64_t size, Instant now);
  void before_rewrite(Location& file, Instant now);
  void before_map(const Location& file, Instant now);
  FileTimes::Times& before_attribute_change(Location& file, Instant now);

  // Call these after the change has succeeded. `removed` and `replaced` are pins.
  void on_created(const Location& file, Instant now);
  void on_linked(const Location& name, Instant now);
  void on_removed(const Location& name, Descriptor removed, Instant now);
  void on_renamed(const Location& from, const Location& to, Descriptor replaced, Instant now);
  void on_exchanged(const Location& one, const Location& other, Instant now);

  void sync(const Location& file, SteadyTime now);
  void sync_all(SteadyTime now);
  /// Undoes what was not durable at `when`. The shared directory is on another machine, and keeps
  /// everything. With `tearing`, the directories keep their changes, and the files some of theirs.
  void lose_power(SteadyTime when, const std::optional<Random>& tearing = std::nullopt);
  /// Removes what programs have created in Storage::memory.
  void clear_memory();

 private:
  FileTimes& times_for(const Location& file) const;
  void copy_up(Location& file) const;
  void touch_parent(const Location& name, Instant now);

  PathResolver paths_;
  mutable FileTimes own_times_;
  FileTimes& shared_times_;
  Duration start_date_;
  DirtyPages pages_;
  Journal journal_{paths_, pages_, own_times_};
  std::set<std::string> created_in_memory_;
  std::set<std::string> written_paths_;
  std::set<FileId> own_sockets_;
  std::map<std::uint64_t, std::uint32_t> devices_;  // the simulated minor number of each real one
};

}  // namespace lockstep::programs
