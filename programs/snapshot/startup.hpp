#pragma once
// The startup of a node's program lasts from its execve until its first syscall that concerns more
// than its own files, the machine or the time. No other node can observe it, so it runs ahead of
// the simulation without yielding. Apart from random bytes it is the same for every seed, so its
// result can be saved as a snapshot (fork_server.hpp).

#include <vector>

#include "core/env.hpp"
#include "programs/descriptor.hpp"
#include "programs/kernel/refusal_log.hpp"
#include "programs/kernel/time_page.hpp"
#include "programs/snapshot/prng_state_patch.hpp"

namespace lockstep::programs {

struct Startup {
  std::vector<SteadyTime> turns;  // the times at which the program would have yielded
  TimePage clocks{};              // the time page at the end of the startup
  Descriptor page_file;           // the file that holds the time page
  std::size_t calls = 0;          // the number of intercepted syscalls
  std::vector<RandomRead> random_reads;
  RefusalLog refusals;
  bool is_repeatable = true;  // False if the state depends on the seed in an unknown way.

  /// Called before the process runs another program, as env and sh do. The startup is then
  /// repeatable only if all random bytes so far were harmless, because others could be passed on.
  void before_exec(int pid);
};

/// Whether the syscall with that number can be part of a startup.
bool is_startup_syscall(int number);

}  // namespace lockstep::programs
