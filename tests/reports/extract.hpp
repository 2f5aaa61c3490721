#pragma once
// Extracts data from rendered reports, so that tests can compare it with complete expected values.

#include <string>
#include <string_view>
#include <vector>

namespace lockstep {

/// Returns the text between each `open` and the next `close`.
inline std::vector<std::string> all_between(std::string_view text, std::string_view open,
                                            std::string_view close) {
  std::vector<std::string> parts;
  for (auto at = text.find(open); at != std::string_view::npos; at = text.find(open, at)) {
    at += open.size();
    parts.emplace_back(text.substr(at, text.find(close, at) - at));
  }
  return parts;
}

inline std::size_t count_of(std::string_view text, std::string_view part) {
  return all_between(text, part, "").size();
}

/// Returns the contents of a page's <main> element.
inline std::string main_of(std::string_view page) {
  return all_between(page, "<main>\n", "</main>").at(0);
}

}  // namespace lockstep
