#pragma once
// Processes that a file knows by names: a history knows them by numbers.

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "core/history.hpp"

namespace lockstep {

/// Gives every name a number that no other process of the same file has.
class ProcessNames {
 public:
  std::int64_t of(std::string_view name) {
    if (name == "nemesis" || name == ":nemesis") return nemesis_process;
    const auto known = numbers_.find(name);
    if (known != numbers_.end()) return known->second;
    return numbers_.emplace(std::string(name), ++largest_).first->second;
  }
  /// Of a process that the file numbers itself.
  std::int64_t of(std::int64_t number) {
    if (numbers_.empty() || number <= largest_plain_) {
      largest_plain_ = std::max(largest_plain_, number);
      largest_ = std::max(largest_, number);
      return number;
    }
    return of(std::string_view(std::to_string(number)));
  }

 private:
  std::map<std::string, std::int64_t, std::less<>> numbers_;
  std::int64_t largest_plain_ = -1;  // of the numbers that came before the first name
  std::int64_t largest_ = -1;
};

}  // namespace lockstep
