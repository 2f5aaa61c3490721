#include "formats/protocols/output_tail.hpp"

#include <algorithm>
#include <vector>

#include "core/cut.hpp"
#include "formats/text/color_codes.hpp"
#include "formats/text/last_words.hpp"

namespace lockstep::protocols {
namespace {

constexpr std::size_t lines_kept = 50;
constexpr std::size_t lines_quoted = 3;
constexpr std::size_t longest_quoted_line = 2000;

/// Lines that are further apart than this are not part of one error report.
constexpr Duration one_report = 1s;

bool is_indented(const std::string& text) {
  return text.starts_with(' ') || text.starts_with('\t');
}

bool reports_exception(const std::string& text) {
  return !is_indented(text) &&
         (text.find("Error: ") != text.npos || text.find("Exception: ") != text.npos);
}

/// What Python, Go, Java, Node.js and Rust print when a program dies of an error.
bool marks_stack_trace(const std::string& text) {
  return text.starts_with("Traceback (most recent call last)") || text.starts_with("panic: ") ||
         text.starts_with("Exception in thread ") || text.starts_with("Node.js v") ||
         (text.starts_with("thread '") && text.find(" panicked at ") != text.npos);
}

/// A server logs the cause first, and then that it gives up. Each line ends with " | ".
std::string errors_before(const std::vector<const OutputLine*>& report, const std::string& error) {
  auto line = std::ranges::find(report, error, &OutputLine::text);
  std::string errors;
  for (std::size_t count = 1; count < lines_quoted; ++count) {
    if (line == report.end() || line == report.begin() || !names_an_error((*--line)->text)) break;
    errors.insert(0, (*line)->text + " | ");
  }
  return errors;
}

}  // namespace

bool OutputTail::ends_in_stack_trace() const {
  return stack_trace_at_ && !lines_.empty() && *stack_trace_at_ >= lines_.back().at - 100ms;
}

void OutputTail::add(const OutputLine& line) {
  if (line.on_stderr && marks_stack_trace(line.text)) stack_trace_at_ = line.at;
  // Node.js ends each crash report with its version.
  if (line.text.empty() || line.text.starts_with("Node.js v")) return;
  if (lines_.size() == lines_kept) lines_.pop_front();
  lines_.push_back({cut(line.text, longest_quoted_line), line.on_stderr, line.at});
  remove_color_codes(lines_.back().text);
  if (names_an_error(lines_.back().text)) last_error_ = lines_.back();
  if (first_exception_.empty() && line.on_stderr && reports_exception(lines_.back().text)) {
    first_exception_ = lines_.back().text;
  }
}

std::string OutputTail::error_message() const {
  if (lines_.empty()) return {};
  const WorldTime since = lines_.back().at - one_report;
  // Buffered stdout is flushed at exit, after the error on stderr.
  bool on_stderr = false;
  for (const OutputLine& line : lines_) on_stderr |= line.on_stderr && line.at >= since;
  std::vector<const OutputLine*> report;
  for (const OutputLine& line : lines_) {
    if (line.on_stderr == on_stderr && line.at >= since) report.push_back(&line);
  }
  const std::string& last = report.back()->text;
  if (!last_error_.text.empty() && last_error_.at >= since) {
    // What follows the error is its stack, or a last message such as that of sys.exit.
    const bool adds_nothing = last == last_error_.text || is_indented(last) || last == "}";
    return errors_before(report, last_error_.text) + last_error_.text +
           (adds_nothing ? "" : " | " + last);
  }
  std::string message;
  for (std::size_t i = report.size() - std::min(report.size(), lines_quoted); i < report.size();
       ++i) {
    message += (message.empty() ? "" : " | ") + report[i]->text;
  }
  return message;
}

}  // namespace lockstep::protocols
