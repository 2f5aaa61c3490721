#include "harness/isolation/rewound_run.hpp"

#include <fcntl.h>
#include <malloc.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/rseq.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <ucontext.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <new>
#include <string>
#include <string_view>

#include "core/sanitized.hpp"
#include "harness/isolation/child_process.hpp"
#include "harness/isolation/divergence.hpp"
#include "harness/isolation/packet.hpp"
#include "harness/isolation/plug_in_library.hpp"
#include "harness/isolation/rewind.hpp"
#include "harness/isolation/run_request.hpp"

namespace lockstep {
namespace {

/// How long a run may take here, by the clock: half of what two runs may use of the processor, and
/// no longer than this. What takes longer is made again in a process of its own, and judged there.
constexpr Duration most_patience = 5s;
Duration patience_of(const Bounds& bounds) {
  return std::min({bounds.patience, bounds.processor / 2, most_patience});
}

/// One run in so many is made twice, whatever it did: chosen by its digest, so that it is the same
/// ones in every sweep.
constexpr std::uint64_t twice_one_in = 16;

/// The child and what it shares with its parent: kept memory, which no rewind touches.
struct Workplace {
  Rewind rewind;
  ucontext_t keeper;
  ucontext_t runner;
  char* runner_stack;
  std::uint64_t memory;  // that a run may use
  int door;              // a byte comes in when `message` is a request, and goes out when it is
                         // an answer
  std::size_t size;      // of the message; 0: the run must be made alone
  alignas(16) char keeper_stack[std::size_t{256} << 10];
  char message[std::size_t{16} << 20];
};
constexpr std::size_t runner_stack_size = std::size_t{8} << 20;

Workplace* workplace = nullptr;  // in the child

bool put(Workplace& place, const std::string& message) {
  if (message.size() > sizeof(place.message)) return false;
  std::memcpy(place.message, message.data(), message.size());
  place.size = message.size();
  return true;
}

/// Whether a second run could be another one.
bool is_doubtful(const Outcome& outcome, const Rewind& rewind) {
  const auto& libraries = plug_in_libraries();
  return !outcome.failure.empty() || !outcome.gave_up.empty() ||
         outcome.digest % twice_one_in == 0 ||
         std::ranges::any_of(libraries, [&](const PlugInLibrary& library) {
           return rewind.changed(library.data_from, library.data_to);
         });
}

/// Makes the run that is asked for and puts the answer in the place of the question.
void make_run(Workplace& place) {
  AskedRun request;
  const bool whole = unpack({place.message, place.size}, request);
  place.size = 0;
  if (!whole) return;
  const Outcome outcome = run(request.scenario, request.options);
  if (outcome.failure == std::bad_alloc().what()) return;
  if (!request.options.reseed && is_doubtful(outcome, place.rewind)) {
    request.options.judge = false;
    if (!first_difference(outcome, run(request.scenario, request.options)).empty()) return;
  }
  put(place, packed(outcome));
}

void be_the_runner() {
  make_run(*workplace);
}

/// Lets one run after the other begin in the same memory.
void be_the_keeper() {
  Workplace& place = *workplace;
  if (!place.rewind.keep()) _exit(1);
  limit(RLIMIT_AS, mapped_now() + place.memory);
  char knock = 0;
  for (;;) {
    place.rewind.back();
    if (read(place.door, &knock, 1) != 1) _exit(0);
    getcontext(&place.runner);
    place.runner.uc_stack.ss_sp = place.runner_stack;
    place.runner.uc_stack.ss_size = runner_stack_size;
    place.runner.uc_link = &place.keeper;
    makecontext(&place.runner, be_the_runner, 0);
    swapcontext(&place.keeper, &place.runner);
    if (write(place.door, &knock, 1) != 1) _exit(0);
  }
}

/// Makes glibc's heap grow at once by what runs need: what each of them maps anew costs a fault for
/// every page. Other allocators do so by themselves.
void grow_the_heap() {
  constexpr int ahead = 32 << 20;
  for (const int what : {M_TOP_PAD, M_TRIM_THRESHOLD, M_MMAP_THRESHOLD}) mallopt(what, ahead);
  void* volatile const some = std::malloc(std::size_t{8} << 20);
  std::free(some);
}

/// The kernel writes the number of the processor into memory that is rewound.
bool stop_telling_the_processor() {
  constexpr unsigned size = 32;
  constexpr int unregister = 1;
  char* const area = static_cast<char*>(__builtin_thread_pointer()) + __rseq_offset;
  return __rseq_size == 0 || syscall(SYS_rseq, area, size, unregister, RSEQ_SIG) == 0;
}

/// Below it is a page that nobody may touch.
char* map_stack() {
  constexpr std::size_t guard = 4096;
  const int what = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE;
  void* const memory =
      mmap(nullptr, guard + runner_stack_size, PROT_READ | PROT_WRITE, what, -1, 0);
  if (memory == MAP_FAILED || mprotect(memory, guard, PROT_NONE) != 0) return nullptr;
  return static_cast<char*>(memory) + guard;
}

[[noreturn]] void be_the_child(Workplace& place) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  limit(RLIMIT_CORE, 0);
  const int nowhere = open("/dev/null", O_RDWR);
  for (const int file : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) dup2(nowhere, file);
  place.door = dup2(place.door, 3);
  close_range(4, ~0U, 0);
  for (const int signal : {SIGINT, SIGTERM}) std::signal(signal, SIG_IGN);  // the parent ends it
  grow_the_heap();
  place.runner_stack = map_stack();
  if (place.runner_stack == nullptr || !stop_telling_the_processor()) _exit(1);
  workplace = &place;
  getcontext(&place.keeper);
  place.keeper.uc_stack.ss_sp = place.keeper_stack;
  place.keeper.uc_stack.ss_size = sizeof(place.keeper_stack);
  place.keeper.uc_link = nullptr;
  makecontext(&place.keeper, be_the_keeper, 0);
  setcontext(&place.keeper);
  _exit(1);
}

/// The parent's side: at most one child, for the runs of one thread.
class ManyRuns {
 public:
  ManyRuns() = default;
  ManyRuns(const ManyRuns&) = delete;
  ManyRuns& operator=(const ManyRuns&) = delete;
  ~ManyRuns() { end(); }

  std::optional<Outcome> run(const std::string& request, const Bounds& bounds) {
    if (pause_ > 0) {
      --pause_;
      return std::nullopt;
    }
    if (child_ >= 0 && memory_ != bounds.memory) end();
    if (child_ < 0 && !begin(bounds)) return std::nullopt;
    std::optional<Outcome> outcome;
    const bool answered = put(*place_, request) && ask(patience_of(bounds));
    if (answered && place_->size > 0) {
      outcome.emplace();
      if (!unpack({place_->message, place_->size}, *outcome)) outcome.reset();
    }
    if (outcome) {
      ++made_;
    } else {
      end();
    }
    return outcome;
  }

 private:
  bool begin(const Bounds& bounds) {
    const std::lock_guard guard(one_fork_at_a_time());
    std::array<int, 2> ends{-1, -1};
    place_ = static_cast<Workplace*>(map_kept(sizeof(Workplace)));
    if (place_ == nullptr) return false;
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) return false;
    door_ = ends[0];
    place_->door = ends[1];
    memory_ = bounds.memory;
    place_->memory = memory_ / 2;  // Bounds are for two runs
    child_ = fork();
    if (child_ == 0) be_the_child(*place_);
    close(ends[1]);
    madvise(place_, sizeof(Workplace), MADV_DONTFORK);  // other runs can't write there
    return child_ > 0;
  }

  bool ask(Duration patience) const {
    char knock = 0;
    if (send(door_, &knock, 1, MSG_NOSIGNAL) != 1) return false;
    const auto until = std::chrono::steady_clock::now() + patience;
    for (;;) {
      const auto left =
          std::chrono::ceil<std::chrono::milliseconds>(until - std::chrono::steady_clock::now());
      pollfd ready{door_, POLLIN, 0};
      const int polled = poll(&ready, 1, static_cast<int>(std::max<std::int64_t>(left.count(), 0)));
      if (polled < 0 && errno == EINTR) continue;
      return polled > 0 && read(door_, &knock, 1) == 1;
    }
  }

  /// A new child costs as much as many runs: whoever ends it early waits longer for the next.
  void end() {
    if (child_ > 0) {
      kill(child_, SIGKILL);
      while (waitpid(child_, nullptr, 0) < 0 && errno == EINTR) {
      }
    }
    if (door_ >= 0) close(door_);
    if (place_ != nullptr) munmap(place_, sizeof(Workplace));
    next_pause_ = made_ < worth_a_child ? std::min(2 * next_pause_ + 1, most_pause) : 0;
    pause_ = next_pause_;
    child_ = door_ = -1;
    place_ = nullptr;
    made_ = 0;
  }

  static constexpr int worth_a_child = 20;
  static constexpr int most_pause = 255;

  pid_t child_ = -1;
  int door_ = -1;
  Workplace* place_ = nullptr;
  std::uint64_t memory_ = 0;
  int made_ = 0;
  int pause_ = 0;
  int next_pause_ = 0;
};

/// Whether nothing but memory can lead from one run to the next, or from outside into a run.
bool only_computes() {
  const auto& libraries = plug_in_libraries();
  return !LOCKSTEP_SANITIZED && !libraries.empty() &&
         std::ranges::all_of(libraries, [](const PlugInLibrary& library) {
           return library.ways_outside.empty() && library.data_from != nullptr;
         });
}

}  // namespace

std::optional<Outcome> rewound_run(const Scenario& scenario, const Bounds& bounds,
                                   const RunOptions& options) {
  static const bool possible = only_computes();
  if (!possible) return std::nullopt;
  RunOptions asked = options;
  asked.event_limit = bounds.events == 0 ? default_events : bounds.events;
  static thread_local ManyRuns many_runs;
  std::optional<Outcome> outcome = many_runs.run(packed(scenario, asked), bounds);
  if (outcome) outcome->scenario = scenario;
  return outcome;
}

}  // namespace lockstep
