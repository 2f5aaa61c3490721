// Waiting for descriptors: we look at doubles of them, and the kernel answers once one is ready.
#include <poll.h>
#include <sys/select.h>
#include <sys/syscall.h>

#include "programs/kernel/kernel.hpp"

namespace lockstep::programs::calls {
namespace {

/// What a call waits for, and until when.
class Watch {
 public:
  Watch(Kernel& kernel, const Thread& thread);
  bool ready() { return ::poll(all_.data(), all_.size(), 0) > 0; }
  Deadline until() const { return until_; }

 private:
  void add(const Thread& thread, int number, int events) {
    doubles_.push_back(thread.borrow(number));
    all_.push_back({doubles_.back().number(), static_cast<short>(events), 0});
  }
  void add_sets(const Thread& thread);
  void read_timeout(Kernel& kernel, const Thread& thread);

  std::vector<pollfd> all_;
  std::vector<Descriptor> doubles_;
  Deadline until_ = never;
};

bool selects(const Thread& thread) {
  return thread.number() == SYS_select || thread.number() == SYS_pselect6;
}

std::size_t bytes_of_set(const Thread& thread) {
  return (thread.argument(0) + 63) / 64 * 8;
}

Watch::Watch(Kernel& kernel, const Thread& thread) {
  read_timeout(kernel, thread);
  if (selects(thread)) {
    add_sets(thread);
  } else if (thread.number() == SYS_poll || thread.number() == SYS_ppoll) {
    std::vector<pollfd> wanted(std::min<std::uint64_t>(thread.argument(1), 1 << 16));
    thread.read(thread.argument(0), wanted.data(), wanted.size() * sizeof(pollfd));
    for (const pollfd& one : wanted) {
      if (one.fd >= 0) add(thread, one.fd, one.events);
    }
  } else {
    add(thread, thread.integer(0), POLLIN);
  }
}

void Watch::add_sets(const Thread& thread) {
  fd_set sets[2] = {};
  const int count = std::min(thread.integer(0), FD_SETSIZE);
  for (int set = 0; set < 2; ++set) {
    const std::uint64_t at = thread.argument(set + 1);
    if (at != 0) thread.read(at, &sets[set], std::min(bytes_of_set(thread), sizeof(fd_set)));
  }
  for (int number = 0; number < count; ++number) {
    const int events =
        (FD_ISSET(number, &sets[0]) ? POLLIN : 0) | (FD_ISSET(number, &sets[1]) ? POLLOUT : 0);
    if (events != 0) add(thread, number, events);
  }
}

void Watch::read_timeout(Kernel& kernel, const Thread& thread) {
  const auto in_millis = [&](int argument) {
    const int length = thread.integer(argument);
    if (length >= 0) until_ = kernel.clocks().after(std::chrono::milliseconds(length));
  };
  const auto in_time = [&]<class Time>(int argument, Time) {
    const std::uint64_t at = thread.argument(argument);
    if (at != 0) until_ = kernel.clocks().after(length_of(thread.peek<Time>(at)));
  };
  switch (thread.number()) {
    case SYS_poll: return in_millis(2);
    case SYS_ppoll: return in_time(2, timespec());
    case SYS_select: return in_time(4, timeval());
    case SYS_pselect6: return in_time(4, timespec());
    case SYS_epoll_pwait2: return in_time(3, timespec());
    default: return in_millis(3);
  }
}

std::optional<Reply> look_at_polled(Kernel& kernel, Thread& thread) {
  Watch watch(kernel, thread);
  if (kernel.clocks().passed(watch.until())) return by_kernel;  // it only looks
  // See Kernel::until: an epoll with a signalfd is not to be looked at from here.
  if (!thread.process->reads_signals && watch.ready()) return by_kernel;
  return std::nullopt;
}

Task<Reply> await_ready(Kernel& kernel, Thread& thread) {
  Watch watch(kernel, thread);
  if (kernel.clocks().passed(watch.until())) co_return by_kernel;
  thread.ready = [&watch] { return watch.ready(); };
  const bool is_ready = co_await kernel.until(thread, watch.until());
  if (is_ready) co_return by_kernel;
  const std::string nothing(selects(thread) ? bytes_of_set(thread) : 0, '\0');
  for (int set = 1; set <= 3 && selects(thread); ++set) {
    if (thread.argument(set) != 0)
      thread.write(thread.argument(set), nothing.data(), nothing.size());
  }
  co_return Reply();
}

}  // namespace

LOCKSTEP_DEFINE_CALL(poll, look_at_polled, await_ready)
LOCKSTEP_DEFINE_CALL(ppoll, look_at_polled, await_ready)
LOCKSTEP_DEFINE_CALL(select, look_at_polled, await_ready)
LOCKSTEP_DEFINE_CALL(pselect6, look_at_polled, await_ready)
LOCKSTEP_DEFINE_CALL(epoll_wait, look_at_polled, await_ready)
LOCKSTEP_DEFINE_CALL(epoll_pwait, look_at_polled, await_ready)
LOCKSTEP_DEFINE_CALL(epoll_pwait2, look_at_polled, await_ready)

}  // namespace lockstep::programs::calls
