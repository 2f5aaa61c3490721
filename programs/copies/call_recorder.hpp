#pragma once
// Writes a program's calls into a recording, and decides how much of each a replay must repeat.

#include <map>
#include <string>
#include <vector>

#include "programs/copies/recording.hpp"

namespace lockstep::programs {

class Kernel;

class CallRecorder {
 public:
  CallRecorder(Kernel& kernel, Recording& recording) : kernel_(kernel), recording_(recording) {}

  /// Adds a call that the Kernel does not handle. Returns why it cannot be replayed, or nothing.
  std::string add_direct_call(const seccomp_notif& call);
  void add_intercepted_call(const seccomp_notif& call);
  /// Why the turn that begins with this reply cannot be replayed; usually empty.
  static std::string obstacle_to(const Thread& thread, const Reply& reply);
  void add_read(const Thread& thread, std::uint64_t from, std::size_t size, std::string_view bytes);
  void begin_turn(const Thread& thread, const Reply& reply, RecordedTurn turn);
  void end_turn();
  /// A replay may end here, so it must have opened all files that are open now.
  void on_checkpoint() { opened_.clear(); }

 private:
  struct ThreadState {
    int id = 0;                    // in the node
    RecordedCall* call = nullptr;  // the latest intercepted one
    bool may_have_run_handler = false;
  };
  /// A read-only file, since whose opening no call has needed the table of descriptors.
  struct OpenedFile {
    RecordedCall* call;
    int descriptor;
  };

  ThreadState& state_of(int tid);
  RecordedCall& add(const seccomp_notif& call, RecordedCall::Replay replay);
  bool drops_with_its_opening(const seccomp_notif& close);
  bool seeks_in_read_only_file(const seccomp_notif& call) const;

  Kernel& kernel_;
  Recording& recording_;
  std::map<int, ThreadState> threads_;  // by the ID in Lockstep's namespace
  std::map<int, MemoryCopies> reads_;   // since the last turn, by the same ID
  std::vector<OpenedFile> opened_;
  RecordedCall* childless_clone_ = nullptr;
};

}  // namespace lockstep::programs
