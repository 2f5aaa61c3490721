#pragma once
// Assigns numbers to named processes, because a history identifies processes by number.

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "core/history.hpp"

namespace lockstep {

/// Gives each name a number that no other process in the same file has.
class ProcessNames {
 public:
  std::int64_t of(std::string_view name) {
    if (name == "nemesis" || name == ":nemesis") return nemesis_process;
    const auto known = numbers_.find(name);
    if (known != numbers_.end()) return known->second;
    return numbers_.emplace(std::string(name), ++largest_).first->second;
  }
  /// Keeps a number from the file, unless a name may already have that number.
  std::int64_t of(std::int64_t number) {
    if (numbers_.empty() || number <= largest_unnamed_) {
      largest_unnamed_ = std::max(largest_unnamed_, number);
      largest_ = std::max(largest_, number);
      return number;
    }
    return of(std::string_view(std::to_string(number)));
  }

 private:
  std::map<std::string, std::int64_t, std::less<>> numbers_;
  std::int64_t largest_unnamed_ = -1;  // the largest number that came before the first name
  std::int64_t largest_ = -1;
};

}  // namespace lockstep
