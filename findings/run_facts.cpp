#include "findings/run_facts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/events.hpp"
#include "core/fault_kinds.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

std::string faults_text(const std::vector<Fault>& faults, const Outcome& outcome) {
  if (faults.empty()) return "no faults";
  const std::vector<std::string>& clients = outcome.record.processes;
  std::vector<std::string> names;
  for (const Fault& fault : faults) {
    const bool hits_client = std::ranges::any_of(fault.targets, [&](const std::string& target) {
      return target == "self" || target.starts_with("client-") ||
             std::ranges::count(clients, target) > 0;
    });
    const std::string name(name_of_kind(fault.kind, hits_client));
    if (std::ranges::count(names, name) == 0) names.push_back(name);
  }
  return fmt::format("{} ({})", counted(faults.size(), "fault"), listed(names));
}

/// A disk error that no call got has tested nothing.
bool has_had_effect(const FaultSpan& fault, const Record& record) {
  if (fault.kind != FaultKindId::disk_error || !record.events) return true;
  const std::set<WorldTime>& calls = record.events->failed_disk_calls;
  return calls.lower_bound(fault.from) != calls.upper_bound(fault.to);
}

/// A fault that was never injected has tested nothing.
std::string injected_faults_text(const Outcome& outcome) {
  std::vector<Fault> injected;
  for (std::size_t i = 0; i < outcome.scenario.faults.size(); ++i) {
    const auto is_tested = [&](const FaultSpan& span) {
      return span.fault == i && has_had_effect(span, outcome.record);
    };
    if (std::ranges::none_of(outcome.record.faults, is_tested)) continue;
    injected.push_back(outcome.scenario.faults[i]);
  }
  return faults_text(injected, outcome);
}

std::string clients_text(const Scenario& scenario) {
  return counted(static_cast<std::uint64_t>(std::max<std::int64_t>(scenario.clients, 0)), "client");
}

std::vector<Fact> application_facts(const ApplicationLog& log) {
  std::vector<std::string> held;
  for (const InvariantResult& invariant : log.invariants) {
    if (invariant.status == Status::holds) held.push_back('"' + invariant.name + '"');
  }
  const auto count = [&](RequestResult result) {
    return std::ranges::count(log.requests, result, &LoadRequest::result);
  };
  const std::string requests =
      fmt::format("{} succeeded, {} failed, {} unknown", count(RequestResult::succeeded),
                  count(RequestResult::failed), count(RequestResult::unknown));
  return {{"Passed", listed(held)}, {"Requests", log.requests.empty() ? "" : requests}};
}

}  // namespace

std::string subject_of(const Scenario& scenario) {
  if (!uses_real_programs(scenario)) return scenario.lock;
  return scenario.programs.file.empty() ? scenario.programs.command : scenario.programs.file;
}

std::vector<Fact> facts_of(const Outcome& outcome) {
  const Scenario& scenario = outcome.scenario;
  std::vector<Fact> facts = application_facts(outcome.record.application);
  const auto add = [&](const char* label, std::string text) {
    facts.push_back({label, std::move(text), Fact::Kind::detail});
  };
  const std::string values =
      uses_real_programs(scenario) ? subject_of(scenario) : brief(scenario.lock_settings);
  add("Lock", scenario.lock + (values.empty() ? "" : " ") + values);
  add("Workload", fmt::format("{}, {}", scenario.workload, clients_text(scenario)));
  add("Resource", fmt::format("{}: {}", name_of(scenario.resource), meaning_of(scenario.resource)));
  add("Faults", faults_text(scenario.faults, outcome));
  const Stats& stats = outcome.stats;
  add("Run", fmt::format("{} s simulated, {}, {}, {}", to_text(WorldTime(stats.simulated)),
                         counted(stats.events, "event"), counted(stats.messages, "message"),
                         counted(stats.holds, "acquisition")));
  add("Digest", fmt::format("{:016x}", outcome.digest));
  return facts;
}

std::vector<std::string> tested_by(const Outcome& outcome) {
  return {clients_text(outcome.scenario), counted(outcome.stats.holds, "acquisition"),
          injected_faults_text(outcome)};
}

std::vector<std::string> untested_by(const Outcome& outcome) {
  std::vector<std::string> parts{outcome.scenario.faults.empty() ? "any fault" : "other faults",
                                 "other seeds"};
  const auto has_effect = [&](const FaultSpan& one) { return has_had_effect(one, outcome.record); };
  if (!std::ranges::all_of(outcome.record.faults, has_effect))
    parts.insert(parts.begin(), "a disk-error that no call got");
  return parts;
}

}  // namespace lockstep
