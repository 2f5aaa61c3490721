#include "cli/output/run_files.hpp"

#include <algorithm>
#include <chrono>

#include "checker/check_result.hpp"
#include "checker/damage.hpp"
#include "cli/input/plug_in.hpp"
#include "formats/history/jsonl.hpp"
#include "formats/history/proto.hpp"
#include "formats/scenario/lesson.hpp"
#include "formats/scenario/toml.hpp"
#include "harness/analysis/counterfactual.hpp"
#include "harness/analysis/source_lines.hpp"
#include "harness/plug_in.hpp"
#include "harness/run.hpp"
#include "reports/export/outcome_json.hpp"
#include "reports/report.hpp"

namespace lockstep {
namespace {

constexpr std::uint64_t most_events_again = 300'000;  // of a run that is repeated with a change
/// Even a short run of a real cluster has many events.
constexpr std::uint64_t most_cluster_events_again = 5'000'000;

}  // namespace

std::string written(const Report& report, const Outcome& outcome,
                    const reports::Background& background) {
  const bool page = report.name == "timeline";
  return page ? reports::timeline_page(outcome, background) : report.write(outcome);
}

std::vector<OutputFile> files_of(const Outcome& outcome, std::optional<Duration> wall,
                                 const reports::Background& background) {
  std::vector<OutputFile> files;
  files.push_back({"scenario.toml", write_scenario(outcome.scenario)});
  files.push_back({"history.jsonl", write_history_jsonl(outcome.record.history)});
  files.push_back({"history.pb", write_history_proto(outcome.record.history)});
  files.push_back({"outcome.json", reports::outcome_json(outcome, wall)});
  for (const Report& report : all_reports()) {
    const std::string name(report.file_name);
    const auto same = [&](const OutputFile& file) { return file.name == name; };
    if (!report.on_request && std::none_of(files.begin(), files.end(), same)) {
      files.push_back({name, written(report, outcome, background)});
    }
  }
  std::ranges::move(log_files(outcome.logs), std::back_inserter(files));
  return files;
}

std::vector<OutputFile> log_files(const std::vector<NodeLog>& logs, const std::string& prefix) {
  std::vector<OutputFile> files;
  files.reserve(logs.size());
  for (const NodeLog& log : logs) files.push_back({prefix + log.node + ".log", log.text});
  return files;
}

ExitCode code_of(const Outcome& outcome, bool violation_expected) {
  if (!outcome.failure.empty()) return ExitCode::internal;
  if (!outcome.diverged.empty()) return ExitCode::diverged;
  Status claimed = Status::holds;
  bool violated = false;
  for (const Verdict& verdict : outcome.verdicts) {
    violated = violated || verdict.status == Status::violated;
    if (verdict.tested && must_pass(verdict, outcome.scenario.resource))
      claimed = worse(claimed, verdict.status);
  }
  if (violation_expected && violated) return ExitCode::met;
  const bool cut_short = !outcome.gave_up.empty() && claimed != Status::violated;
  if (claimed == Status::unknown || cut_short) return ExitCode::undecided;
  if (claimed != Status::violated && !tested_safety(outcome.verdicts)) return ExitCode::undecided;
  if (violation_expected) return ExitCode::violation;
  return claimed == Status::violated ? ExitCode::violation : ExitCode::met;
}

void add_counterfactuals(Outcome& outcome, const NamedScenario* fixed,
                         const CommandWithLock& again) {
  const bool is_repeatable = outcome.failure.empty() && outcome.diverged.empty();
  const bool is_cluster = !outcome.record.cluster.groups.empty();
  const std::uint64_t most_events = is_cluster ? most_cluster_events_again : most_events_again;
  if (!is_repeatable || outcome.stats.events > most_events) return;
  std::optional<KnownFix> known;
  if (fixed != nullptr) {
    if (outcome.kept_for.empty()) outcome.kept_for = fixed->about.violates;
    known = {fixed->scenario, fixed->about.fix, "lockstep test " + fixed->name + " --faults saved"};
    std::ranges::replace(known->text, '\n', ' ');
    known->text.erase(known->text.find_last_not_of(' ') + 1);  // house: trims trailing blanks
    if (known->scenario.seed != outcome.scenario.seed) {
      known->command += " --seed " + std::to_string(outcome.scenario.seed);
    }
    known->scenario.seed = outcome.scenario.seed;
  }
  find_needed_faults(outcome);
  try_fixes(outcome, known, again);
  for (Counterfactual& tried : outcome.counterfactuals) {
    if (!tried.fix.empty()) tried.change = with_plug_ins(tried.change);
  }
  find_source_lines(outcome);
}

reports::Background background_of(const Outcome& outcome, const NamedScenario& saved) {
  const ScenarioAbout& about = saved.about;
  reports::Background background{
      .title = about.title, .source = about.source, .fixed = saved.fixed};
  background.cause = about.cause;
  background.fix = about.fix;
  if (saved.fixed) return background;
  background.story = about.story;
  for (const Lesson& lesson : all_lessons()) {
    if (lesson.scenario == saved.name) background.question = lesson.question;
  }
  const NamedScenario* fixed = find_named_scenario(saved.name + "-fixed");
  if (fixed == nullptr || outcome.stats.events > most_events_again) return background;
  Scenario scenario = fixed->scenario;
  scenario.seed = outcome.scenario.seed;
  const bool token = scenario.resource == ResourcePolicy::fence_all &&
                     outcome.scenario.resource == ResourcePolicy::none;
  if (token) background.remedy = "With a fencing token";
  const RunOptions options{.trace = outcome.record.quorum > 1};  // for the servers' lanes
  background.fixed_outcome = std::make_shared<const Outcome>(watched_run(scenario, options));
  return background;
}

TimedOutcome timed_run(const Scenario& scenario, bool trace, const Bounds& bounds) {
  const auto begin = std::chrono::steady_clock::now();
  TimedOutcome timed{watched_run(scenario, RunOptions{.trace = trace}, bounds), {}};
  timed.wall = std::chrono::steady_clock::now() - begin;
  return timed;
}

}  // namespace lockstep
