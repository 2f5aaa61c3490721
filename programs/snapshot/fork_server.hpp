#pragma once
// A fork server: a copy of a program that stays stopped at the end of its startup (startup.hpp).
// Each run forks its program from there, so an interpreter and its libraries are loaded only once.

#include <linux/seccomp.h>

#include <memory>
#include <string>
#include <vector>

#include "core/env.hpp"
#include "programs/arch/arch.hpp"
#include "programs/snapshot/prng_state_patch.hpp"

namespace lockstep::programs {

struct HeapRegion {
  std::uint64_t at = 0;
  std::uint64_t size = 0;
  bool is_anonymous = false;
  std::string content;  // If empty, copies inherit the content through the fork.
};

/// The process stays stopped under ptrace, so one thread must create, use and destroy this object.
class ForkServer {
 public:
  /// Forks a server from the process that is blocked in `call`. That process then repeats its
  /// syscall, and `call` is updated. Returns null if Linux refuses.
  static std::unique_ptr<ForkServer> create(int listener, seccomp_notif& call);
  ForkServer(const ForkServer&) = delete;
  ForkServer& operator=(const ForkServer&) = delete;
  ~ForkServer();

  /// Starts a copy, which begins with the syscall at which the server was created. Its random state
  /// comes from `random`, exactly as in a fresh start.
  bool copy(Random& random) const;

  /// One patch for each read of random bytes during the startup.
  std::vector<PrngStatePatch> patches;

 private:
  ForkServer(int pid, int listener, const arch::Registers& at_call);
  void move_heaps_out();
  bool restore_heaps(int copy) const;
  bool inject_syscall(int pid, long number, const HeapRegion& memory, std::uint64_t third,
                      std::uint64_t fourth = 0) const;

  int pid_;
  int listener_;
  arch::Registers at_call_;
  std::vector<HeapRegion> heaps_;
};

/// Whether a fork copies the process's whole state. It must have one thread, only the three
/// standard descriptors, and no memory that is shared or that a fork would drop or wipe.
bool can_be_forked(int pid);

}  // namespace lockstep::programs
