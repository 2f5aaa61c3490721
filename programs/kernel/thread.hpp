#pragma once
// The simulated kernel's records of a node's processes and threads.

#include <linux/seccomp.h>
#include <sys/uio.h>
#include <memory>

#include <bit>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "env/signal.hpp"
#include "env/task.hpp"
#include "programs/descriptor.hpp"
#include "programs/kernel/time_page.hpp"

namespace lockstep::programs {

/// Converts an address in a program's memory to the pointer that ptrace or an iovec expects.
inline void* pointer_to(std::uint64_t address) {
  return std::bit_cast<void*>(address);
}

/// The result of a syscall. With `by_kernel`, Linux executes the call, which must not block.
struct Reply {
  std::int64_t value = 0;
  int error = 0;  // an errno
  bool by_kernel = false;
  bool is_lookup = false;  // see CallProgress::is_lookup
};
constexpr Reply by_kernel{0, 0, true};
constexpr Reply failed(int error) {
  return {0, error, false};
}

/// The simulated IDs of a user or a group in a container (credentials(7)).
struct SimulatedIds {
  std::uint32_t real = 0;
  std::uint32_t effective = 0;
  std::uint32_t saved = 0;
};

class Start;

struct Process {
  int pid = 0;       // in Lockstep's PID namespace
  int node_pid = 0;  // in the node's PID namespace
  Descriptor pidfd;
  Start* start = nullptr;  // of the node's program
  Process* parent = nullptr;
  bool exited = false;
  bool reaped = false;  // Its parent has waited for it.
  bool runs_shell = false;
  bool reads_signals = false;         // It has a signalfd, whose readiness only it can observe.
  std::size_t spin_instructions = 0;  // the sum of the periods of the loops that its threads left
  SteadyTime started{};
  SimulatedIds user{};
  SimulatedIds group{};
  // Job control is simulated: Linux never stops the process, but none of its calls returns.
  bool is_stopped = false;
  std::vector<int> deferred_signals;     // sent while it was stopped
  std::optional<int> unreported_status;  // a stop or continuation that wait(2) has not returned
};

/// The thread or process that a thread's current syscall is about to create.
struct PendingClone {
  bool is_set = false;
  bool is_vfork = false;         // The parent is suspended until the child calls execve or exits.
  Process* thread_of = nullptr;  // the process of a new thread; null for a new process
  Process* parent = nullptr;
  std::uint64_t clear_at_exit = 0;
  std::uint64_t lineage = 0;  // see ThreadHistory
};

/// What a thread waits for in a futex.
struct FutexWait {
  std::uint64_t word = 0;  // the address of the futex word; 0 if the thread is not waiting
  std::uint64_t bits = 0;
  std::uint64_t since = 0;  // The waiter with the lowest value is woken first.
  bool is_private = true;
};

/// How far Lockstep has come with the call that a thread is in.
struct CallProgress {
  enum class SharedFile : std::uint8_t { not_used, latency_due, latency_passed };
  SharedFile shared_file = SharedFile::not_used;
  /// A replay can skip a call that only looks at files which no other node can change.
  enum class FileUse : std::uint8_t { other, inspects, opens_to_read };
  FileUse file_use = FileUse::other;
  /// The call only looks at a file that no program of the run has changed. The number of such calls
  /// depends on the host: on PATH, the depth of the checkout, the user and the age of caches.
  bool is_lookup = false;
  std::uint64_t scheduling_draws = 0;
  bool must_wait = false;
  bool was_previewed = false;  // by Tap::before_send
  bool must_yield = false;
  std::function<bool()> is_held_back;  // After it has yielded, it waits while this is true.
  bool was_reported = false;           // to Run::on_sqlite_call
  bool has_socket_timeout = false;     // Such a call is never restarted after a signal (signal(7)).
  std::optional<Reply> reply;          // held back while the process is stopped
};

/// What a thread has done, apart from what depends on the host. It names the thread's random
/// delays, so that one more call of some thread leaves those of nearly all other calls unchanged.
struct ThreadHistory {
  std::uint64_t lineage = 0;  // a hash of its parent's, and of its place among the children
  std::uint64_t children = 0;
  std::map<int, std::uint64_t> calls{};  // by number; a series of lookups counts as one call
  bool has_looked_up = false;            // in its last call
  std::uint32_t free_lookups = 0;        // since it last waited
};

class SpinLoop;

struct Thread {
  int tid = 0;
  std::uint64_t serial = 0;  // counts the node's threads from 1, the same in each run of a seed
  Process* process = nullptr;
  seccomp_notif call{};
  bool in_syscall = false;  // False while it runs or waits for its vfork child.
  bool exited = false;
  CallProgress progress;
  ThreadHistory history;
  Duration stall{};                             // before its next syscall, because it was preempted
  SteadyTime runs_at = SteadyTime::max();       // when it runs again, if that is known
  SteadyTime times_out_at = SteadyTime::max();  // the end of its current wait
  Duration timeout{};                           // the length of that wait
  bool has_spoken = false;                      // It has sent a request, or printed something.
  PendingClone pending_clone;
  Thread* vfork_parent = nullptr;
  std::uint64_t clear_at_exit = 0;  // On exit, Linux clears this word for pthread_join.
  FutexWait futex;
  std::shared_ptr<SpinLoop> spin_loop;  // set while its call stands in for that loop
  ReadingStreak streak{};
  Duration spin_wait{};          // the last one, if no other thread ended it
  std::function<bool()> ready;   // the condition that it waits for, if any
  bool interrupted = false;      // by a signal
  bool may_have_signal = false;  // A signal was sent in the node since the thread last ran.
  Signal woken;
  Task<void> task{nullptr};

  int number() const { return call.data.nr; }
  std::uint64_t argument(int which) const { return call.data.args[which]; }
  int integer(int which) const { return static_cast<int>(call.data.args[which]); }

  /// Duplicates one of the program's descriptors into Lockstep. Empty if it is not open.
  Descriptor borrow(int number) const;

  // Access to the program's memory. `peek` returns zeros for an unmapped address.
  std::size_t read(std::uint64_t from, void* to, std::size_t size) const;
  void write(std::uint64_t to, const void* from, std::size_t size) const;
  std::string text(std::uint64_t from, std::size_t longest = 4096) const;  // a C string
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

/// Both return the number of bytes before the first page that does not allow the access.
std::size_t read_memory(int tid, std::uint64_t from, void* to, std::size_t size);
std::size_t write_memory(int tid, std::uint64_t to, const void* from, std::size_t size);
/// The CPU time that the process has used outside Linux.
Duration user_time_of(int pid);

/// Translates a PID or thread ID from Lockstep's PID namespace to the node's.
int node_pid_of(int pid);
/// The ID of the process's group, in the node's PID namespace.
int node_pgid_of(int pid);
/// The PID of the process's parent, in Lockstep's PID namespace; `pid` itself if it is gone.
int parent_pid_of(int pid);
/// The name of a process or thread, as ps shows it.
std::string name_of(int tid);

/// The thread's call and Lockstep's reply: "python3 2 openat /etc/hosts = 3". Other arguments are
/// left out, because unused registers differ between runs.
std::string describe(const Thread& thread, const Reply& reply);

}  // namespace lockstep::programs
