#pragma once
// The file data that a node has written but not flushed. Programs write to real files, so this
// class keeps the old content and puts it back when the node loses power.

#include <cstdint>
#include <map>
#include <string>

#include "core/random.hpp"
#include "core/time.hpp"
#include "programs/files/location.hpp"

namespace lockstep::programs {

class DirtyPages {
 public:
  /// Linux writes a file back this long after it became dirty (vm.dirty_expire_centisecs).
  static constexpr Duration writeback_delay = 30s;

  void before_write(const Location& file, std::uint64_t offset, std::uint64_t size, SteadyTime now);
  /// For a change that can affect any byte, such as a truncation.
  void before_rewrite(const Location& file, SteadyTime now);
  /// A writable shared mapping can change the file at any time, without a syscall.
  void before_map(const Location& file, SteadyTime now);

  void flush(FileId file, SteadyTime now);
  void flush_all(SteadyTime now);
  /// Stops tracking a file that no longer exists.
  void forget(FileId file) { files_.erase(file); }
  /// Restores the flushed content of every file. The power was lost at `when`.
  void lose_power(SteadyTime when);
  /// Likewise, but `luck` decides which of the other sectors had reached the disk.
  void tear(SteadyTime when, const Random& luck);

 private:
  struct DirtyFile {
    Descriptor pin;
    SteadyTime since;
    std::uint64_t flushed_size = 0;
    std::map<std::uint64_t, std::string> flushed_pages;  // by offset
    bool is_complete = false;  // every page that is not in `flushed_pages` was a hole
    bool is_mapped = false;
  };
  DirtyFile& dirty_file(const Location& file, SteadyTime now);
  void flush_expired(SteadyTime now);
  static void save_all_pages(DirtyFile& file);
  static void restore(const DirtyFile& dirty);
  static void restore_some_sectors(const DirtyFile& dirty, Random luck);

  std::map<FileId, DirtyFile> files_;
  SteadyTime next_expiry_ = SteadyTime::max();
};

}  // namespace lockstep::programs
