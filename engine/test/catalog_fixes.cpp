#include "engine/test/catalog_fixes.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "backends/backend.hpp"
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
  Recommender(const TestJob& job, TestReport& report, WorkerPool& pool,
              const std::function<bool()>& should_stop)
      : job_(job), report_(report), pool_(pool), should_stop_(should_stop) {}

  void fix_bugs(const Defect& defect) {
    Fix fix{.text = defect.description + " " + defect.fix};
    if (const std::optional<Passed> passed = try_correction(defect, FindingKind::bug)) {
      fix = {fmt::format("{} With this fix, {} showed no bug in {} with the same faults.", fix.text,
                         defect.corrected, counted(passed->runs, "run")),
             true, passed->command};
    }
    for (Finding& finding : report_.findings) {
      // A built-in scenario has a fix of its own.
      if (job_.names_lock || !finding.diagnosis.fix.verified) finding.diagnosis.fix = fix;
    }
  }

  /// Independent servers cannot issue fencing tokens, and a single one would not survive a failure.
  void fence_quorum() {
    const Defect other{.corrected = "zk-seq", .resource = "fence-all"};
    const auto needs_tokens = [](const Finding& one) {
      return one.diagnosis.fix.is_fencing || one.diagnosis.fix.verified;
    };
    if (std::ranges::none_of(report_.findings, needs_tokens)) return;
    const std::optional<Passed> passed = try_correction(other, FindingKind::risk);
    for (Finding& finding : report_.findings) {
      if (!passed || !needs_tokens(finding)) continue;
      finding.diagnosis.fix = {
          fmt::format("Use a replicated lock with fencing tokens, and make the resource reject old "
                      "ones. {} then passed {} with the same faults.",
                      other.corrected, counted(passed->runs, "run")),
          true, passed->command};
    }
  }

 private:
  struct Passed {
    std::uint64_t runs = 0;
    std::string command;
  };

  /// Tries the corrected lock in the failing runs, and then under their faults, because different
  /// timing alone may save one run. Returns nothing if it has a finding of this kind or a worse
  /// one.
  std::optional<Passed> try_correction(const Defect& defect, FindingKind kind) {
    if (defect.corrected.empty() || !job_.test_of_correction) return std::nullopt;
    const std::optional<OtherTest> test = job_.test_of_correction(defect);
    if (!test) return std::nullopt;
    assess::FaultSelection selection{.is_all = false};
    std::vector<assess::SavedTrial> failing;
    for (const Finding& finding : report_.findings) {
      if (finding.kind != kind) continue;
      for (const assess::Condition& one : finding.conditions) selection.risks.insert(one.id);
      Scenario run = with_lock_of(finding.run.scenario, test->options);
      if (kind == FindingKind::bug && problems_of(run).empty())
        failing.push_back({std::move(run), finding.conditions});
    }
    assess::NarrowedPlan plan(assess::plan_for_model(test->options, selection), selection,
                              std::move(failing));
    constexpr std::uint64_t least_runs = 50;
    const assess::Findings findings = assess::search(
        plan, {.runs = least_runs, .bounds = job_.bounds, .should_stop = should_stop_}, pool_);
    const bool fails = std::ranges::any_of(
        findings.list, [kind](const assess::FailedTrial& one) { return one.symptom.kind <= kind; });
    if (fails || findings.was_stopped || findings.tested.empty()) return std::nullopt;
    return Passed{findings.runs, test->command};
  }

  const TestJob& job_;
  TestReport& report_;
  WorkerPool& pool_;
  const std::function<bool()>& should_stop_;
};

}  // namespace

void recommend_locks(const TestJob& job, TestReport& report, WorkerPool& pool,
                     const std::function<bool()>& should_stop) {
  Recommender recommender(job, report, pool, should_stop);
  const Backend& lock = *find_backend(job.options.base.lock);
  const Defect* const defect = defect_of(lock.name);
  if (status_of(report) != TestStatus::bug) {
    if (lock.quorum > 1 && job.names_lock) recommender.fence_quorum();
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
