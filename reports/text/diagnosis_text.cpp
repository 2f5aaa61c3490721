#include "reports/text/diagnosis_text.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

#include "formats/wording/plain.hpp"
#include "reports/text/ansi_style.hpp"
#include "reports/text/answer.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t widest_node_name = 16;  // a longer name does not widen the other rows
constexpr std::size_t mark_column = 59;

std::size_t visible_columns(std::string_view text) {
  std::size_t count = 0;
  for (std::size_t escape = text.find('\x1b'); escape != std::string_view::npos;
       escape = text.find('\x1b')) {
    count += columns(text.substr(0, escape));
    text.remove_prefix(std::min(text.find('m', escape), text.size() - 1) + 1);
  }
  return count + columns(text);
}

/// The label, and at least two blanks after it unless it is empty.
std::string label_column(std::string_view label, std::size_t indent) {
  const std::size_t taken = visible_columns(label);
  const std::size_t end = label.empty() ? indent : std::max(indent, taken + 2);
  return std::string(label) + std::string(end - taken, ' ');
}

/// Escapes and wraps `text`, and keeps a number on the same line as its unit.
std::string wrapped_text(std::string_view text, std::size_t indent) {
  constexpr char glue = '\x01';  // printable() leaves no control characters
  std::string safe = printable(text);
  for (std::size_t i = 1; i < safe.size(); ++i) {
    if (safe[i] != ' ' || safe[i - 1] < '0' || safe[i - 1] > '9') continue;
    const std::string next = safe.substr(i + 1, safe.find_first_of(" .,;:)", i + 1) - i - 1);
    if (next == "s" || next == "ms") safe[i] = glue;
  }
  std::string lines = wrapped(safe, indent, terminal_columns);
  std::ranges::replace(lines, glue, ' ');
  return lines;
}

/// Splits a command before each option that is outside quotes.
std::vector<std::string_view> option_groups(std::string_view command) {
  std::vector<std::string_view> groups;
  std::size_t begin = 0;
  bool quoted = false;
  for (std::size_t i = 0; i < command.size(); ++i) {
    if (command[i] == '\\' && !quoted) {
      ++i;
    } else if (command[i] == '\'') {
      quoted = !quoted;
    } else if (!quoted && command.substr(i).starts_with(" -")) {
      groups.push_back(command.substr(begin, i - begin));
      begin = i + 1;
    }
  }
  groups.push_back(command.substr(begin));
  return groups;
}

std::string evidence_row(const StoryStep& step, std::size_t name_width, const AnsiStyle& style) {
  const std::string start =
      fmt::format("{:>9} s  {}", to_text(step.at), padded(printable(actor_of(step)), name_width));
  const std::size_t indent = columns(start) + 2;
  const std::uint64_t times = step.detail.times;
  const std::string text = times > 1 ? fmt::format("{} ({} times)", step.text, times) : step.text;
  std::string row = start + "  " + wrapped_text(text, indent);
  if (step.mark.empty()) return row + "\n";

  const std::string mark = "<- " + printable(step.mark);
  const std::size_t rightmost = terminal_columns - std::min(columns(mark), terminal_columns);
  std::size_t taken = columns(std::string_view(row).substr(row.rfind('\n') + 1));
  if (taken + 2 > rightmost) {
    row += '\n';
    taken = 0;
  }
  const std::size_t column = std::max(taken + 2, std::min(mark_column, rightmost));
  return row + std::string(column - taken, ' ') + style.red(mark) + "\n";
}

/// When a table is too long, events of a lower rank are left out first.
int rank_of(const StoryStep& step) {
  if (!step.mark.empty()) return 3;
  if (step.kind == StepKind::fault || step.kind == StepKind::grant_end || step.detail.code_rank > 0)
    return 2;
  const bool ends_hold = step.kind == StepKind::said && !step.detail.holder.empty();
  return step.kind == StepKind::acquired || ends_hold ? 1 : 0;
}

}  // namespace

std::string labelled(std::string_view label, std::string_view text, std::size_t indent) {
  if (text.empty()) return "";
  const std::string start = label_column(label, indent);
  return start + wrapped_text(text, visible_columns(start)) + "\n";
}

std::string labelled_command(std::string_view label, std::string_view command, std::size_t indent) {
  if (command.empty()) return "";
  std::string out = label_column(label, indent);
  const std::size_t first_column = visible_columns(out);
  const std::string safe = printable(command);
  const std::vector<std::string_view> groups = option_groups(safe);
  out += groups.front();
  std::size_t column = first_column + columns(groups.front());
  for (std::size_t i = 1; i < groups.size(); ++i) {
    const std::size_t backslash = i + 1 < groups.size() ? 2 : 0;
    if (column + 1 + columns(groups[i]) + backslash > terminal_columns) {
      column = first_column + 1;
      out += " \\\n" + std::string(column, ' ');
    }
    out += ' ';
    out += groups[i];
    column += 1 + columns(groups[i]);
  }
  return out + "\n";
}

std::string evidence_text(std::span<const StoryStep> evidence, bool colour, std::size_t max_lines) {
  std::size_t name_width = 0;
  for (const StoryStep& step : evidence) {
    name_width =
        std::max(name_width, std::min(columns(printable(actor_of(step))), widest_node_name));
  }
  std::vector<std::string> rows;
  std::size_t lines = 0;
  for (const StoryStep& step : evidence) {
    rows.push_back(evidence_row(step, name_width, AnsiStyle(colour)));
    lines += count_lines(rows.back());
  }
  std::size_t left_out = 0;
  for (int rank = 0; rank <= 3; ++rank) {
    for (std::size_t i = 0; i < rows.size() && lines > max_lines; ++i) {
      if (rank_of(evidence[i]) != rank) continue;
      if (left_out++ == 0) ++lines;  // the line that counts them
      lines -= count_lines(rows[i]);
      rows[i].clear();
    }
  }
  if (left_out == rows.size()) return "";
  std::string out;
  for (const std::string& row : rows) out += row;
  if (left_out > 0) out += fmt::format("{:13}(-v shows {})\n", "", counted(left_out, "more event"));
  return out;
}

std::string cause_text(const Diagnosis& diagnosis, bool colour) {
  return labelled(AnsiStyle(colour).bold("Cause"), diagnosis.cause, diagnosis_indent) +
         labelled("", diagnosis.protection, diagnosis_indent) +
         differences_text(diagnosis, colour) + code_text(diagnosis, colour);
}

std::string full_evidence_text(const Diagnosis& diagnosis, bool colour) {
  const std::string text = side_by_side_text(diagnosis, colour);
  return text.empty() ? evidence_text(diagnosis.evidence, colour) : text;
}

std::string fix_text(const Fix& fix, bool colour) {
  const std::string label = AnsiStyle(colour).bold("Fix");
  if (fix.text.empty()) return labelled_command(label, fix.command, diagnosis_indent);
  return labelled(label, fix.text, diagnosis_indent) +
         labelled_command("", fix.command, diagnosis_indent + 2);
}

std::string diagnosis_text(const Diagnosis& diagnosis, bool colour) {
  return paragraphs({cause_text(diagnosis, colour), full_evidence_text(diagnosis, colour),
                     fix_text(diagnosis.fix, colour)});
}

}  // namespace lockstep::reports
