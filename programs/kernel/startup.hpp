#pragma once
// The startup of a node's program lasts until it does something that a wrapper script would not do:
// until it prints, changes a file, opens a socket, sleeps or creates a thread. It takes no
// simulated time, and the program that a wrapper starts gets the random bytes and the clocks that
// it would get without the wrapper. So a run is the same with the shims of pyenv as without them.

#include <cstdint>
#include <string_view>

#include "env/env.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

class Kernel;

class Startup {
 public:
  explicit Startup(Env& env);

  bool is_over() const { return has_ended_ || env_.steady_now() != began_; }
  void end() { has_ended_ = true; }

  /// Sees each syscall before its handler does.
  void on_call(const Thread& thread);
  /// Returns whether the program that the thread is about to execute takes the place of the node's
  /// program. Otherwise it is a wrapper's helper, as in $(dirname "$0"), or the startup is over.
  bool hands_over_to(Kernel& kernel, const Thread& thread);
  /// The execve of such a thread has succeeded.
  void hand_over(Thread& thread);

  /// The stream of the random bytes that a process reads.
  Random& random_of(const Process& process);

 private:
  Env& env_;
  const SteadyTime began_;
  const Random first_random_;
  Random random_of_helpers_;
  const Process* main_ = nullptr;
  std::uint32_t calls_ = 0;  // since the last handover
  bool has_ended_ = false;
};

/// Whether an executable can be the interpreter of a wrapper script.
bool is_shell(std::string_view executable);

}  // namespace lockstep::programs
