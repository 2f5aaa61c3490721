#include "cli/sweep/progress.hpp"

#include "core/time.hpp"

namespace lockstep {
namespace {

constexpr Duration on_a_terminal = 200ms;
constexpr Duration in_a_log = 10s;
}  // namespace

Progress::Progress(Terminal& terminal)
    : terminal_(terminal),
      next_(Clock::now() + (terminal.err_is_terminal ? on_a_terminal : in_a_log)) {}

Progress::~Progress() {
  if (shown_ && terminal_.err_is_terminal) terminal_.err << "\r\x1b[K" << std::flush;
}

void Progress::show(const std::string& text) {
  if (terminal_.err_is_terminal) {
    terminal_.err << "\r\x1b[K  " + text << std::flush;  // Two writes would flicker.
  } else {
    terminal_.err << text << "\n" << std::flush;
  }
  shown_ = true;
  next_ = Clock::now() + (terminal_.err_is_terminal ? on_a_terminal : in_a_log);
}

}  // namespace lockstep
