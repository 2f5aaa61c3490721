#pragma once
// A regular expression for the lines of a server's log: POSIX extended syntax, with \d for a digit.

#include <regex.h>

#include <memory>
#include <optional>
#include <string>

#include "core/result.hpp"

namespace lockstep::deployment {

class LogRegex {
 public:
  struct Match {
    std::size_t begin = 0;
    std::string first_group{};  // empty if there is none
  };

  /// Matches nothing.
  LogRegex() = default;
  static Result<LogRegex> compile(const std::string& pattern);

  bool is_set() const { return compiled_ != nullptr; }
  const std::string& pattern() const { return pattern_; }
  /// Searches only the beginning of a very long line.
  std::optional<Match> search(const std::string& line, std::size_t longest = 2000) const;

 private:
  std::string pattern_;
  std::shared_ptr<regex_t> compiled_;
};

}  // namespace lockstep::deployment
