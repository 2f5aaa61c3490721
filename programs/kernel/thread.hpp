#pragma once
// The processes and threads of one node's programs, as the kernel that we play for them knows them.

#include <linux/seccomp.h>
#include <sys/uio.h>

#include <bit>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/signal.hpp"
#include "core/task.hpp"
#include "core/time.hpp"
#include "programs/descriptor.hpp"

namespace lockstep::programs {

/// An address in a program's memory, where a call of ours wants a pointer.
inline void* pointer_to(std::uint64_t address) {
  return std::bit_cast<void*>(address);
}

/// What a syscall returns. `by_kernel`: the real kernel executes it, for now it can't wait there.
struct Reply {
  std::int64_t value = 0;
  int error = 0;  // an errno
  bool by_kernel = false;
};
constexpr Reply by_kernel{0, 0, true};
constexpr Reply failed(int error) {
  return {0, error, false};
}

struct Process {
  int pid = 0;      // as we see it
  int own_pid = 0;  // as it sees itself
  Descriptor pidfd;
  Process* parent = nullptr;
  bool over = false;
  bool awaited = false;        // by its parent
  bool reads_signals = false;  // through a signalfd, whose readiness its owner alone can see
  SteadyTime started{};
  // Job control is simulated: the kernel never stops the process, but none of its calls returns.
  bool is_stopped = false;
  std::vector<int> deferred_signals;     // sent while it was stopped
  std::optional<int> unreported_status;  // a stop or continuation that wait(2) has not returned
};

/// What the syscall in which a thread stands is about to bring into the world.
struct Birth {
  bool comes = false;
  bool stops_parent = false;  // vfork: until the child has its own program, or ends
  Process* shares = nullptr;  // whose thread it is; none: a process of its own
  Process* parent = nullptr;
  std::uint64_t clear_at_exit = 0;
};

/// What a thread waits for in a futex.
struct FutexWait {
  std::uint64_t word = 0;  // its address; 0: it waits for none
  std::uint64_t bits = 0;
  std::uint64_t since = 0;  // who waits longest goes first
  bool is_private = true;
};

/// How far Lockstep has come with the call that a thread is in.
struct CallProgress {
  enum class SharedFile : std::uint8_t { not_used, latency_due, latency_passed };
  SharedFile shared_file = SharedFile::not_used;
  bool must_wait = false;
  bool has_socket_timeout = false;  // Such a call is never restarted after a signal (signal(7)).
  std::optional<Reply> reply;       // held back while the process is stopped
};

struct Thread {
  int tid = 0;
  std::uint64_t serial = 0;  // counts the node's threads from 1, the same in each run of a seed
  Process* process = nullptr;
  seccomp_notif call{};
  bool stands = false;  // in `call`; else it runs, or waits for its vfork
  bool gone = false;
  CallProgress progress;
  SteadyTime runs_at = SteadyTime::max();  // when it runs again, if that is known
  Birth birth;
  Thread* stopped_parent = nullptr;
  std::uint64_t clear_at_exit = 0;  // the kernel clears this word and wakes who joins the thread
  FutexWait futex;
  std::function<bool()> ready;   // what it waits for, if it does
  bool interrupted = false;      // by a signal
  bool may_have_signal = false;  // one was sent in the node since the thread last ran
  Signal woken;
  Task<void> life{nullptr};

  int number() const { return call.data.nr; }
  std::uint64_t argument(int which) const { return call.data.args[which]; }
  int integer(int which) const { return static_cast<int>(call.data.args[which]); }

  /// The program's own descriptor, for us too; none when it has no such number.
  Descriptor borrow(int number) const;

  // The program's memory. Reading gives zeros where there is none.
  std::size_t read(std::uint64_t from, void* to, std::size_t size) const;
  void write(std::uint64_t to, const void* from, std::size_t size) const;
  std::string text(std::uint64_t from, std::size_t longest = 4096) const;  // up to its zero
  std::vector<iovec> iovecs(const void* from, std::uint64_t count) const;
  /// The bytes of `parts` from byte `skip` on, but no more than `most`.
  std::string gather(const std::vector<iovec>& parts, std::size_t skip, std::size_t most) const;
  template <class T>
  T peek(std::uint64_t from) const {
    T value{};
    if (from) read(from, &value, sizeof value);
    return value;
  }
  template <class T>
  void poke(std::uint64_t to, const T& value) const {
    if (to) write(to, &value, sizeof value);
  }
};

/// The number that a process has for itself; as we see it it is `pid`.
int own_number_of(int pid);
/// The same for its process group.
int own_group_of(int pid);
/// What a process or thread calls itself, as ps shows it.
std::string name_of(int tid);

/// The thread's call and Lockstep's reply: "python3 2 openat /etc/hosts = 3". Other arguments are
/// left out, because unused registers differ between runs.
std::string describe(const Thread& thread, const Reply& reply);

}  // namespace lockstep::programs
