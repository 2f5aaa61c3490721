// Opening files.
#include <fmt/format.h>
#include <poll.h>
#include <sys/mman.h>
#include <unistd.h>

#include "programs/arch/syscalls.hpp"
#include "programs/files/system_files.hpp"
#include "programs/kernel/kernel.hpp"
#include "programs/syscalls/paths.hpp"
#include "programs/syscalls/sync.hpp"

namespace lockstep::programs::calls {
namespace {

struct OpenRequest {
  FileName name;
  int flags = 0;

  bool has(int flag) const { return (flags & flag) == flag; }
  bool writes() const { return (flags & O_ACCMODE) != O_RDONLY; }
  bool changes() const { return !has(O_PATH) && (writes() || has(O_CREAT) || has(O_TRUNC)); }
  bool is_exclusive() const { return has(O_CREAT | O_EXCL); }
};

OpenRequest open_request_of(const Thread& thread) {
  const bool is_at = thread.number() == SYS_openat;
  OpenRequest request{is_at ? named_at(thread, 1, true) : named_by(thread, 0, true),
                      thread.integer(is_at ? 2 : 1)};
  if (thread.number() == SYS_creat) request.flags = O_CREAT | O_WRONLY | O_TRUNC;
  request.name.follows_symlink = !request.has(O_NOFOLLOW) && !request.is_exclusive();
  return request;
}

Reply give_text(Kernel& kernel, const Thread& thread, const std::string& content) {
  const Descriptor file(::memfd_create("file", MFD_CLOEXEC));
  (void)!::pwrite(file.number(), content.data(), content.size(), 0);
  return kernel.install_descriptor(thread, file, true);
}

/// /dev/null, /dev/zero, /dev/full, /dev/random, /dev/urandom, /dev/tty and /dev/ptmx.
bool is_harmless_device(const Location& file) {
  const std::uint32_t minor = file.status.stx_rdev_minor;
  if (!file.is(S_IFCHR)) return false;
  if (file.status.stx_rdev_major == 5) return minor == 0 || minor == 2;
  return file.status.stx_rdev_major == 1 &&
         (minor == 3 || minor == 5 || (minor >= 7 && minor <= 9));
}

/// Whether the program could write there if it ran directly on the host.
bool is_writable_on_host(const Location& file) {
  const std::string path =
      file.exists() ? file.path : file.path.substr(0, file.path.rfind('/') + 1);
  return ::access(path.c_str(), W_OK) == 0;
}

Reply open_host_file(Kernel& kernel, const Thread& thread, const OpenRequest& request,
                     const Location& file) {
  if (request.has(O_PATH) || is_harmless_device(file)) return by_kernel;
  if (file.is(S_IFCHR) || file.is(S_IFBLK)) return failed(EACCES);
  // Reading from a FIFO would take data away from a process of the host.
  if (!request.changes()) return file.is(S_IFIFO) ? failed(EACCES) : by_kernel;
  if (file.path.starts_with("/sys/")) return failed(EROFS);
  if (!kernel.has_disk()) return refuse_change_without_disk(kernel, thread, request.name);
  if (!is_writable_on_host(file)) return file.is(S_IFIFO) ? failed(EACCES) : by_kernel;
  kernel.give_up(thread,
                 fmt::format("writes to {}, which is outside its node's private disk. Write in "
                             "/tmp, or in a working directory other than /",
                             file.path));
  return failed(EROFS);
}

/// Without mounts of its own, a node has the host's writable /proc. Only the files of its own
/// process may be changed there. /dev/fd leads to /proc too.
bool may_change_in_proc(const Kernel& kernel, const std::string& path) {
  return kernel.has_disk() || path.starts_with("/proc/self/") || path.starts_with("/dev/fd/");
}

bool waits_for_other_end(const OpenRequest& request, const Location& file) {
  return file.is(S_IFIFO) && !request.has(O_NONBLOCK) && !request.has(O_PATH) &&
         !request.has(O_RDWR) && !request.is_exclusive();
}

/// A path through /proc or /dev/fd may lead to a file that `locate` does not find. Closing a file
/// that the node has written may release its locks.
void note_opening_to_read(Kernel& kernel, Thread& thread, const Location& file) {
  note_lookup(kernel, thread, file);
  if (file.is(S_IFDIR) || (file.is(S_IFREG) && kernel.files().is_from_host(file))) {
    note_file_use(thread, file, CallProgress::FileUse::opens_to_read);
  } else if (!file.exists() && file.storage != Storage::proc && !file.path.starts_with("/dev/")) {
    note_file_use(thread, file, CallProgress::FileUse::inspects);
  }
}

std::optional<Reply> try_open(Kernel& kernel, Thread& thread) {
  const OpenRequest request = open_request_of(thread);
  if (request.name.path.empty()) return by_kernel;
  const std::string path = absolute_path(kernel, thread, request.name);
  if (is_hidden_file(kernel, path)) return failed(ENOENT);
  if (!request.changes()) {
    const std::optional<std::string> content = simulated_system_file(kernel, thread, path);
    if (content) return give_text(kernel, thread, *content);
  } else {
    before_system_file_change(kernel, thread, path);
  }
  if (is_jvm_counter_file(path)) return failed(EROFS);
  Location file = locate_path(kernel, thread, path, request.name.follows_symlink);
  if (request.changes() ? kernel.must_wait_for(thread, file)
                        : kernel.must_wait_to_read(thread, file))
    return std::nullopt;
  if (file.is(S_IFREG) && kernel.files().is_from_host(file)) {
    kernel.shared_run().host_files().on_opened(file, kernel.host_path_of(file.path));
    kernel.start().on_host_file(kernel.host_path_of(file.path));
  }
  if (HostFiles& used = kernel.shared_run().host_files(); used.keeps_opened && !request.changes())
    used.on_looked_up(kernel.host_path_of(path));
  if (!request.changes()) note_opening_to_read(kernel, thread, file);
  if (file.storage == Storage::host) return open_host_file(kernel, thread, request, file);
  if (file.storage == Storage::proc && request.changes()) {
    return may_change_in_proc(kernel, file.path) ? by_kernel : failed(EROFS);
  }
  if (waits_for_other_end(request, file)) return std::nullopt;
  if (!request.changes()) return by_kernel;
  if (!kernel.has_disk()) return refuse_change_without_disk(kernel, thread, request.name);
  if (request.has(O_TRUNC) && !request.is_exclusive() && file.is(S_IFREG) && file.is_writable()) {
    kernel.files().before_rewrite(file, kernel.now());
  }
  if (request.has(O_CREAT) && creation_fails(kernel, file)) return failed(ENOSPC);
  if (request.has(O_CREAT)) watch_creation(kernel, std::move(file));
  return by_kernel;
}

/// Whether a writer has opened the FIFO since `reader` did.
bool has_met_writer(const Descriptor& reader) {
  pollfd events{reader.number(), POLLIN, 0};
  char byte = 0;
  return ::poll(&events, 1, 0) > 0 || (::read(reader.number(), &byte, 1) < 0 && errno == EAGAIN);
}

/// Opening a FIFO waits until its other end is open too (fifo(7)).
Task<Reply> open_fifo(Kernel& kernel, Thread& thread) {
  const std::optional<Reply> at_once = try_open(kernel, thread);
  if (at_once) co_return *at_once;
  const OpenRequest request = open_request_of(thread);
  const Descriptor fifo = locate(kernel, thread, request.name).pin();
  Descriptor opened;
  int error = 0;
  thread.ready = [&] {
    if (!opened) opened = reopen(fifo, (request.flags & O_ACCMODE) | O_NONBLOCK);
    if (opened) return request.writes() || has_met_writer(opened);
    error = errno;
    return error != ENXIO;
  };
  // A thread may be waiting at the other end.
  if (thread.ready() || opened) kernel.wake_ready_threads();
  (void)co_await kernel.wait_until(thread, never);
  if (!opened || thread.interrupted) co_return failed(error);
  ::fcntl(opened.number(), F_SETFL, 0);
  kernel.may_wake_others();
  co_return kernel.install_descriptor(thread, opened, request.has(O_CLOEXEC));
}

}  // namespace

LOCKSTEP_DEFINE_CALL(open, try_open, open_fifo)
LOCKSTEP_DEFINE_CALL(openat, try_open, open_fifo)
LOCKSTEP_DEFINE_CALL(creat, try_open, open_fifo)

}  // namespace lockstep::programs::calls
