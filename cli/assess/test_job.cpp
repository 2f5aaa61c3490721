#include "cli/assess/test_job.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "cli/input/aliases.hpp"
#include "cli/input/scenario_source.hpp"
#include "core/finding.hpp"
#include "harness/run.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/worker_lock.hpp"

namespace lockstep {
namespace {

constexpr std::string_view all_risks = "risks";
/// A program that spins must not take much of the time.
constexpr std::uint64_t max_program_events = 5'000'000;
constexpr std::uint64_t max_deployment_events = 25'000'000;

/// The aliases of --faults also work in --accept.
bool names_risk(const std::string& word, const std::string& risk) {
  return word == risk || word == resolve_fault_alias(risk);
}

Checked<void> check_accepted(const std::vector<std::string>& accepted) {
  std::vector<std::string> known{std::string(all_risks)};
  for (const RiskType& type : risk_types) known.emplace_back(type.id);
  for (const std::string& id : accepted) {
    const auto matches = [&](const std::string& risk) { return names_risk(id, risk); };
    if (std::ranges::any_of(known, matches)) continue;
    const std::string near = did_you_mean(id, known);
    return wrong_usage(
        fmt::format("\"{}\" is not the identifier of a risk; bugs cannot be accepted", id),
        "--accept " + id,
        near.empty() ? fmt::format("use one of: {}", fmt::join(known, ", ")) : near);
  }
  return {};
}

/// The test keeps a scenario's lock and data, and replaces its faults and its timing.
void keep_setup_of_scenario(DrawOptions& options) {
  options.given.insert(options.given.end(), {"workload", "resource"});
  for (const Settings::Entry& entry : options.base.lock_settings.entries()) {
    options.given.push_back(entry.name);
  }
}

/// A file's invariants may count on its duration and its replicas. The servers of a cluster use CPU
/// time even while they are idle, so its runs are only as long as they need to be.
void keep_setup_of_application(DrawOptions& options) {
  if (deployment::source_of(options.base.lock_settings).text.empty()) return;
  options.given.emplace_back("clients");
  if (server_groups_of(options.base).empty()) options.given.emplace_back("duration");
}

}  // namespace

Checked<TestJob> test_job_of(const TestRequest& request) {
  if (const Checked<void> ok = check_accepted(request.accepted); !ok) return complain(ok.error());
  Checked<Duration> budget = usual_model_budget;
  if (request.budget) budget = length_of_time("--budget", *request.budget);
  if (!budget) return complain(budget.error());
  Checked<DrawOptions> options = drawing(request.scenario);
  if (!options) return complain(options.error());
  Bounds bounds = bounds_of(request.scenario);
  if (options->base.lock == worker_lock) {
    if (bounds.events == 0) bounds.events = max_program_events;
  } else if (options->base.lock == deployment::deployment_lock) {
    if (bounds.events == 0) bounds.events = max_deployment_events;
    keep_setup_of_application(*options);
  } else if (find_backend(request.scenario.lock) == nullptr) {
    keep_setup_of_scenario(*options);
  }
  return TestJob{request, std::move(*options), bounds,
                 request.budget ? std::optional(*budget) : std::nullopt,
                 test_command(request, *budget)};
}

std::string test_command(const TestRequest& request, Duration budget) {
  std::string command = "lockstep test" + words_of(request.scenario, true);
  // A longer budget makes the same runs first, so the default covers every shorter one.
  if (budget > usual_model_budget) {
    command +=
        fmt::format(" --budget {}s", std::chrono::ceil<std::chrono::seconds>(budget).count());
  }
  if (request.runs) command += fmt::format(" --runs {}", *request.runs);
  return command;
}

bool accepts(const TestRequest& request, const std::string& risk) {
  return std::ranges::any_of(request.accepted, [&](const std::string& id) {
    return names_risk(id, risk) || id == all_risks;
  });
}

}  // namespace lockstep
