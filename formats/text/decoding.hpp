#pragma once
// Converts text from editors, spreadsheets and terminals to UTF-8 without a byte order mark.

#include <optional>
#include <string>
#include <string_view>

namespace lockstep {

/// Returns the decoded and normalized text, or nothing if the bytes need no change. Reads UTF-8,
/// UTF-16 with or without a byte order mark, and legacy encodings. An empty `code_page` is detected
/// automatically. Removes ANSI color codes and a Markdown code fence around the text. Positions in
/// errors refer to the returned text.
std::optional<std::string> decode_text(std::string_view bytes, const std::string& code_page = {});

/// True if the text is neither UTF-8 nor UTF-16, so that `decode_text` has to guess.
bool has_legacy_encoding(std::string_view bytes);

/// Normalizes complete lines from the middle of a file whose start needed no decoding. Returns
/// nothing if they need no change.
std::optional<std::string> normalize_lines(std::string_view text);

/// True if the text starts like a log: it is not binary, and an early line has several words.
bool starts_like_log(std::string_view text);

}  // namespace lockstep
