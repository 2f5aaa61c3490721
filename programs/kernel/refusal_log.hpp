#pragma once
// The syscalls that Lockstep has refused to a node's program, and which of them to name if the
// program fails. Most programs fall back to another call, so a refusal alone explains nothing.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"

namespace lockstep::programs {

struct Thread;

class RefusalLog {
 public:
  /// `thread` is the caller's serial number.
  void add(std::string call, int error, std::uint64_t thread, SteadyTime now);
  /// The thread's current call is answered.
  void on_call(const Thread& thread);
  void on_line(std::string_view text, SteadyTime now);

  /// Such as "bpf with EPERM". A call is named if the program has just printed its name or its
  /// error, or if it is recent and its thread has done little since. Empty if there is none.
  std::string before_failure(SteadyTime now) const;

 private:
  struct Entry {
    std::string call;
    int error = 0;
    std::uint64_t thread = 0;
    int process = 0;  // 0 until the thread's next call
    SteadyTime at{};
    int later_calls = 0;
    bool is_mentioned = false;
  };

  std::vector<Entry> entries_;  // the last refusal of each call, the oldest first
};

}  // namespace lockstep::programs
