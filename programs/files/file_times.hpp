#pragma once
// The timestamps of the files that programs have changed, taken from simulated clocks. The kernel
// stamps files with the host's time, so `stat` is answered from this table.

#include <cstdint>
#include <map>

#include "core/time.hpp"
#include "programs/files/location.hpp"

namespace lockstep::programs {

class FileTimes {
 public:
  /// The rules of inode(7) apply, except that reading a file does not change `accessed`.
  struct Times {
    Duration accessed{};
    Duration modified{};
    Duration changed{};
    Duration born{};
    std::uint64_t serial = 0;  // counts files from 1, and so is the same in every run of a seed
    bool is_unchanged_copy = false;
  };

  void on_created(const Location& file, Duration now);
  /// Lockstep has copied the file from the host. A regular file keeps its time.
  void on_copied(const Location& file, Duration now);
  void on_modified(const Location& file, Duration now);
  /// Records a change of the inode alone, and returns its times for the caller to set.
  Times& on_attributes_changed(const Location& file, Duration now);
  /// `copy` takes the place of `original`.
  void on_restored(const Location& copy, const Location& original);

  /// Null if no program has changed the file, and it is no copy.
  const Times* find(const Location& file) const;

 private:
  struct Entry {
    Times times;
    Descriptor pin;  // overlayfs renumbers a directory that drops out of the inode cache
  };
  Times& times_of(const Location& file);

  std::map<FileId, Entry> entries_;
  std::uint64_t serials_ = 0;
};

}  // namespace lockstep::programs
