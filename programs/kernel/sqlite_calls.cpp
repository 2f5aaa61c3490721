// The offsets are those of SQLite's src/os_unix.c and src/wal.c, and of its database header.
#include "programs/kernel/sqlite_calls.hpp"

#include <fmt/core.h>

#include "core/sqlite_event.hpp"
#include "programs/files/record_locks.hpp"
#include "programs/kernel/kernel.hpp"
#include "programs/syscalls/paths.hpp"

namespace lockstep::programs {
namespace {

// The locks on the main file.
constexpr off_t pending_byte = 0x4000'0000;
constexpr off_t reserved_byte = pending_byte + 1;
constexpr off_t shared_bytes = pending_byte + 2;
constexpr off_t shared_size = 510;
// The locks on the -shm file.
constexpr off_t wal_write_byte = 120;
constexpr off_t first_wal_read_byte = 123;
constexpr off_t last_wal_read_byte = 127;

constexpr std::size_t wal_frame_header_size = 24;

std::string header_field(const Location& file, off_t at, std::size_t size) {
  std::string bytes(size, '\0');
  (void)!::pread(file.base.number(), bytes.data(), size, at);
  return bytes;
}

bool is_in_wal_mode(const Location& database) {
  return header_field(database, 18, 1) == "\2";
}

std::string change_counter_of(const Location& database) {
  return header_field(database, 24, 4);
}

/// Empty for the other locks, such as those of checkpoints.
std::string step_of_wal_lock(const struct flock& lock, bool is_writer) {
  if (lock.l_start == wal_write_byte) return lock.l_type == F_UNLCK ? "UNLOCK" : "LOCK";
  const bool is_read = lock.l_type == F_RDLCK && lock.l_start >= first_wal_read_byte &&
                       lock.l_start <= last_wal_read_byte;
  return is_read && !is_writer ? "READ" : "";
}

bool locks_description(int command) {
  return command == F_OFD_SETLK || command == F_OFD_SETLKW;
}

/// A reader begins by locking the pending byte. With locks of open file descriptions, as in
/// vfs/os_ofd.go of ncruces/go-sqlite3, it only tests that byte, and then locks the shared ones.
bool begins_access(const struct flock& lock, int command) {
  return locks_description(command) ? lock.l_start == shared_bytes && lock.l_len == shared_size
                                    : lock.l_start == pending_byte && lock.l_len == 1;
}

/// A writer ends by weakening its locks.
std::string step_of_database_lock(const struct flock& lock, int command, const Location& file,
                                  bool is_writer) {
  if (is_writer && lock.l_type != F_WRLCK) return "UNLOCK";
  if (is_writer) return lock.l_start == shared_bytes ? "EXCLUSIVE" : "";
  if (lock.l_type == F_WRLCK && lock.l_start == reserved_byte) return "LOCK";
  const bool is_read = lock.l_type == F_RDLCK && begins_access(lock, command);
  return is_read && !is_in_wal_mode(file) ? "READ" : "";
}

/// Lockstep shares the program's open file description, so its own locks are not in the way.
bool would_fail(struct flock lock, int command, const Location& file, int pid) {
  if (command == F_SETLK) return find_lock_holder(file, lock, pid) != 0;
  return command == F_OFD_SETLK && lock.l_type != F_UNLCK &&
         ::fcntl(file.base.number(), F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

}  // namespace

bool has_sqlite_writer(const Location& database) {
  return find_lock_holder(database, {F_RDLCK, SEEK_SET, shared_bytes, 1, 0}, 0) != 0;
}

SqliteCalls::File SqliteCalls::file_of(const Thread& thread, const Location& file) const {
  const std::string path =
      kernel_.real_path_of(absolute_path(kernel_, thread, named_by_descriptor(thread)));
  const bool is_shared = file.storage == Storage::shared;
  for (const std::string suffix : {"-wal", "-shm", "-journal"}) {
    const std::string database = path.substr(0, path.size() - suffix.size());
    if (path.ends_with(suffix) && databases_.contains(database))
      return {database, suffix, is_shared};
  }
  return {path, "", is_shared};
}

/// The directory differs between machines, so the names of points leave it out.
Event SqliteCalls::event_for(const Thread& thread, const File& file,
                             const std::string& name) const {
  const std::string object = file.database.substr(file.database.rfind('/') + 1);
  const std::string shape = fmt::format("{}{} {}{}", sqlite_shape_prefix, name, object,
                                        name == "SYNC" ? file.suffix : "");
  Event event{.protocol = Protocol::file,
              .name = name,
              .statement = file.database,
              .shape = shape,
              .text = shape,
              .database = file.is_shared ? object : object + " on " + kernel_.env().name(),
              .result = {EventResult::Status::ok},
              .sender = {thread.process->node_pid, thread.serial}};
  if (name == "READ") {
    event.action = Event::Action::read;
    event.accesses = {{DataAccess::Kind::read, object, true}};
  } else if (name == "COMMIT") {
    event.action = Event::Action::write;
    event.accesses = {{DataAccess::Kind::overwrite, object, true}};
  }
  return event;
}

/// Returns false if the thread must yield first, or if the call has been reported already.
bool SqliteCalls::report(Thread& thread, Event event) {
  const Run& run = kernel_.shared_run();
  CallProgress& progress = thread.progress;
  if (run.before_sqlite_call && !std::exchange(progress.was_previewed, true)) {
    progress.is_held_back = run.before_sqlite_call(kernel_.env(), event);
    progress.must_yield |= static_cast<bool>(progress.is_held_back);
  }
  if (!progress.must_yield) kernel_.announce_request(thread);
  if (progress.must_yield || std::exchange(progress.was_reported, true)) return false;
  run.on_sqlite_call(kernel_.env(), std::move(event));
  return true;
}

void SqliteCalls::before_fcntl(Thread& thread, const Location& file) {
  const int command = thread.integer(1);
  if (!kernel_.shared_run().on_sqlite_call || !file.is_writable() ||
      (command != F_SETLK && command != F_SETLKW && !locks_description(command)))
    return;
  const auto lock = thread.peek<struct flock>(thread.argument(2));
  const bool opens = begins_access(lock, command);
  if (!opens && databases_.empty()) return;
  const File locked = file_of(thread, file);
  if (opens) databases_.insert(locked.database);
  if (!databases_.contains(locked.database)) return;
  const std::pair<const Process*, std::string> key(thread.process, locked.database + locked.suffix);
  const bool is_wal = !locked.suffix.empty();
  const std::string step = is_wal
                               ? step_of_wal_lock(lock, writers_.contains(key))
                               : step_of_database_lock(lock, command, file, writers_.contains(key));
  if (step.empty()) return;
  // Each journal mode commits with another call, but all of them advance this counter.
  const std::string counter = is_wal ? "" : change_counter_of(file);
  if (step == "UNLOCK" && std::exchange(writers_[key].change_counter, counter) != counter) {
    kernel_.announce_request(thread);
    kernel_.shared_run().on_sqlite_call(kernel_.env(), event_for(thread, locked, "COMMIT"));
  }
  Event event = event_for(thread, locked, step);
  const bool is_busy = would_fail(lock, command, file, thread.process->pid);
  if (is_busy) {
    event.result = {EventResult::Status::error, "SQLITE_BUSY", "busy"};
    event.accesses.clear();
  }
  if (!report(thread, std::move(event)) || is_busy) return;
  if (step == "LOCK") writers_[key] = {counter};
  if (step == "UNLOCK") writers_.erase(key);
}

/// Only in the last frame of a transaction, the header's second field is not zero.
void SqliteCalls::before_write(Thread& thread, const Location& file, const iovec& bytes) {
  if (databases_.empty() || bytes.iov_len != wal_frame_header_size) return;
  if (thread.gather({bytes}, 4, 4) == std::string(4, '\0')) return;
  const File written = file_of(thread, file);
  if (written.suffix == "-wal") report(thread, event_for(thread, written, "COMMIT"));
}

bool SqliteCalls::before_sync(Thread& thread, const Location& file) {
  if (databases_.empty()) return false;
  const File synced = file_of(thread, file);
  if (!databases_.contains(synced.database)) return false;
  const auto writer = writers_.find({thread.process, synced.database});
  if (writer != writers_.end() && writer->second.keeps_lock) return false;
  const bool is_reported = report(thread, event_for(thread, synced, "SYNC"));
  if (is_reported && writer != writers_.end() && synced.suffix.empty())
    writer->second.keeps_lock = std::exchange(writer->second.has_synced_database, true);
  return true;
}

}  // namespace lockstep::programs
