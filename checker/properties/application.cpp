// The properties of a whole application: its own invariants hold, and each replica serves requests
// again after the faults.
#include <fmt/format.h>

#include <algorithm>

#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"

namespace lockstep {
namespace {

bool is_deployment(const Case& judged) {
  return judged.scenario.lock == "deployment";
}

Verdict violated_at(WorldTime at, const std::string& node, const std::string& explanation,
                    const std::string& evidence) {
  return {.property = {},
          .status = Status::violated,
          .explanation = explanation,
          .witness = {{.at = at, .who = node, .text = evidence}},
          .at = at};
}

Verdict judge_invariants(const Case& judged) {
  const std::vector<InvariantResult>& results = judged.record.application.invariants;
  if (results.empty()) return not_tested(true, "the deployment defines no invariant");
  const InvariantResult& worst = *std::ranges::max_element(results, {}, &InvariantResult::status);
  if (worst.status == Status::violated) {
    return violated_at(worst.at, "check",
                       fmt::format("\"{}\" failed: {}", worst.name, worst.values), worst.values);
  }
  if (worst.status == Status::unknown) {
    std::string text;
    for (const InvariantResult& one : results) {
      if (one.status != Status::unknown) continue;
      text += fmt::format("{}\"{}\" could not be checked: {}", text.empty() ? "" : "; ", one.name,
                          one.values);
    }
    return unknown(true, text);
  }
  return holds(true, results.size() == 1 ? fmt::format("\"{}\" passed", worst.name)
                                         : fmt::format("all {} invariants passed", results.size()));
}

Verdict judge_recovery(const Case& judged) {
  const ReplicaRecovery& recovery = judged.record.application.recovery;
  if (!recovery.tested) return not_tested(true, "no HTTP request was answered after a fault");
  if (recovery.broken_replica.empty())
    return holds(true, "each replica served a request after the faults");
  return violated_at(
      judged.record.healed_at + judged.liveness_bound, recovery.broken_replica,
      fmt::format("{} {}: {}", recovery.broken_replica,
                  judged.record.faults.empty() ? "stopped serving a load"
                                               : "served no request after the faults ended",
                  recovery.symptom),
      "still serves no request");
}

}  // namespace

Property properties::invariants() {
  return {.name = "invariants",
          .code = "A1",
          .summary = "the invariants of lockstep.toml hold on the application's own data",
          .question = Question::effect,
          .needs = "a deployment",
          .applies = is_deployment,
          .judge = judge_invariants};
}

Property properties::replicas_recover() {
  return {.name = "replicas-recover",
          .code = "A2",
          .summary = "each replica serves requests again after the faults have ended",
          .question = Question::progress,
          .needs = "a deployment",
          .applies = is_deployment,
          .judge = judge_recovery};
}

}  // namespace lockstep
