#pragma once
// Notices when a unit of a load takes a branch that it has not taken before.

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "harness/directed/races/unit_summary.hpp"

namespace lockstep::directed {

/// What is new about a unit, so that a shorter run can be checked for the same.
struct Branch {
  std::string status{};
  std::string kind{};  // empty unless every statement counts
  std::set<std::string> writes{};
  std::set<std::string> loops{};
  std::set<std::string> omitted_changes{};
  std::map<std::string, std::string> values{};

  bool is_taken_by(const UnitSummary& unit) const;
};

/// In a long history, the reads of a request combine in ever new ways that decide nothing.
enum class BranchDetail : std::uint8_t { every_statement, only_decisions };

class KnownBranches {
 public:
  /// `alike` are the units of one history that have the same load, position and ID. Returns nothing
  /// if number `i` of them shows nothing new.
  std::optional<Branch> add(std::span<const UnitSummary* const> alike, std::size_t i,
                            BranchDetail detail);

 private:
  std::set<std::string> kinds_;
  std::set<std::string> statuses_;
  std::set<std::string> writes_;
  std::set<std::string> loops_;
  std::set<std::string> omitted_changes_;
  std::set<std::string> switched_places_;
};

}  // namespace lockstep::directed
