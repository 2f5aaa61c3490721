#pragma once
// A command as its words.

#include <string>
#include <type_traits>
#include <vector>

namespace lockstep::redis {

using Words = std::vector<std::string>;

namespace detail {
/// Texts are made where they stay.
template <class Part>
void add_word(Words& all, const Part& part) {
  if constexpr (std::is_integral_v<Part>) {
    all.push_back(std::to_string(part));
  } else if constexpr (std::is_array_v<Part>) {
    all.emplace_back(part, std::char_traits<char>::length(part));
  } else {
    all.emplace_back(part);
  }
}
}  // namespace detail

/// Builds a command out of text and numbers: words("PEXPIRE", key, 10000).
template <class... Parts>
Words words(const Parts&... parts) {
  Words all;
  all.reserve(sizeof...(parts));
  (detail::add_word(all, parts), ...);
  return all;
}

}  // namespace lockstep::redis
