#include "engine/test/catalog_fixes.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "cli/assess/other_lock.hpp"
#include "cli/input/scenario_source.hpp"
#include "formats/wording/plain.hpp"
#include "harness/assess/search.hpp"
#include "harness/catalog/defects.hpp"
#include "harness/run.hpp"

namespace lockstep {
namespace {

/// The run with another lock, which gets the settings that the run had changed.
Scenario with_lock_of(Scenario run, const DrawOptions& other) {
  const Backend& old = *find_backend(run.lock);
  const Settings defaults(old.parameters);
  const Settings used = std::exchange(run.lock_settings, other.base.lock_settings);
  run.lock = other.base.lock;
  for (const Settings::Entry& entry : used.entries()) {
    const bool is_lease = entry.name == old.lease;
    const std::string name = is_lease ? std::string(find_backend(run.lock)->lease) : entry.name;
    const bool is_default =
        std::ranges::any_of(defaults.entries(), [&](const Settings::Entry& one) {
          return one.name == entry.name && one.value == entry.value;
        });
    if ((is_lease || !is_default) && run.lock_settings.contains(name) &&
        std::ranges::count(other.given, name) == 0)
      run.lock_settings.put(name, entry.value);
  }
  if (std::ranges::count(other.given, "resource") > 0) run.resource = other.base.resource;
  return run;
}

class Recommender {
 public:
  Recommender(const TestJob& job, FinishedTest& finished, WorkerPool& pool,
              const std::function<bool()>& should_stop)
      : job_(job), finished_(finished), pool_(pool), should_stop_(should_stop) {}

  void fix_bugs(const Defect& defect) {
    Fix fix{.text = defect.description + " " + defect.fix};
    if (const std::uint64_t runs = passing_runs(defect, FindingKind::bug); runs > 0) {
      fix = {fmt::format("{} With this fix, {} showed no bug in {} with the same faults.", fix.text,
                         defect.corrected, counted(runs, "run")),
             true, "lockstep test" + words_of(request_for(defect), true)};
    }
    for (Finding& finding : finished_.report.findings) {
      // A built-in scenario has a fix of its own.
      const bool is_target = job_.request.scenario.lock == job_.options.base.lock;
      if (is_target || !finding.diagnosis.fix.verified) finding.diagnosis.fix = fix;
    }
  }

  /// Independent servers cannot issue fencing tokens, and a single one would not survive a failure.
  void fence_quorum() {
    const Defect other{.corrected = "zk-seq", .resource = "fence-all"};
    const auto needs_tokens = [](const Finding& one) {
      return one.diagnosis.fix.is_fencing || one.diagnosis.fix.verified;
    };
    if (std::ranges::none_of(finished_.report.findings, needs_tokens)) return;
    const std::uint64_t runs = passing_runs(other, FindingKind::risk);
    for (Finding& finding : finished_.report.findings) {
      if (runs == 0 || !needs_tokens(finding)) continue;
      finding.diagnosis.fix = {
          fmt::format("Use a replicated lock with fencing tokens, and make the resource reject old "
                      "ones. {} then passed {} with the same faults.",
                      other.corrected, counted(runs, "run")),
          true, "lockstep test" + words_of(request_for(other), true)};
    }
  }

 private:
  ScenarioRequest request_for(const Defect& defect) const {
    ScenarioRequest request;
    request.lock = defect.corrected;
    for (const auto& [name, value] : defect.settings)
      request.settings.push_back(fmt::format("{}={}", name, value));
    if (!defect.resource.empty()) request.resource = defect.resource;
    return with_setup_of(job_.request.scenario, request);
  }

  /// Tries the corrected lock in the failing runs, and then under their faults, because different
  /// timing alone may save one run. Returns zero if it has a finding of this kind or a worse one.
  std::uint64_t passing_runs(const Defect& defect, FindingKind kind) {
    if (defect.corrected.empty()) return 0;
    const Checked<DrawOptions> options = drawing(request_for(defect));
    if (!options) return 0;
    assess::FaultSelection selection{.is_all = false};
    std::vector<assess::SavedTrial> failing;
    for (const Finding& finding : finished_.report.findings) {
      if (finding.kind != kind) continue;
      for (const assess::Condition& one : finding.conditions) selection.risks.insert(one.id);
      Scenario run = with_lock_of(finding.run.scenario, *options);
      if (kind == FindingKind::bug && problems_of(run).empty())
        failing.push_back({std::move(run), finding.conditions});
    }
    assess::NarrowedPlan plan(assess::plan_for_model(*options, selection), selection,
                              std::move(failing));
    constexpr std::uint64_t least_runs = 50;
    const assess::Findings findings = assess::search(
        plan, {.runs = least_runs, .bounds = job_.bounds, .should_stop = should_stop_}, pool_);
    const bool fails = std::ranges::any_of(
        findings.list, [kind](const assess::FailedTrial& one) { return one.symptom.kind <= kind; });
    return fails || findings.was_stopped || findings.tested.empty() ? 0 : findings.runs;
  }

  const TestJob& job_;
  FinishedTest& finished_;
  WorkerPool& pool_;
  const std::function<bool()>& should_stop_;
};

}  // namespace

void recommend_locks(const TestJob& job, FinishedTest& finished, WorkerPool& pool,
                     const std::function<bool()>& should_stop) {
  Recommender recommender(job, finished, pool, should_stop);
  TestReport& report = finished.report;
  const Backend& lock = *find_backend(job.options.base.lock);
  const Defect* const defect = defect_of(lock.name);
  if (status_of(report) != TestStatus::bug) {
    if (lock.quorum > 1 && job.request.scenario.lock == lock.name) recommender.fence_quorum();
    if (defect != nullptr && job.options.given.empty() && job.selection.is_all)
      report.warnings.push_back("this lock has a known defect, which no run showed as a bug. " +
                                defect->description);
    return;
  }
  if (defect != nullptr) recommender.fix_bugs(*defect);
  for (Finding& finding : report.findings) {
    Fix& fix = finding.diagnosis.fix;
    if (!fix.verified)
      fix.text += fix.text.empty() ? "Lockstep has no verified fix."
                                   : " Lockstep has not verified this fix.";
  }
}

}  // namespace lockstep
