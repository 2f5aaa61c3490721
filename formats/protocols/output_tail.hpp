#pragma once
// Keeps the last lines of a process's output, to quote its error message if it fails.

#include <deque>
#include <optional>
#include <string>

#include "formats/protocols/worker_protocol.hpp"

namespace lockstep::protocols {

class OutputTail {
 public:
  void add(const OutputLine& line);
  /// The lines that best say why the process failed, joined into one; empty if it printed nothing.
  std::string error_message() const;
  /// The last line that names an error, however old it is, or else the last lines.
  std::string last_error() const {
    return last_error_.text.empty() ? error_message() : last_error_.text;
  }
  /// The first line on stderr that reports an exception, such as "OSError: disk is full"; empty if
  /// there is none. A thread or a child can die with one while the process lives on.
  const std::string& first_exception() const { return first_exception_; }
  /// Whether the last lines are the report of an exception or a panic that nothing caught.
  bool ends_in_stack_trace() const;

 private:
  std::string first_exception_;
  std::optional<WorldTime> stack_trace_at_;
  std::deque<OutputLine> lines_;
  OutputLine last_error_;  // it may have left `lines_`: Go prints every goroutine after a panic
};

}  // namespace lockstep::protocols
