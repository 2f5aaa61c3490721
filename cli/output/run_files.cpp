#include "cli/output/run_files.hpp"

#include <algorithm>

#include "formats/history/jsonl.hpp"
#include "formats/history/proto.hpp"
#include "formats/scenario/lesson.hpp"
#include "formats/scenario/toml.hpp"
#include "reports/export/outcome_json.hpp"
#include "reports/report.hpp"

namespace lockstep {

std::string written(const Report& report, const ExplainedRun& run, reports::Background background) {
  if (report.name != "timeline") return written(report, run.outcome, run.report);
  const std::vector<Finding>& findings = run.report.findings;
  // The page of a built-in scenario compares it with its fix, so it names the damage instead.
  const bool is_story = !background.title.empty() || background.fixed_outcome;
  if (!is_story && !findings.empty() && is_open(findings.front()))
    background.finding = findings.front().kind;
  return reports::timeline_page(run.outcome, background);
}

std::vector<OutputFile> files_of(const ExplainedRun& run, const reports::Background& background) {
  const Outcome& outcome = run.outcome;
  std::vector<OutputFile> files;
  files.push_back({"scenario.toml", write_scenario(outcome.scenario)});
  files.push_back({"history.jsonl", write_history_jsonl(outcome.record.history)});
  files.push_back({"history.pb", write_history_proto(outcome.record.history)});
  files.push_back({"outcome.json", reports::outcome_json(outcome, run.report, run.wall)});
  for (const Report& report : all_reports()) {
    const std::string name(report.file_name);
    const auto same = [&](const OutputFile& file) { return file.name == name; };
    if (!report.on_request && std::none_of(files.begin(), files.end(), same)) {
      files.push_back({name, written(report, run, background)});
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

Fact story_fact(std::string label, std::string paragraph, Fact::Kind kind) {
  std::ranges::replace(paragraph, '\n', ' ');
  while (paragraph.ends_with(' ')) paragraph.pop_back();
  return {std::move(label), std::move(paragraph), kind};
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
