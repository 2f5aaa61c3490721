// poll, select and epoll. Lockstep polls duplicates of the descriptors, and lets Linux execute the
// call once one of them is ready.
#include <poll.h>
#include <sys/select.h>

#include "programs/arch/syscalls.hpp"
#include "programs/kernel/kernel.hpp"

namespace lockstep::programs::calls {
namespace {

/// The descriptors that a call waits for, and its deadline.
class PollSet {
 public:
  PollSet(Kernel& kernel, const Thread& thread);
  bool ready() { return ::poll(all_.data(), all_.size(), 0) > 0; }
  Deadline deadline() const { return deadline_; }

 private:
  void add(const Thread& thread, int number, int events) {
    duplicates_.push_back(thread.borrow(number));
    all_.push_back({duplicates_.back().number(), static_cast<short>(events), 0});
  }
  void add_sets(const Thread& thread);
  void read_timeout(Kernel& kernel, const Thread& thread);

  std::vector<pollfd> all_;
  std::vector<Descriptor> duplicates_;
  Deadline deadline_ = never;
};

bool selects(const Thread& thread) {
  return thread.number() == SYS_select || thread.number() == SYS_pselect6;
}

std::size_t bytes_of_set(const Thread& thread) {
  return (thread.argument(0) + 63) / 64 * 8;
}

PollSet::PollSet(Kernel& kernel, const Thread& thread) {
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

void PollSet::add_sets(const Thread& thread) {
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

void PollSet::read_timeout(Kernel& kernel, const Thread& thread) {
  const auto in_millis = [&](int argument) {
    const int length = thread.integer(argument);
    if (length >= 0) deadline_ = kernel.clocks().deadline_after(std::chrono::milliseconds(length));
  };
  const auto in_time = [&]<class Time>(int argument, Time) {
    const std::uint64_t at = thread.argument(argument);
    if (at != 0) deadline_ = kernel.clocks().deadline_after(to_duration(thread.peek<Time>(at)));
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

std::optional<Reply> poll_without_waiting(Kernel& kernel, Thread& thread) {
  PollSet watch(kernel, thread);
  if (kernel.clocks().passed(watch.deadline())) return by_kernel;  // The timeout is 0.
  // An epoll instance with a signalfd must not be polled from here (see Kernel::wait_until).
  if (!thread.process->reads_signals && watch.ready()) return by_kernel;
  return std::nullopt;
}

Task<Reply> await_ready(Kernel& kernel, Thread& thread) {
  PollSet watch(kernel, thread);
  if (kernel.clocks().passed(watch.deadline())) co_return by_kernel;
  thread.ready = [&watch] { return watch.ready(); };
  const bool is_ready = co_await kernel.wait_until(thread, watch.deadline());
  if (is_ready) co_return by_kernel;
  const std::string empty_set(selects(thread) ? bytes_of_set(thread) : 0, '\0');
  for (int set = 1; set <= 3 && selects(thread); ++set) {
    if (thread.argument(set) != 0)
      thread.write(thread.argument(set), empty_set.data(), empty_set.size());
  }
  co_return Reply();
}

}  // namespace

LOCKSTEP_DEFINE_CALL(poll, poll_without_waiting, await_ready)
LOCKSTEP_DEFINE_CALL(ppoll, poll_without_waiting, await_ready)
LOCKSTEP_DEFINE_CALL(select, poll_without_waiting, await_ready)
LOCKSTEP_DEFINE_CALL(pselect6, poll_without_waiting, await_ready)
LOCKSTEP_DEFINE_CALL(epoll_wait, poll_without_waiting, await_ready)
LOCKSTEP_DEFINE_CALL(epoll_pwait, poll_without_waiting, await_ready)
LOCKSTEP_DEFINE_CALL(epoll_pwait2, poll_without_waiting, await_ready)

}  // namespace lockstep::programs::calls
