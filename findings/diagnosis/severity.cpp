#include "findings/diagnosis/severity.hpp"

#include <algorithm>

namespace lockstep {
namespace {

// The properties whose violation means damaged data, worst first. fenced-safety is not among them,
// because rejecting the current holder damages nothing.
constexpr std::string_view data_damage_properties[] = {
    "invariants", "no-lost-update",    "money-conserved", "no-overselling",
    "job-once",   "permits-conserved", "no-torn-read",    "effect-exclusion"};

}  // namespace

std::string_view name_of(Severity severity) {
  switch (severity) {
    case Severity::fine: return "fine";
    case Severity::warning: return "doubt";
    case Severity::stuck: return "stuck";
    case Severity::harm: return "harm";
  }
  return "?";
}

std::string worst_harm(const std::vector<std::string>& violated) {
  for (const std::string_view harm : data_damage_properties) {
    if (std::ranges::find(violated, harm) != violated.end()) return std::string(harm);
  }
  return "";
}

Severity severity_of(const std::vector<std::string>& violated) {
  if (violated.empty()) return Severity::fine;
  const auto any = [&](auto matters) { return std::ranges::any_of(violated, matters); };
  if (!worst_harm(violated).empty()) return Severity::harm;
  const bool stuck = any([](const std::string& property) {
    return blocks_progress(property) || property == "no-starved-writer" ||
           property == "replicas-recover" || property == "no-left-lock";
  });
  return stuck ? Severity::stuck : Severity::warning;
}

bool blocks_progress(std::string_view property) {
  return property == "deadlock-freedom" || property == "no-wait-cycle" || property == "no-livelock";
}

std::vector<std::string> violated_by(const Outcome& outcome) {
  std::vector<std::string> names;
  for (const Verdict& verdict : outcome.verdicts) {
    if (verdict.status == Status::violated) names.push_back(verdict.property);
  }
  return names;
}

}  // namespace lockstep
