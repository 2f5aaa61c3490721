#include "engine/test/same_work.hpp"

#include <algorithm>
#include <map>

#include "core/cancellation.hpp"
#include "harness/assess/experiments/margins.hpp"
#include "harness/search/default_faults.hpp"

namespace lockstep {
namespace {

bool has_chosen_work(const TestJob& job) {
  return supports_default_faults(job.options.base) && !job.has_only_saved_runs &&
         std::ranges::count(job.options.given, "work_max") == 0;
}

/// Returns nothing if no run fails with this work.
std::optional<Margin> margin_with_work(const TestJob& job, const FaultScale& scale,
                                       Scenario failing, Duration work) {
  DrawOptions options = job.options;
  options.given.emplace_back("work_max");
  for (Settings* settings : {&options.base.workload_settings, &failing.workload_settings})
    settings->put("work_max", work);
  failing.workload_settings.put("work_min", work);
  std::optional<Margin> margin = assess::measure_margin(
      scale, failing, *assess::plan_for_model(options, job.selection), 0,
      [&](const Scenario& scenario) { return watched_run(scenario, {}, job.bounds); });
  if (!margin || margin->lease > 0s) return std::nullopt;
  margin->work = work;
  return margin;
}

}  // namespace

bool compares_models(const std::vector<TestJob>& jobs) {
  return std::ranges::count_if(jobs, has_chosen_work) > 1;
}

void measure_with_same_work(const std::vector<TestJob>& jobs, std::vector<FinishedTest>& tests,
                            const JobObserver& observer) {
  std::map<std::string, Duration> longest;  // by risk
  for (const FinishedTest& test : tests) {
    if (test.was_interrupted) return;
    for (const Finding& one : test.report.findings) {
      if (one.margin) longest[one.id] = std::max(longest[one.id], one.margin->work);
    }
  }
  for (std::size_t i = 0; i < tests.size(); ++i) {
    const TestJob& job = jobs[i];
    if (!has_chosen_work(job)) continue;
    const auto begin = std::chrono::steady_clock::now() - tests[i].report.wall;
    const CancellationScope scope([&] {
      return observer.interrupted() ||
             (job.budget && std::chrono::steady_clock::now() - begin >= *job.budget);
    });
    for (Finding& one : tests[i].report.findings) {
      if (!one.margin || one.relied_on > 0 || one.margin->work == longest[one.id]) continue;
      const Scenario& failing = one.run.scenario;
      if (const auto margin = margin_with_work(job, *scale_of(one.id), failing, longest[one.id]))
        one.margin = margin;
    }
    tests[i].was_interrupted = observer.interrupted();
  }
}

}  // namespace lockstep
