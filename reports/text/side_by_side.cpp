// The units of work of a diagnosis on the terminal: one column for each, with their full requests.
#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <utility>

#include <ranges>
#include "findings/diagnosis/code_excerpts.hpp"
#include "formats/wording/plain.hpp"
#include "reports/text/ansi_style.hpp"
#include "reports/text/diagnosis_text.hpp"

namespace lockstep::reports {
namespace {

/// The page has the whole reply of a step that decides nothing.
constexpr std::size_t longest_plain_reply = 160;
constexpr std::size_t first_lane_column = 15;
constexpr std::size_t lane_columns = 40;

/// The lanes overlap, because each row uses only one of them.
std::size_t column_of(std::size_t lane, std::size_t lanes) {
  const std::size_t spare = terminal_columns - first_lane_column - lane_columns;
  return first_lane_column + (lanes < 2 ? 0 : spare * lane / (lanes - 1));
}

/// The place, and as much of the line as fits beside it.
std::string code_line(const std::string& place, const SourceLine& code, std::size_t indent) {
  const std::size_t room = terminal_columns - indent - 3;
  const bool has_room = columns(place) + 12 <= room && !code.text.empty();
  return has_room ? place + ": " + shortened(code.text, room - columns(place)) : place;
}

}  // namespace

std::string side_by_side_text(const Diagnosis& diagnosis, bool colour) {
  const std::vector<std::string> lanes = unit_lanes(diagnosis.steps);
  if (lanes.empty()) return "";
  const AnsiStyle style(colour);
  std::string out = "Step      Time";
  std::size_t taken = out.size();
  for (std::size_t i = 0; i < lanes.size(); ++i) {
    const std::size_t column = std::max(column_of(i, lanes.size()), taken + 1);
    out += std::string(column - taken, ' ') + style.bold(printable(lanes[i]));
    taken = column + columns(printable(lanes[i]));
  }
  out += '\n';
  std::map<std::string, std::string> contexts;  // the last one of each lane
  for (std::size_t i = 0; i < diagnosis.steps.size(); ++i) {
    const StoryStep& step = diagnosis.steps[i];
    const StepDetail& detail = step.detail;
    const auto lane =
        static_cast<std::size_t>(std::ranges::find(lanes, actor_of(step)) - lanes.begin());
    const bool has_lane = lane < lanes.size();
    const std::size_t column = has_lane ? column_of(lane, lanes.size()) : first_lane_column;
    const std::size_t end = has_lane && lanes.size() > 1 ? column + lane_columns : terminal_columns;
    std::string start = fmt::format("{:>4} {:>7} s", i + 1, to_text(step.at));
    const auto add = [&](const std::string& text, bool is_mark = false) {
      const std::string lines = wrapped(printable(text), column, end);
      out += padded(std::exchange(start, "") + " ", column) + (is_mark ? style.red(lines) : lines) +
             "\n";
    };
    const std::string& text = detail.request.empty() ? step.text : detail.request;
    add(has_lane ? text : step.who + " " + text);
    if (!detail.meaning.empty()) add("(" + detail.meaning + ")");
    if (!detail.reply.empty())
      add("-> " +
          (step.mark.empty() ? shortened(detail.reply, longest_plain_reply) : detail.reply));
    if (!detail.context.empty() &&
        std::exchange(contexts[detail.lane], detail.context) != detail.context) {
      add("(" + detail.context + ")");
    }
    if (detail.times > 1) add("(" + counted(detail.times, "time") + ")");
    const SourceLine& sender = diagnosis.has_lock_history ? sender_line_of(step) : detail.code;
    if (!sender.file.empty()) add("at " + place_of(sender));
    if (!detail.code.file.empty() && sender != detail.code) add("from " + place_of(detail.code));
    if (!step.mark.empty()) add("<- " + step.mark, true);
  }
  return out + labelled("", uncertainty_of(diagnosis.steps), 0);
}

std::string code_text(const Diagnosis& diagnosis, bool colour) {
  constexpr std::size_t inner_indent = diagnosis_indent + 2;
  std::string label = AnsiStyle(colour).bold("Code");
  std::string out;
  const std::vector<CodeExcerpt> excerpts = code_excerpts(diagnosis);
  for (const auto& [step, line, callers] : excerpts) {
    if (step->detail.code_rank == 0) {
      out += labelled(std::exchange(label, ""), code_line(place_of(line), line, diagnosis_indent),
                      diagnosis_indent);
      continue;
    }
    if (line.file.empty()) continue;
    const std::string request =
        shortened(actor_of(*step) + ": " + step->text, terminal_columns - diagnosis_indent - 1);
    out += labelled(std::exchange(label, ""), request, diagnosis_indent);
    out += labelled("", code_line("at " + place_of(line), line, inner_indent), inner_indent);
    for (const SourceLine& caller : callers)
      out +=
          labelled("", code_line("from " + place_of(caller), caller, inner_indent), inner_indent);
  }
  return out.empty() ? labelled(label, diagnosis.source_help, diagnosis_indent) : out;
}

std::string differences_text(const Diagnosis& diagnosis, bool colour) {
  std::string label = AnsiStyle(colour).bold("Data");
  std::string out;
  for (const DataDifference& one :
       diagnosis.differences | std::views::take(most_shown_differences)) {
    const std::string text = one.actual.empty() ? "lacks " + one.expected
                             : one.expected.empty()
                                 ? "also has " + one.actual
                                 : fmt::format("{} instead of {}", one.actual, one.expected);
    out += labelled(std::exchange(label, ""), shortened(one.object + ": " + text, 140),
                    diagnosis_indent);
  }
  return out;
}

}  // namespace lockstep::reports
