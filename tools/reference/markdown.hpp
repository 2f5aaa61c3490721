#pragma once
// Writes Markdown that GitHub and the documentation site render alike. Each block starts with a
// blank line.

#include <string>
#include <string_view>
#include <vector>

#include "cli/help/layout.hpp"

namespace lockstep::reference {

using Cells = std::vector<std::string>;

/// Escapes everything outside backticks, and formats options as code.
std::string prose(std::string_view text);
/// Returns "" for "".
std::string code(std::string_view text);

/// The title, and a comment that marks the page as generated.
std::string page_title(std::string_view title);
bool is_generated(std::string_view page);

std::string heading(std::size_t level, std::string_view title);
std::string paragraph(std::string_view text);
/// The cells are Markdown. Omits the columns that are empty in all rows.
std::string table(const Cells& header, const std::vector<Cells>& rows);
std::string section_blocks(const std::vector<help::Section>& sections, std::size_t level,
                           const Cells& header);

}  // namespace lockstep::reference
