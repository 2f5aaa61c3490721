#pragma once
// Shows a job's progress on the terminal, and passes Ctrl-C on to it.

#include <mutex>
#include <optional>
#include <thread>

#include "cli/support/interrupt.hpp"
#include "cli/support/terminal.hpp"
#include "engine/job_observer.hpp"

namespace lockstep {

/// Its own thread shows the status, also during a long run.
class TerminalObserver final : public JobObserver {
 public:
  enum class OnInterrupt : std::uint8_t { end_job, end_program };

  explicit TerminalObserver(Terminal& terminal, OnInterrupt reaction = OnInterrupt::end_job);

  const std::atomic<bool>& interrupted() const override { return *flag_; }
  bool wants_progress() const override { return !terminal_.quiet; }
  void announce(const std::string& line) override;
  void watch(std::function<std::string()> status) override;

 private:
  void keep_showing(const std::stop_token& stop, const std::function<std::string()>& status);

  Terminal& terminal_;
  std::optional<InterruptScope> interrupt_;
  const std::atomic<bool> never_set_ = false;
  const std::atomic<bool>* flag_ = &never_set_;
  std::mutex mutex_;     // for the terminal
  std::jthread ticker_;  // last, because it uses the other members
};

}  // namespace lockstep
