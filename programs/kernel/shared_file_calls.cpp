#include "programs/kernel/shared_file_calls.hpp"

#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <cstring>
#include <span>

#include "programs/arch/syscalls.hpp"
#include "programs/files/record_locks.hpp"
#include "programs/kernel/kernel.hpp"
#include "programs/syscalls/paths.hpp"

namespace lockstep::programs {
namespace {

using Call = SharedFileCalls::Call;
using FileAccess = DataAccess::Kind;

struct NamedValue {
  int value;
  const char* name;
};

constexpr NamedValue access_modes[] = {
    {O_RDONLY, "O_RDONLY"}, {O_WRONLY, "O_WRONLY"}, {O_RDWR, "O_RDWR"}};
constexpr NamedValue open_flags[] = {
    {O_CREAT, "O_CREAT"}, {O_EXCL, "O_EXCL"}, {O_TRUNC, "O_TRUNC"}, {O_APPEND, "O_APPEND"}};
constexpr NamedValue flock_operations[] = {
    {LOCK_SH, "LOCK_SH"}, {LOCK_EX, "LOCK_EX"}, {LOCK_UN, "LOCK_UN"}};
constexpr NamedValue fcntl_commands[] = {
    {F_GETLK, "F_GETLK"},         {F_SETLK, "F_SETLK"},         {F_SETLKW, "F_SETLKW"},
    {F_OFD_GETLK, "F_OFD_GETLK"}, {F_OFD_SETLK, "F_OFD_SETLK"}, {F_OFD_SETLKW, "F_OFD_SETLKW"}};
constexpr NamedValue record_lock_types[] = {
    {F_RDLCK, "F_RDLCK"}, {F_WRLCK, "F_WRLCK"}, {F_UNLCK, "F_UNLCK"}};

std::string name_in(std::span<const NamedValue> names, int value) {
  const auto found = std::ranges::find(names, value, &NamedValue::value);
  return found == names.end() ? std::to_string(value) : found->name;
}

std::string error_name(int error) {
  const char* const name = ::strerrorname_np(error);
  return name != nullptr ? name : "EINTR";  // Linux's internal codes restart an interrupted call.
}

std::string result_of(int returned) {
  return returned < 0 ? error_name(errno) : "0";
}

/// The path relative to the shared directory. For an open file that was removed, Linux appends
/// " (deleted)".
std::string short_name(const std::string& path) {
  const std::string prefix = std::string(shared_dir) + "/";
  return path.starts_with(prefix) && path != prefix ? path.substr(prefix.size()) : path;
}

/// Creating a file only if it is absent is how a lock file is acquired.
Event file_event(std::string_view call, std::string path, FileAccess kind) {
  constexpr std::string_view deleted = " (deleted)";
  if (path.ends_with(deleted)) path.resize(path.size() - deleted.size());
  Event event{.protocol = Protocol::file,
              .action = kind == FileAccess::read ? Event::Action::read : Event::Action::write,
              .name = std::string(call),
              .accesses = {{.kind = kind, .object = path}}};
  for (char& c : event.name) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  event.shape = event.name + " " + path;
  std::erase_if(event.shape, [](char c) { return c >= '0' && c <= '9'; });
  if (kind == FileAccess::create) event.locks = {{.lock = path, .method = std::string(call)}};
  return event;
}

/// Builds the `Call` for the syscall that a thread is in. Variants of a call, such as unlinkat and
/// fstat, get the name of the plain call.
class CallReader {
 public:
  CallReader(Kernel& kernel, const Thread& thread, bool is_left_to_linux)
      : kernel_(kernel), thread_(thread), is_left_to_linux_(is_left_to_linux) {}

  Call read() {
    Call call = read_call();
    call.event = std::move(event_);
    call.event.sender = {thread_.process->node_pid, thread_.serial};
    return call;
  }

 private:
  Call read_call() {
    switch (thread_.number()) {
      case SYS_open: return open(path(0), thread_.integer(1));
      case SYS_openat: return open(path_at(1), thread_.integer(2));
      case SYS_creat: return open(path(0), O_CREAT | O_WRONLY | O_TRUNC);
      case SYS_flock: return flock();
      case SYS_fcntl: return fcntl();
      case SYS_mkdir: return create("mkdir", "", path(0));
      case SYS_mkdirat: return create("mkdir", "", path_at(1));
      case SYS_mknod: return create("mknod", "", path(0));
      case SYS_mknodat: return create("mknod", "", path_at(1));
      case SYS_link: return create("link", name(path(0)) + ", ", path(1));
      case SYS_linkat: return create("link", name(path_at(1)) + ", ", path_at(3));
      case SYS_symlink: return create("symlink", path(0).path + ", ", path(1));
      case SYS_symlinkat: return create("symlink", path(0).path + ", ", path_at(2));
      case SYS_unlink: return remove(path(0), false);
      case SYS_unlinkat: return remove(path_at(1), (thread_.integer(2) & AT_REMOVEDIR) != 0);
      case SYS_rmdir: return remove(path(0), true);
      case SYS_rename: return rename(path(0), path(1));
      case SYS_renameat:
      case SYS_renameat2: return rename(path_at(1), path_at(3));
      case SYS_stat: return use("stat", named_by(thread_, 0, true));
      case SYS_lstat: return use("stat", path(0));
      case SYS_fstat: return use("stat", descriptor());
      case SYS_newfstatat: return use("stat", named_at(thread_, 1, follows_symlink(thread_, 3)));
      case SYS_statx: return use("stat", named_at(thread_, 1, follows_symlink(thread_, 2)));
      case SYS_access: return use("access", named_by(thread_, 0, true));
      case SYS_faccessat:
      case SYS_faccessat2: return use("access", named_at(thread_, 1, true));
      case SYS_readlink: return use("readlink", path(0));
      case SYS_readlinkat: return use("readlink", path_at(1));
      case SYS_utime:
      case SYS_utimes: return use("utimes", path(0));
      case SYS_futimesat:
      case SYS_utimensat: return use("utimes", path_at(1));
      case SYS_fchmodat:
      case SYS_fchownat: return use(own_name(), path_at(1));
      case SYS_truncate:
      case SYS_chmod:
      case SYS_chown:
      case SYS_lchown:
      case SYS_setxattr:
      case SYS_lsetxattr:
      case SYS_removexattr:
      case SYS_lremovexattr: return use(own_name(), path(0));
      default:
        note(own_name(), descriptor(), FileAccess::overwrite);
        return {fmt::format("{}({})", own_name(), name(descriptor())), ""};
    }
  }

  void note(std::string_view call, const FileName& file, FileAccess kind) {
    event_ = file_event(call, name(file), kind);
  }
  void note_lock(std::string_view call, bool unlocks, bool is_shared) {
    note(call, descriptor(), FileAccess::read);
    event_.action = Event::Action::lock;
    event_.shape += unlocks ? " unlock" : " lock";
    event_.locks = {{.kind = unlocks ? LockOperation::Kind::release : LockOperation::Kind::acquire,
                     .scope = LockOperation::Scope::session,
                     .lock = event_.accesses.front().object,
                     .method = std::string(call),
                     .is_shared = is_shared}};
  }

  FileName path(int argument) const { return named_by(thread_, argument, false); }
  FileName path_at(int argument) const { return named_at(thread_, argument, false); }
  FileName descriptor() const { return named_by_descriptor(thread_); }
  std::string name(const FileName& file) const {
    return short_name(absolute_path(kernel_, thread_, file));
  }
  Location find(const FileName& file) const { return locate(kernel_, thread_, file); }
  std::string_view own_name() const { return find_syscall(thread_.number())->name; }

  Call use(std::string_view call, const FileName& file) {
    const bool reads = call == "stat" || call == "access" || call == "readlink";
    note(call, file, reads ? FileAccess::read : FileAccess::overwrite);
    return {fmt::format("{}({})", call, name(file)), find(file).exists() ? "0" : "ENOENT"};
  }

  /// The result is empty if the call is expected to succeed.
  Call open(FileName file, int flags) {
    std::string names = name_in(access_modes, flags & O_ACCMODE);
    for (const NamedValue& flag : open_flags) {
      if ((flags & flag.value) != 0) names += fmt::format("|{}", flag.name);
    }
    const bool is_exclusive = (flags & O_CREAT) != 0 && (flags & O_EXCL) != 0;
    file.follows_symlink = !is_exclusive && (flags & O_NOFOLLOW) == 0;
    note("open", file, is_exclusive ? FileAccess::create : FileAccess::read);
    event_.action = Event::Action::open;
    event_.shape += " " + names;
    const Location entry = find(file);
    Call call{fmt::format("open({}, {})", name(file), names), ""};
    if (entry.exists() && is_exclusive) call.result = "EEXIST";
    if (!entry.exists() && ((flags & O_CREAT) == 0 || !entry.base)) call.result = "ENOENT";
    return call;
  }

  Call create(std::string_view call, const std::string& source, const FileName& file) {
    note(call, file, FileAccess::create);
    std::string text = fmt::format("{}({}{})", call, source, name(file));
    Location entry = find(file);
    if (entry.exists()) return {std::move(text), "EEXIST"};
    return {std::move(text), "0", std::move(entry), "ENOENT"};
  }

  Call remove(const FileName& file, bool is_rmdir) {
    note(is_rmdir ? "rmdir" : "unlink", file, FileAccess::remove);
    std::string text = fmt::format("{}({})", is_rmdir ? "rmdir" : "unlink", name(file));
    Location entry = find(file);
    if (!entry.exists()) return {std::move(text), "ENOENT"};
    const char* const of_rmdir = entry.is(S_IFDIR) ? "ENOTEMPTY" : "ENOTDIR";
    const char* const of_unlink = entry.is(S_IFDIR) ? "EISDIR" : "EACCES";
    return {std::move(text), "0", std::move(entry), is_rmdir ? of_rmdir : of_unlink};
  }

  Call rename(const FileName& from, const FileName& to) {
    note("rename", from, FileAccess::remove);
    event_.accesses.push_back({.kind = FileAccess::overwrite, .object = name(to)});
    std::string text = fmt::format("rename({}, {})", name(from), name(to));
    Location source = find(from);
    const Location target = find(to);
    if (!source.exists() || !target.base) return {std::move(text), "ENOENT"};
    const int flags = thread_.number() == SYS_renameat2 ? thread_.integer(4) : 0;
    if (target.exists() && (flags & RENAME_NOREPLACE) != 0) return {std::move(text), "EEXIST"};
    if (target.storage != source.storage) return {std::move(text), "EXDEV"};
    if (source.id() == target.id() || (flags & RENAME_EXCHANGE) != 0) return {std::move(text), "0"};
    const char* const onto_directory = source.is(S_IFDIR) ? "ENOTEMPTY" : "EISDIR";
    return {std::move(text), "0", std::move(source),
            target.is(S_IFDIR) ? onto_directory : "ENOTDIR"};
  }

  /// Lockstep shares the open file description, so it can make the call first. The program's own
  /// call then has the same result, and no further effect.
  Call flock() {
    const int operation = thread_.integer(1);
    note_lock("flock", (operation & LOCK_UN) != 0, (operation & LOCK_SH) != 0);
    Call call{fmt::format("flock({}, {}{})", name(descriptor()),
                          name_in(flock_operations, operation & ~LOCK_NB),
                          (operation & LOCK_NB) != 0 ? "|LOCK_NB" : ""),
              "0"};
    if (is_left_to_linux_ && (operation & LOCK_UN) == 0) {
      const Location file = find(descriptor());
      call.result = result_of(::flock(file.base.number(), operation | LOCK_NB));
    }
    return call;
  }

  Call fcntl() {
    const int command = thread_.integer(1);
    auto wanted = thread_.peek<struct flock>(thread_.argument(2));
    if (command == F_GETLK || command == F_OFD_GETLK) {
      note("fcntl", descriptor(), FileAccess::read);
    } else {
      note_lock("fcntl", wanted.l_type == F_UNLCK, wanted.l_type == F_RDLCK);
    }
    Call call{fmt::format("fcntl({}, {}, {})", name(descriptor()), name_in(fcntl_commands, command),
                          name_in(record_lock_types, wanted.l_type)),
              "0"};
    const Location file = find(descriptor());
    if (command == F_SETLK && find_lock_holder(file, wanted, thread_.process->pid) != 0) {
      call.result = "EAGAIN";
    }
    if (is_left_to_linux_ && command == F_OFD_SETLK && wanted.l_type != F_UNLCK) {  // as in `flock`
      call.result = result_of(::fcntl(file.base.number(), command, &wanted));
    }
    return call;
  }

  Kernel& kernel_;
  const Thread& thread_;
  bool is_left_to_linux_;
  Event event_;
};

bool opens_file(const Thread& thread) {
  const int number = thread.number();
  return number == SYS_open || number == SYS_openat || number == SYS_creat;
}

/// Whether the descriptor has a lock after this call has succeeded; none if the call sets no lock.
std::optional<bool> lock_state_after(const Thread& thread) {
  if (thread.number() == SYS_flock) return (thread.integer(1) & LOCK_UN) == 0;
  const int command = thread.integer(1);
  if (thread.number() != SYS_fcntl || command == F_GETLK || command == F_OFD_GETLK) {
    return std::nullopt;
  }
  return thread.peek<struct flock>(thread.argument(2)).l_type != F_UNLCK;
}

/// The file behind a descriptor of the process; none if the descriptor is not open.
std::optional<FileId> file_behind(const Process& process, int number) {
  if (process.exited) return std::nullopt;
  const Descriptor file(
      static_cast<int>(::syscall(SYS_pidfd_getfd, process.pidfd.number(), number, 0)));
  struct stat status{};
  if (!file || ::fstat(file.number(), &status) != 0) return std::nullopt;
  return FileId{status.st_dev, status.st_ino};
}

int lowest_free_descriptor(const Process& process) {
  int number = 0;
  while (file_behind(process, number)) ++number;
  return number;
}

}  // namespace

void SharedFileCalls::before_call(const Thread& thread) {
  const auto& listener = kernel_.shared_run().before_shared_file_call;
  if (listener) listener(kernel_.env(), CallReader(kernel_, thread, false).read().event);
}

void SharedFileCalls::before_reply(const Thread& thread, const Reply& reply) {
  if (!kernel_.shared_run().on_shared_file_call) return;
  Call call = CallReader(kernel_, thread, reply.by_kernel).read();
  if (reply.error != 0) {
    call.result = error_name(reply.error);
    call.entry.reset();
  }
  if (opens_file(thread) && call.result.empty()) {
    opener_ = thread.process;
    opened_number_ =
        reply.by_kernel ? lowest_free_descriptor(*thread.process) : static_cast<int>(reply.value);
    call.result = std::to_string(opened_number_);
  }
  const std::optional<bool> is_locked = lock_state_after(thread);
  if (is_locked && call.result == "0") track(*thread.process, thread.integer(0), *is_locked);
  call_ = std::move(call);
}

void SharedFileCalls::after_turn() {
  if (std::optional<Call> call = std::exchange(call_, std::nullopt)) {
    if (call->entry) {
      const bool existed = call->entry->exists();
      call->entry->refresh();
      if (call->entry->exists() == existed) call->result = call->error;
    }
    report(std::move(*call));
  }
  if (const Process* const opener = std::exchange(opener_, nullptr)) {
    track(*opener, opened_number_, false);
  }
  if (!open_files_.empty()) report_closed_files();
}

void SharedFileCalls::track(const Process& process, int number, bool is_locked) {
  std::erase_if(open_files_, [&](const OpenFile& file) {
    return file.process == &process && file.number == number;
  });
  const std::optional<FileId> id = file_behind(process, number);
  if (!id) return;
  const std::string path =
      kernel_.files().paths().read_proc_link(fmt::format("/proc/{}/fd/{}", process.pid, number));
  open_files_.push_back({&process, number, *id, short_name(path), is_locked});
}

/// Closing any descriptor of a file drops the process's record locks on it (fcntl(2)), so it does
/// not matter which descriptor has the lock.
void SharedFileCalls::report_closed_files() {
  const std::vector<OpenFile> before = std::exchange(open_files_, {});
  for (const OpenFile& file : before) {
    if (file_behind(*file.process, file.number) == file.id) {
      open_files_.push_back(file);
      continue;
    }
    const bool was_locked = std::ranges::any_of(before, [&file](const OpenFile& other) {
      return other.is_locked && other.process == file.process && other.id == file.id;
    });
    if (!was_locked || file.process->exited) continue;
    Call close{fmt::format("close({})", file.name), "0"};
    close.event = file_event("close", file.name, FileAccess::read);
    close.event.action = Event::Action::setup;
    report(std::move(close));
  }
}

void SharedFileCalls::report(Call call) const {
  Event& event = call.event;
  const bool is_error = call.result.starts_with('E');
  event.text = std::move(call.text);
  event.result = {is_error ? EventResult::Status::error : EventResult::Status::ok,
                  is_error ? call.result : "", call.result};
  for (DataAccess& access : event.accesses) access.has_effect = !is_error;
  for (LockOperation& lock : event.locks) lock.succeeded = !is_error;
  kernel_.shared_run().on_shared_file_call(kernel_.env(), std::move(event));
}

}  // namespace lockstep::programs
