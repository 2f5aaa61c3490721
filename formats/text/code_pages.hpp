#pragma once
// Text that was saved before UTF-8 was usual, in the code page of a country.

#include <optional>
#include <string>
#include <string_view>

namespace lockstep {

/// The code page that these bytes are most likely in, by iconv's name for it ("CP1251"). Empty
/// where the text is UTF-8, but for a byte here and there.
std::string_view likely_code_page(std::string_view bytes);

/// The text as UTF-8, with U+FFFD for what the code page does not have. Nothing where there is no
/// such code page on this machine.
std::optional<std::string> from_code_page(std::string_view bytes, const std::string& name);

/// Windows-1252, which needs no tables of the machine's: Latin-1 but for 0x80 to 0x9F. Characters
/// that are UTF-8 already stay.
std::string from_windows(std::string_view bytes);

}  // namespace lockstep
