#include "programs/deployment/cluster/log_regex.hpp"

#include <array>

namespace lockstep::deployment {
namespace {

constexpr std::size_t longest_pattern = 500;

/// Replaces \d, which people expect and POSIX lacks.
std::string in_posix_syntax(const std::string& pattern) {
  std::string posix;
  bool is_in_brackets = false;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    if (pattern.compare(i, 2, "\\d") == 0) {
      posix += is_in_brackets ? "0-9" : "[0-9]";
      ++i;
    } else if (pattern[i] == '\\' && !is_in_brackets) {
      posix += pattern.substr(i++, 2);
    } else {
      if (pattern[i] == '[' || pattern[i] == ']') is_in_brackets = pattern[i] == '[';
      posix += pattern[i];
    }
  }
  return posix;
}

}  // namespace

Result<LogRegex> LogRegex::compile(const std::string& pattern) {
  if (pattern.empty() || pattern.size() > longest_pattern) {
    return fail(ErrorCode::invalid, "a pattern must have 1 to 500 characters");
  }
  auto compiled = std::make_unique<regex_t>();
  const int error = ::regcomp(compiled.get(), in_posix_syntax(pattern).c_str(), REG_EXTENDED);
  if (error != 0) {
    std::array<char, 200> text{};
    ::regerror(error, compiled.get(), text.data(), text.size());
    return fail(ErrorCode::invalid,
                "this is not a valid regular expression: " + std::string(text.data()));
  }
  LogRegex regex;
  regex.pattern_ = pattern;
  regex.compiled_.reset(compiled.release(), [](regex_t* old) {
    ::regfree(old);
    std::default_delete<regex_t>()(old);
  });
  return regex;
}

std::optional<LogRegex::Match> LogRegex::search(const std::string& line,
                                                std::size_t longest) const {
  if (!is_set()) return std::nullopt;
  const std::string searched = line.substr(0, longest);
  // Most lines do not match, and finding that out is faster without the groups.
  if (::regexec(compiled_.get(), searched.c_str(), 0, nullptr, 0) != 0) return std::nullopt;
  std::array<regmatch_t, 2> groups{};
  if (::regexec(compiled_.get(), searched.c_str(), groups.size(), groups.data(), 0) != 0)
    return std::nullopt;
  Match match{.begin = static_cast<std::size_t>(groups[0].rm_so)};
  if (groups[1].rm_so >= 0) {
    match.first_group.assign(searched.begin() + groups[1].rm_so,
                             searched.begin() + groups[1].rm_eo);
  }
  return match;
}

}  // namespace lockstep::deployment
