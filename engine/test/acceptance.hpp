#pragma once
// The risks that the user accepts, and the margins that this relies on.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "findings/test_report.hpp"

namespace lockstep {

constexpr std::string_view all_risks = "risks";

/// Each entry names a risk, the data of a race, or all_risks.
struct Acceptance {
  std::vector<std::string> typed{};               // the entries of the command line
  std::map<std::string, std::string> reasons{};   // by the entries of lockstep.toml
  std::map<std::string, std::int64_t> margins{};  // by risk
};

/// "stats.hits" for "not-serializable:stats.hits"; empty for any other identifier.
std::string accepted_data_in(const std::string& id);
/// The reason for which a risk is accepted, which is empty for a typed entry.
std::optional<std::string> acceptance_of(const Acceptance& accepted, const std::string& risk);

/// A margin that the user relies on, but that could not be measured, rules out a pass.
void check_margins(TestReport& report);

}  // namespace lockstep
