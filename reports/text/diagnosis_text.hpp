#pragma once
// A Diagnosis on the terminal, and the building blocks of the short output of run, sweep and test.
// Every function returns complete lines, and escapes the control characters in its input.

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "findings/diagnosis/diagnosis.hpp"

namespace lockstep::reports {

constexpr std::size_t terminal_columns = 80;
/// The column in which the text of the Cause and Fix blocks starts.
constexpr std::size_t diagnosis_indent = 7;

/// Returns `label`, and `text` wrapped in the columns from `indent` to 80. The label may have ANSI
/// colors, and is not escaped. Returns an empty string if `text` is empty.
std::string labelled(std::string_view label, std::string_view text, std::size_t indent);

/// Like labelled(), for a shell command. Long lines end with a backslash, so it can be pasted.
std::string labelled_command(std::string_view label, std::string_view command, std::size_t indent);

/// One row for each event: time, node, text and mark. If the table would have more than `max_lines`
/// lines, unmarked events are left out, and a last line counts them.
std::string evidence_text(std::span<const StoryStep> evidence, bool colour,
                          std::size_t max_lines = std::string::npos);

/// All steps, with a column for each unit of work. Empty if the diagnosis has no such units.
std::string side_by_side_text(const Diagnosis& diagnosis, bool colour);
/// The evidence in full: side by side if it has units of work, and else as one table.
std::string full_evidence_text(const Diagnosis& diagnosis, bool colour);
/// The Code line, or how to get it. Empty for a built-in lock.
std::string code_text(const Diagnosis& diagnosis, bool colour);
/// How the data differs from that of the control run.
std::string differences_text(const Diagnosis& diagnosis, bool colour);

/// The Cause block, followed by the Code line.
std::string cause_text(const Diagnosis& diagnosis, bool colour);
std::string fix_text(const Fix& fix, bool colour);

/// The Cause block, the evidence table and the Fix block, separated by blank lines.
std::string diagnosis_text(const Diagnosis& diagnosis, bool colour);

}  // namespace lockstep::reports
