#include "cli/output/terminal_observer.hpp"

#include <chrono>
#include <condition_variable>

#include "cli/sweep/progress.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"

namespace lockstep {

TerminalObserver::TerminalObserver(Terminal& terminal, OnInterrupt reaction) : terminal_(terminal) {
  if (reaction == OnInterrupt::end_job) flag_ = &interrupt_.emplace().flag();
}

void TerminalObserver::announce(const std::string& line) {
  if (terminal_.quiet) return;
  const std::lock_guard lock(mutex_);
  terminal_.err << (terminal_.err_is_terminal ? "\r\x1b[K" : "") << printable(line) << "\n"
                << std::flush;
}

void TerminalObserver::watch(std::function<std::string()> status) {
  ticker_ = std::jthread();
  if (!status || terminal_.quiet) return;
  try {
    ticker_ = std::jthread([this, status = std::move(status)](const std::stop_token& stop) {
      keep_showing(stop, status);
    });
  } catch (const std::system_error&) {
    announce("note: progress is not shown, because the system has no more threads");
  }
}

void TerminalObserver::keep_showing(const std::stop_token& stop,
                                    const std::function<std::string()>& status) {
  const Progress::Clock::time_point begin = Progress::Clock::now();
  std::condition_variable_any sleeper;
  std::unique_lock lock(mutex_);
  Progress display(terminal_);
  bool has_shown = false;
  while (!sleeper.wait_for(lock, stop, 100ms, [&] { return stop.stop_requested(); })) {
    if (!display.due() && (has_shown || Progress::Clock::now() - begin < 1s)) continue;
    // A line that wraps could not be erased.
    display.show(terminal_.err_is_terminal ? status().substr(0, terminal_.width - 3) : status());
    has_shown = true;
  }
}

}  // namespace lockstep
