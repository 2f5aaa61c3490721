#pragma once
// Text inside HTML, and the parts that all pages share.

#include <cstdint>
#include <string>
#include <string_view>

#include "findings/diagnosis/severity.hpp"

namespace lockstep::reports {

/// Text as it may stand between tags and in quoted attributes.
std::string escaped(std::string_view text);
/// Makes untrusted text printable and cuts it to `most` characters. The result is not escaped.
std::string brief_text(std::string_view text, std::size_t most = 300);
/// brief_text(), escaped.
std::string brief_html(std::string_view text, std::size_t most = 300);

/// Returns `text`, escaped, in a frame whose shape and color both show the severity.
std::string badge(Severity severity, std::string_view text);
/// Returns a badge with a question mark, for an inconclusive result.
std::string inconclusive_badge(std::string_view text);

/// What a page may do besides showing itself.
enum class PagePolicy : std::uint8_t { nothing, run_scripts, run_scripts_and_frame_pages };

}  // namespace lockstep::reports
