#pragma once
// Reduces the logs of a cluster to the kinds of lines, and to which kind followed which. A run that
// has a new one has made the servers do something new.

#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "env/env.hpp"

namespace lockstep::deployment {

/// Equal for lines that differ only in words with digits, such as times, terms and addresses.
std::uint64_t pattern_of_line(std::string_view line);

class LogPatterns {
 public:
  void add(NodeId server, std::string_view line);
  std::vector<std::uint64_t> all() const { return {patterns_.begin(), patterns_.end()}; }

 private:
  std::set<std::uint64_t> patterns_;
  std::map<NodeId, std::uint64_t> last_;
};

}  // namespace lockstep::deployment
