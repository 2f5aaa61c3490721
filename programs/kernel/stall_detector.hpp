#pragma once
// Finds out why a resumed thread does not reach its next intercepted syscall.

#include <string>

namespace lockstep::programs {

/// Watches one thread during one wait for its next syscall. It is polled about once a second.
class StallDetector {
 public:
  explicit StallDetector(int tid) : tid_(tid) {}
  /// Returns an empty string while the thread may just be slow. Otherwise it describes the stall:
  /// the thread blocks in an unsupported syscall, or computes for `spinning_seconds`.
  std::string explain(int spinning_seconds);
  bool is_spinning() const { return is_spinning_; }

 private:
  int tid_;
  int sleeping_ = 0;       // consecutive polls that found the thread asleep
  long first_ticks_ = -1;  // the thread's CPU time at the first poll
  bool is_spinning_ = false;
};

}  // namespace lockstep::programs
