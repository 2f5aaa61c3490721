#pragma once
// The changes to directories that a node's file system has not committed yet. As in ext4, they
// become durable in order: every few seconds, and whenever any file is synced.

#include <cstdint>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "programs/files/dirty_pages.hpp"
#include "programs/files/file_times.hpp"
#include "programs/files/location.hpp"

namespace lockstep::programs {

class Journal {
 public:
  /// The default of the mount option `commit` in ext4(5).
  static constexpr Duration commit_interval = 5s;

  Journal(PathResolver& paths, DirtyPages& pages, FileTimes& times)
      : paths_(paths), pages_(pages), times_(times) {}

  void on_created(const std::string& path, SteadyTime now);
  /// `file` is a pin of what was removed.
  void on_removed(const std::string& path, Descriptor file, SteadyTime now);
  /// `replaced` is a pin of what was at `to` before, if there was anything.
  void on_renamed(const std::string& from, const Location& to, Descriptor replaced, SteadyTime now);
  void on_exchanged(const std::string& one, const std::string& other, SteadyTime now);

  void commit(SteadyTime now);
  void commit_if_due(SteadyTime now);
  /// Reverts every change that is not committed, newest first.
  void revert();

 private:
  struct Change {
    enum class Kind : std::uint8_t { created, removed, renamed, replaced, exchanged };
    Kind kind;
    std::string path;
    std::string old_path{};
    Location file{};  // what was removed, or what replaced another file
  };
  void add(Change change, SteadyTime now);
  void revert(const Change& change);
  void recreate(const Location& original, Location& at);

  PathResolver& paths_;
  DirtyPages& pages_;
  FileTimes& times_;
  std::vector<Change> changes_;
  SteadyTime opened_at_{};
  std::uint64_t removed_bytes_ = 0;
};

}  // namespace lockstep::programs
