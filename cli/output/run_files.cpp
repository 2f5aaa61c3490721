#include "cli/output/run_files.hpp"

#include <algorithm>

#include "checker/check_result.hpp"
#include "checker/damage.hpp"
#include "formats/history/jsonl.hpp"
#include "formats/history/proto.hpp"
#include "formats/scenario/lesson.hpp"
#include "formats/scenario/toml.hpp"
#include "reports/export/outcome_json.hpp"
#include "reports/report.hpp"

namespace lockstep {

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
  background.fixed_outcome = run_with_fix(outcome, saved);
  if (background.fixed_outcome &&
      background.fixed_outcome->scenario.resource == ResourcePolicy::fence_all &&
      outcome.scenario.resource == ResourcePolicy::none)
    background.remedy = "With a fencing token";
  return background;
}

}  // namespace lockstep
