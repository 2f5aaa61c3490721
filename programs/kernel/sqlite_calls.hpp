#pragma once
// Recognizes the steps of SQLite's transactions (core/sqlite_event.hpp) in a node's file calls.
// The bytes that SQLite locks are part of its file format, so this works for every binding.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/events.hpp"
#include "programs/files/location.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

class Kernel;

/// Whether a process has the lock under which SQLite changes the main file of a database.
bool has_sqlite_writer(const Location& database);

/// Each function reports the thread's call if it is such a step. If it sets
/// CallProgress::must_yield instead, call it again after Kernel::yield_at_point.
class SqliteCalls {
 public:
  explicit SqliteCalls(Kernel& kernel) : kernel_(kernel) {}

  void before_fcntl(Thread& thread, const Location& file);
  void before_write(Thread& thread, const Location& file, const iovec& bytes);
  /// Returns whether the call is such a step.
  bool before_sync(Thread& thread, const Location& file);

 private:
  struct File {
    std::string database;  // the path of the main file
    std::string suffix;    // "", "-wal", "-shm" or "-journal"
    bool is_shared = false;
  };
  /// A process that has a database's write lock.
  struct Writer {
    std::string change_counter{};  // of the main file
    bool has_synced_database = false;
    bool keeps_lock = false;  // across transactions, as with locking_mode = EXCLUSIVE
  };

  File file_of(const Thread& thread, const Location& file) const;
  Event event_for(const Thread& thread, const File& file, const std::string& name) const;
  bool report(Thread& thread, Event event);

  Kernel& kernel_;
  std::set<std::string> databases_;
  std::map<std::pair<const Process*, std::string>, Writer> writers_;
};

}  // namespace lockstep::programs
