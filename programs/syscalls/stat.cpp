// Calls that look at files without changing them.
#include <dirent.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cstring>

#include "programs/files/proc_files.hpp"
#include "programs/kernel/kernel.hpp"
#include "programs/syscalls/paths.hpp"

namespace lockstep::programs::calls {
namespace {

timespec from_timestamp(const statx_timestamp& time) {
  return {time.tv_sec, time.tv_nsec};
}

struct stat to_stat(const struct statx& from) {
  struct stat to{};
  to.st_dev = ::makedev(from.stx_dev_major, from.stx_dev_minor);
  to.st_ino = from.stx_ino;
  to.st_mode = from.stx_mode;
  to.st_nlink = from.stx_nlink;
  to.st_uid = from.stx_uid;
  to.st_gid = from.stx_gid;
  to.st_rdev = ::makedev(from.stx_rdev_major, from.stx_rdev_minor);
  to.st_size = static_cast<off_t>(from.stx_size);
  to.st_blksize = static_cast<blksize_t>(from.stx_blksize);
  to.st_blocks = static_cast<blkcnt_t>(from.stx_blocks);
  to.st_atim = from_timestamp(from.stx_atime);
  to.st_mtim = from_timestamp(from.stx_mtime);
  to.st_ctim = from_timestamp(from.stx_ctime);
  return to;
}

/// `result` is the argument that points to the struct to fill in; -1 if the call has none.
std::optional<Reply> inspect(Kernel& kernel, Thread& thread, const FileName& name,
                             int result = -1) {
  const Location file = locate(kernel, thread, name);
  if (kernel.must_wait_to_read(thread, file)) return std::nullopt;
  note_lookup(kernel, thread, file);
  if (file.storage == Storage::proc && is_hidden_process(kernel, file.path)) return failed(ENOENT);
  if (HostFiles& used = kernel.shared_run().host_files(); used.keeps_opened && !name.path.empty())
    used.on_looked_up(kernel.host_path_of(absolute_path(kernel, thread, name)));
  if (!kernel.files().has_new_device(file))
    note_file_use(thread, file, CallProgress::FileUse::inspects);
  std::optional<struct statx> status = kernel.files().simulated_status(file);
  if (kernel.is_container() && file.exists() && file.storage != Storage::other) {
    // A container has one real user, so each process sees itself as the owner of every file.
    status = status.value_or(file.status);
    status->stx_uid = thread.process->user.effective;
    status->stx_gid = thread.process->group.effective;
  }
  if (result < 0 || !status) return by_kernel;
  if (thread.number() == SYS_statx) {
    thread.poke(thread.argument(result), *status);
  } else {
    thread.poke(thread.argument(result), to_stat(*status));
  }
  return Reply();
}

/// The free space of the host changes all the time, so its file systems always look half full.
Reply inspect_file_system(Kernel& kernel, Thread& thread, const FileName& name) {
  const Location file = locate(kernel, thread, name);
  const bool is_on_host = file.storage == Storage::host || file.storage == Storage::shared;
  struct statfs system{};
  if (!is_on_host || !file.exists() || ::fstatfs(file.pin().number(), &system) != 0) {
    return by_kernel;
  }
  if (system.f_blocks == 0) return by_kernel;  // such as /sys
  constexpr std::uint64_t size = 64ull << 30;
  constexpr std::uint64_t inodes = 4 << 20;
  system.f_blocks = size / static_cast<std::uint64_t>(system.f_frsize);
  system.f_bfree = system.f_bavail = system.f_blocks / 2;
  system.f_files = inodes;
  system.f_ffree = inodes / 2;
  system.f_fsid = {};
  thread.poke(thread.argument(1), system);
  return {};
}

/// Leaves out the processes that the node's programs must not see.
Reply list_proc(Kernel& kernel, const Thread& thread, const Descriptor& directory) {
  std::string entries(std::min<std::uint64_t>(thread.argument(2), 1 << 16), '\0');
  std::string visible;
  while (visible.empty()) {
    const ssize_t got = ::getdents64(directory.number(), entries.data(), entries.size());
    if (got <= 0) return got == 0 ? Reply() : failed(errno);
    for (std::size_t at = 0; at < static_cast<std::size_t>(got);) {
      decltype(dirent64::d_reclen) size = 0;
      std::memcpy(&size, &entries[at + offsetof(dirent64, d_reclen)], sizeof size);
      const char* const name = &entries[at + offsetof(dirent64, d_name)];
      if (!is_hidden_process(kernel, std::string("/proc/") + name))
        visible.append(entries, at, size);
      at += size;
    }
  }
  thread.write(thread.argument(1), visible.data(), visible.size());
  return {std::ssize(visible)};
}

}  // namespace

std::optional<Reply> stat(Kernel& kernel, Thread& thread) {
  return inspect(kernel, thread, named_by(thread, 0, true), 1);
}
std::optional<Reply> lstat(Kernel& kernel, Thread& thread) {
  return inspect(kernel, thread, named_by(thread, 0, false), 1);
}
std::optional<Reply> fstat(Kernel& kernel, Thread& thread) {
  return inspect(kernel, thread, named_by_descriptor(thread), 1);
}
std::optional<Reply> newfstatat(Kernel& kernel, Thread& thread) {
  return inspect(kernel, thread, named_at(thread, 1, follows_symlink(thread, 3)), 2);
}
std::optional<Reply> statx(Kernel& kernel, Thread& thread) {
  return inspect(kernel, thread, named_at(thread, 1, follows_symlink(thread, 2)), 4);
}

std::optional<Reply> statfs(Kernel& kernel, Thread& thread) {
  return inspect_file_system(kernel, thread, named_by(thread, 0, true));
}
std::optional<Reply> fstatfs(Kernel& kernel, Thread& thread) {
  return inspect_file_system(kernel, thread, named_by_descriptor(thread));
}

std::optional<Reply> access(Kernel& kernel, Thread& thread) {
  return inspect(kernel, thread, named_by(thread, 0, true));
}
std::optional<Reply> faccessat(Kernel& kernel, Thread& thread) {
  return inspect(kernel, thread, named_at(thread, 1, true));
}
std::optional<Reply> faccessat2(Kernel& kernel, Thread& thread) {
  return inspect(kernel, thread, named_at(thread, 1, follows_symlink(thread, 3)));
}
std::optional<Reply> readlink(Kernel& kernel, Thread& thread) {
  return inspect(kernel, thread, named_by(thread, 0, false));
}
std::optional<Reply> readlinkat(Kernel& kernel, Thread& thread) {
  return inspect(kernel, thread, named_at(thread, 1, false));
}

std::optional<Reply> getdents64(Kernel& kernel, Thread& thread) {
  const FileName name = named_by_descriptor(thread);
  const Location directory = locate(kernel, thread, name);
  if (kernel.must_wait_to_read(thread, directory)) return std::nullopt;
  note_lookup(kernel, thread, directory);
  note_file_use(thread, directory, CallProgress::FileUse::inspects);
  if (HostFiles& used = kernel.shared_run().host_files(); used.keeps_opened)
    used.on_listed(kernel.host_path_of(absolute_path(kernel, thread, name)));
  const bool is_proc =
      directory.storage == Storage::proc && absolute_path(kernel, thread, name) == "/proc";
  return is_proc ? list_proc(kernel, thread, directory.base) : by_kernel;
}

}  // namespace lockstep::programs::calls
