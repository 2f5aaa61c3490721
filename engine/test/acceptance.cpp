#include "engine/test/acceptance.hpp"

#include <fmt/core.h>

#include <algorithm>

namespace lockstep {

std::string accepted_data_in(const std::string& id) {
  const std::string prefix = fmt::format("{}:", not_serializable_risk);
  return id.starts_with(prefix) ? id.substr(prefix.size()) : "";
}

std::optional<std::string> acceptance_of(const Acceptance& accepted, const std::string& risk) {
  const auto covers = [&](const std::string& id) { return id == risk || id == all_risks; };
  if (const auto exact = accepted.reasons.find(risk); exact != accepted.reasons.end())
    return exact->second;
  for (const auto& [id, reason] : accepted.reasons) {
    if (covers(id)) return reason;
  }
  if (std::ranges::any_of(accepted.typed, covers)) return "";
  return std::nullopt;
}

void check_margins(TestReport& report) {
  for (const Finding& finding : report.findings) {
    const bool is_measured = finding.margin && finding.margin->lease == 0s;
    if (finding.relied_on == 0 || is_measured) continue;
    report.gaps.push_back({GapKind::unmeasured_margin,
                           fmt::format("the margin of {} could not be measured", finding.id),
                           "Give the test more time, or accept this risk without a margin."});
  }
}

}  // namespace lockstep
