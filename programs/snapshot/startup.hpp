#pragma once
// The start of a node's program: from its exec to its first call that is about more than its own
// files, the machine or the time. Until then nobody can notice it, so it runs ahead of the World in
// one go. That is the same for each seed, but for chance: what it comes to can be kept and copied.

#include <vector>

#include "core/env.hpp"
#include "programs/descriptor.hpp"
#include "programs/kernel/time_page.hpp"
#include "programs/snapshot/prng_state_patch.hpp"

namespace lockstep::programs {

struct Start {
  std::vector<SteadyTime> turns;  // at which it would have let others run
  TimePage clocks{};              // how they stand at its end
  Descriptor page_file;           // in which they are
  std::size_t calls = 0;          // that it made
  std::vector<Drawn> drawn;
  bool is_repeatable = true;  // nothing else that it read depends on the seed

  /// The process `pid` is about to run another program, as env and sh do: that may have been told
  /// what this one drew.
  void leave_program(int pid);
};

/// Whether the syscall of that number may be a part of a start.
bool belongs_to_start(int number);

}  // namespace lockstep::programs
