// Calls that change a file's size, mode, owner, times or extended attributes.
#include <linux/falloc.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <utime.h>

#include <array>

#include "programs/kernel/kernel.hpp"
#include "programs/syscalls/paths.hpp"

namespace lockstep::programs::calls {
namespace {

/// Calls `record` with the file if the node may change it.
template <class Record>
std::optional<Reply> change_file(Kernel& kernel, Thread& thread, const FileName& name,
                                 Record record) {
  Location file = locate(kernel, thread, name);
  const bool is_anonymous = name.path.empty() && file.is(S_IFREG) && file.storage == Storage::other;
  if (!kernel.has_disk() && !is_anonymous) return refuse_change_without_disk(kernel, thread, name);
  if (kernel.must_wait_for(thread, file)) return std::nullopt;
  if (file.exists() && file.is_writable()) record(file);
  return by_kernel;
}

std::optional<Reply> change_attribute(Kernel& kernel, Thread& thread, const FileName& name) {
  return change_file(kernel, thread, name, [&kernel](Location& file) {
    kernel.files().before_attribute_change(file, kernel.now());
  });
}

/// A container has no other real user to give a file to.
std::optional<Reply> change_owner(Kernel& kernel, Thread& thread, const FileName& name) {
  if (!kernel.is_container()) return change_attribute(kernel, thread, name);
  const Location file = locate(kernel, thread, name);
  return file.exists() || file.storage == Storage::proc ? Reply() : by_kernel;
}

/// A file that only grows keeps all its bytes, so none of them has to be saved.
std::optional<Reply> resize(Kernel& kernel, Thread& thread, const FileName& name,
                            std::uint64_t size) {
  return change_file(kernel, thread, name, [&](Location& file) {
    if (!file.is(S_IFREG)) return;
    if (size < file.status.stx_size) return kernel.files().before_rewrite(file, kernel.now());
    kernel.files().before_attribute_change(file, kernel.now());
    kernel.files().before_write(file, size, 0, kernel.now());
  });
}

using TimePair = std::array<timespec, 2>;  // access, then modification
constexpr TimePair both_now = {{{0, UTIME_NOW}, {0, UTIME_NOW}}};

std::optional<Reply> set_times(Kernel& kernel, Thread& thread, const FileName& name,
                               TimePair wanted) {
  return change_file(kernel, thread, name, [&](Location& file) {
    const auto apply = [&kernel](const timespec& given, Duration& time) {
      if (given.tv_nsec == UTIME_OMIT) return;
      time = given.tv_nsec == UTIME_NOW ? kernel.now().wall : to_duration(given);
    };
    FileTimes::Times& times = kernel.files().before_attribute_change(file, kernel.now());
    apply(wanted[0], times.accessed);
    apply(wanted[1], times.modified);
  });
}

TimePair read_timevals(const Thread& thread, int argument) {
  if (thread.argument(argument) == 0) return both_now;
  const auto given = thread.peek<std::array<timeval, 2>>(thread.argument(argument));
  return {to_timespec(to_duration(given[0])), to_timespec(to_duration(given[1]))};
}

}  // namespace

std::optional<Reply> truncate(Kernel& kernel, Thread& thread) {
  return resize(kernel, thread, named_by(thread, 0, true), thread.argument(1));
}
std::optional<Reply> ftruncate(Kernel& kernel, Thread& thread) {
  return resize(kernel, thread, named_by_descriptor(thread), thread.argument(1));
}
std::optional<Reply> fallocate(Kernel& kernel, Thread& thread) {
  const bool keeps_data = (thread.integer(1) & ~FALLOC_FL_KEEP_SIZE) == 0;
  return resize(kernel, thread, named_by_descriptor(thread), keeps_data ? UINT64_MAX : 0);
}

/// The filter sends only shared mappings of files here.
std::optional<Reply> mmap(Kernel& kernel, Thread& thread) {
  if ((thread.integer(2) & PROT_WRITE) == 0) return by_kernel;
  const Location file = kernel.files().paths().locate(thread.borrow(thread.integer(4)));
  if (file.is(S_IFREG) && file.is_writable()) kernel.files().before_map(file, kernel.now());
  return by_kernel;
}

std::optional<Reply> utime(Kernel& kernel, Thread& thread) {
  const auto given = thread.peek<utimbuf>(thread.argument(1));
  const TimePair wanted = {{{given.actime, 0}, {given.modtime, 0}}};
  return set_times(kernel, thread, named_by(thread, 0, true),
                   thread.argument(1) == 0 ? both_now : wanted);
}
std::optional<Reply> utimes(Kernel& kernel, Thread& thread) {
  return set_times(kernel, thread, named_by(thread, 0, true), read_timevals(thread, 1));
}
std::optional<Reply> futimesat(Kernel& kernel, Thread& thread) {
  return set_times(kernel, thread, named_at(thread, 1, true), read_timevals(thread, 2));
}
std::optional<Reply> utimensat(Kernel& kernel, Thread& thread) {
  const std::uint64_t given = thread.argument(2);
  return set_times(kernel, thread, named_at(thread, 1, follows_symlink(thread, 3)),
                   given == 0 ? both_now : thread.peek<TimePair>(given));
}

std::optional<Reply> chown(Kernel& kernel, Thread& thread) {
  return change_owner(kernel, thread, named_by(thread, 0, true));
}
std::optional<Reply> lchown(Kernel& kernel, Thread& thread) {
  return change_owner(kernel, thread, named_by(thread, 0, false));
}
std::optional<Reply> fchown(Kernel& kernel, Thread& thread) {
  return change_owner(kernel, thread, named_by_descriptor(thread));
}
std::optional<Reply> fchownat(Kernel& kernel, Thread& thread) {
  return change_owner(kernel, thread, named_at(thread, 1, follows_symlink(thread, 4)));
}

#define LOCKSTEP_DEFINE(name, file)                           \
  std::optional<Reply> name(Kernel& kernel, Thread& thread) { \
    return change_attribute(kernel, thread, file);            \
  }
LOCKSTEP_DEFINE(chmod, named_by(thread, 0, true))
LOCKSTEP_DEFINE(fchmod, named_by_descriptor(thread))
LOCKSTEP_DEFINE(fchmodat, named_at(thread, 1, true))
LOCKSTEP_DEFINE(setxattr, named_by(thread, 0, true))
LOCKSTEP_DEFINE(lsetxattr, named_by(thread, 0, false))
LOCKSTEP_DEFINE(fsetxattr, named_by_descriptor(thread))
LOCKSTEP_DEFINE(removexattr, named_by(thread, 0, true))
LOCKSTEP_DEFINE(lremovexattr, named_by(thread, 0, false))
LOCKSTEP_DEFINE(fremovexattr, named_by_descriptor(thread))
#undef LOCKSTEP_DEFINE

}  // namespace lockstep::programs::calls
