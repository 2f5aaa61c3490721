#pragma once
// Finds a program that repeats an error without waiting. Each turn of such a loop takes only
// microseconds of simulated time, so its run would need hours. The decision counts lines and
// processes against simulated time, and is the same on every machine.

#include <cstddef>
#include <functional>
#include <map>
#include <string>

#include "formats/protocols/worker_protocol.hpp"

namespace lockstep::workers {

/// Watches one node.
class TightLoopCheck {
 public:
  struct Surroundings {
    /// Whether the node has used another node or the shared directory since that time. It may then
    /// be waiting for something that others do.
    std::function<bool(WorldTime since)> had_contact;
    /// True if the run can show nothing yet, so that no such wait may outlast the programs' start.
    bool is_before_first_hold = false;
  };

  void on_process_end() { ++processes_; }
  /// Describes the loop that this line completes, such as "fails in a tight loop: ...". The result
  /// is empty if there is none.
  std::string on_line(const protocols::OutputLine& line, const Surroundings& surroundings);

 private:
  /// The repetitions of one line, without a wait between them.
  struct Streak {
    WorldTime first{};
    WorldTime last{};
    std::size_t lines = 0;
    std::size_t processes_before = 0;
    bool had_contact = false;
  };

  std::map<std::string, Streak> streaks_;
  std::size_t processes_ = 0;  // that have ended
};

}  // namespace lockstep::workers
