#pragma once
// Stand-ins are the real threads of a program that is being replayed. They run none of its code.
// Each waits in a syscall until Lockstep has put the next recorded call into their mailbox.

#include <linux/seccomp.h>

#include <cstdint>
#include <map>
#include <optional>
#include <span>

#include "programs/copies/recording.hpp"
#include "programs/kernel/time_page.hpp"

namespace lockstep::programs {

class Clocks;

/// The stand-ins' code is at the unused end of the vDSO's mapping.
std::uint64_t stand_in_entry();

class StandIns {
 public:
  StandIns(int listener, Clocks& clocks);

  // These return nothing or false if a stand-in does not do what it should.

  /// The call in which the thread with that ID in the node waits for its next task.
  const seccomp_notif* waiting_call(int thread);
  /// Lets its thread make a call that the Kernel does not intercept.
  bool make(const RecordedCall& call);
  /// Lets its thread begin an intercepted call, which the caller must answer.
  const seccomp_notif* begin(const RecordedCall& call);
  /// The caller is about to answer the thread's call. If that is the waiting call, the thread only
  /// takes its signals.
  void before_reply(int thread, bool ends_thread);

 private:
  const seccomp_notif* next_call_of(int thread);
  const seccomp_notif* send(int thread, int number, const arch::SyscallArguments& arguments);
  bool place_inputs(const RecordedCall& call, int tid, arch::SyscallArguments& arguments);

  int listener_;
  Mailbox& mailbox_;
  std::map<int, int> node_tids_;          // by the ID in Lockstep's namespace
  std::map<int, seccomp_notif> blocked_;  // by the ID in the node
};

}  // namespace lockstep::programs
