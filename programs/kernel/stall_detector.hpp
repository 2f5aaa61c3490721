#pragma once
// Finds out why a thread that was let run doesn't come back to us.

#include <string>

namespace lockstep::programs {

/// Of one wait for a thread to make a syscall; asked about once a second.
class StallDetector {
 public:
  explicit StallDetector(int tid) : tid_(tid) {}
  /// Empty as long as it may only be slow. Else what it does: it waits in a syscall that isn't
  /// covered, computes for longer than `spinning_seconds` of processor time, or spins until another
  /// thread of the node changes memory.
  std::string explain(int spinning_seconds, bool has_other_threads);

 private:
  /// Where the thread runs, if its registers are the same in many samples; else empty.
  std::string find_spin_loop() const;

  int tid_;
  int sleeping_ = 0;       // in how many looks in a row
  long first_ticks_ = -1;  // processor time at the first look
};

}  // namespace lockstep::programs
