#pragma once
// A process that has started its program, kept as it was when it first asked for more than files.
// Each run gets a copy, so an interpreter and its libraries are loaded once.

#include <linux/seccomp.h>
#include <sys/user.h>

#include <memory>
#include <string>
#include <vector>

#include "core/env.hpp"
#include "programs/snapshot/prng_state_patch.hpp"

namespace lockstep::programs {

struct Memory {
  std::uint64_t at = 0;
  std::uint64_t size = 0;
  bool is_anonymous = false;  // it is of no file
  std::string content;        // empty: copies have it from the fork
};

/// It stays stopped under ptrace: whoever took it, copies it and destroys it is one thread.
class ForkServer {
 public:
  /// Of the process that stands in `call`: afterwards it has made that anew, and stands there
  /// again. None when the kernel refuses.
  static std::unique_ptr<ForkServer> take(int listener, seccomp_notif& call);
  ForkServer(const ForkServer&) = delete;
  ForkServer& operator=(const ForkServer&) = delete;
  ~ForkServer();

  /// Starts a process that is equal to it but for what it drew by chance, which comes from `random`
  /// as a program's own start would draw it. It makes the call in which the original was taken.
  bool copy(Random& random) const;

  /// What the program made of the random bytes that it read when it started.
  std::vector<PrngStatePatch> drawn;

 private:
  ForkServer(int pid, int listener, const user_regs_struct& at_call);
  void keep_heaps();
  bool give_memory(int copy) const;
  bool make_call(int pid, long number, const Memory& memory, std::uint64_t third,
                 std::uint64_t fourth = 0) const;

  int pid_;
  int listener_;
  user_regs_struct at_call_;
  std::vector<Memory> heaps_;
};

/// Whether a copy by fork is all that the process is: it has one thread, no descriptor but the
/// three standard ones, and no memory that it shares or that a fork would change.
bool is_copied_whole(int pid);

}  // namespace lockstep::programs
