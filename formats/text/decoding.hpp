#pragma once
// Files as editors, spreadsheets and terminals save them, made plain: UTF-8 without a mark, lines
// that end in \n.

#include <optional>
#include <string>
#include <string_view>

namespace lockstep {

/// The text that these bytes spell, or nothing where they are plain already. Reads UTF-8, UTF-16
/// with or without a mark, and the code pages of formats/text/code_pages.hpp: that of this name, or
/// else the likely one. Takes off the codes of colours (ECMA-48, SGR) and the fence that a chat
/// puts around what was pasted. Places count in this text from then on.
std::optional<std::string> readable_text(std::string_view bytes, const std::string& code_page = {});

/// The same for whole lines of a text that goes on, whose beginning was plain.
std::optional<std::string> plain_lines(std::string_view text);

/// Does this begin as text in lines of several words, such as a log's?
bool begins_in_lines(std::string_view text);

}  // namespace lockstep
