#pragma once
// How a long search is doing, while it runs: one line that changes, or now and then a plain one.

#include <chrono>
#include <string>

#include "cli/support/terminal.hpp"

namespace lockstep {

class Progress {
 public:
  using Clock = std::chrono::steady_clock;

  explicit Progress(Terminal& terminal);
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;
  /// Takes the changing line away.
  ~Progress();

  /// True now and then: time for show().
  bool due() const { return !terminal_.quiet && Clock::now() >= next_; }
  void show(const std::string& text);

 private:
  Terminal& terminal_;
  Clock::time_point next_;
  bool shown_ = false;
};

}  // namespace lockstep
