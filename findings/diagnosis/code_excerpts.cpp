#include "findings/diagnosis/code_excerpts.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <ranges>

#include "core/packages.hpp"
#include "core/sorting.hpp"

namespace lockstep {
namespace {

constexpr std::size_t most_excerpts = 3;
constexpr std::size_t most_library_callers = 2;

bool is_same_place(const SourceLine& one, const SourceLine& other) {
  return !one.file.empty() && one.file == other.file && one.line == other.line;
}

CodeExcerpt excerpt_of_request(const StoryStep& step) {
  const std::vector<SourceLine>& stack = step.detail.stack;
  CodeExcerpt excerpt{&step, sender_line_of(step)};
  for (const SourceLine& frame : stack | std::views::drop(1)) {
    // Of the library's callers, the nearest and the outermost are kept.
    if (frame.is_installed && excerpt.callers.size() == most_library_callers)
      excerpt.callers.pop_back();
    excerpt.callers.push_back(frame);
    if (!frame.is_installed) break;
  }
  return excerpt;
}

/// After the first excerpt, one caller in the library is enough, and none is shown twice.
std::vector<SourceLine> new_callers(const std::vector<CodeExcerpt>& earlier,
                                    const std::vector<SourceLine>& callers) {
  std::vector<SourceLine> kept;
  for (const SourceLine& caller : callers) {
    const bool is_further = caller.is_installed && &caller != &callers.front();
    const auto makes_it_needless = [&](const CodeExcerpt& one) {
      return is_further || std::ranges::count(one.callers, caller) > 0;
    };
    if (std::ranges::none_of(earlier, makes_it_needless)) kept.push_back(caller);
  }
  return kept;
}

/// Without deciding requests, the first marked step stands for the finding.
const StoryStep* marked_step_with_line(const Diagnosis& diagnosis) {
  const auto step = std::ranges::find_if(diagnosis.evidence, [](const StoryStep& one) {
    return !one.detail.code.file.empty() && !one.mark.empty();
  });
  if (step != diagnosis.evidence.end()) return &*step;
  const auto any = std::ranges::find_if(
      diagnosis.evidence, [](const StoryStep& one) { return !one.detail.code.file.empty(); });
  // The line of a step that merely came last is not the place of a cause that is not known.
  const bool is_explained = !diagnosis.anomaly.empty() || diagnosis.property == "program-error";
  return is_explained && any != diagnosis.evidence.end() ? &*any : nullptr;
}

}  // namespace

const SourceLine& sender_line_of(const StoryStep& step) {
  return step.detail.stack.empty() ? step.detail.code : step.detail.stack.front();
}

std::vector<CodeExcerpt> code_excerpts(const Diagnosis& diagnosis) {
  std::vector<CodeExcerpt> found;
  // Every statement of a window passes through some driver, which is not at fault.
  for (const StoryStep& end : diagnosis.window) {
    if (!end.detail.code.file.empty()) found.push_back({&end, end.detail.code});
  }
  for (const StoryStep& step : diagnosis.steps) {
    if (step.detail.code_rank > 0) found.push_back(excerpt_of_request(step));
  }
  sort_stably_by(found, [](const CodeExcerpt& one) { return one.step->detail.code_rank; });
  if (found.empty() && !diagnosis.has_lock_history) {
    if (const StoryStep* const step = marked_step_with_line(diagnosis))
      found.push_back({step, step->detail.code});
  }
  std::vector<CodeExcerpt> distinct;
  for (CodeExcerpt& one : found) {
    // Without its line, only the deciding request is worth repeating.
    const bool is_repeated = std::ranges::any_of(distinct, [&](const CodeExcerpt& earlier) {
      return one.line.file.empty() || is_same_place(earlier.line, one.line);
    });
    if (is_repeated || distinct.size() == most_excerpts) continue;
    one.callers = new_callers(distinct, one.callers);
    distinct.push_back(std::move(one));
  }
  return distinct;
}

SourceLine main_source_line(const Diagnosis& diagnosis) {
  for (const CodeExcerpt& one : code_excerpts(diagnosis)) {
    if (!one.step->detail.code.file.empty()) return one.step->detail.code;
  }
  return {};
}

std::string file_and_line(const SourceLine& line) {
  return fmt::format("{}:{}", line.is_installed ? path_in_package(line.file) : line.file,
                     line.line);
}

std::string place_of(const SourceLine& line) {
  // Go puts the module's whole path before the name.
  const std::string function = line.function.substr(line.function.rfind('/') + 1);
  return file_and_line(line) + (function.empty() ? "" : ", in " + function);
}

}  // namespace lockstep
