// lockstep demo: the same pause with and without fencing, told side by side.
#include <fmt/core.h>

#include <algorithm>

#include "cli/output/result.hpp"
#include "cli/verbs.hpp"
#include "engine/named_scenarios.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"
#include "harness/run.hpp"
#include "reports/assess/test_renderers.hpp"
#include "reports/text/diagnosis_text.hpp"

namespace lockstep {
namespace {

/// The run of the first lesson, which the README shows too.
constexpr std::string_view demo_scenario = "write-after-pause";

struct Act {
  std::string name;
  ExplainedRun run;
  std::string folder;
};

/// Did the resource take a write that it should not have?
bool harmed(const Outcome& outcome) {
  return std::any_of(outcome.verdicts.begin(), outcome.verdicts.end(), [](const Verdict& v) {
    const bool effect = v.property == "effect-exclusion" || v.property == "no-lost-update";
    return effect && v.status == Status::violated;
  });
}

Act act(const std::string& name, const Scenario& scenario, const std::string& output) {
  return Act{name, explained_run(scenario), path_in(output, name)};
}

/// The first run in brief, and what the fix changes in the second.
std::string brief_demo(const Act& unfenced, const Act& fenced, const reports::TextOptions& text) {
  const Outcome& before = unfenced.run.outcome;
  const Outcome& after = fenced.run.outcome;
  reports::TextOptions one_line = text;
  one_line.detail = reports::Detail::headline;
  std::string first_line = reports::test_text(unfenced.run.report, one_line);
  std::optional<Diagnosis> diagnosis = diagnose(before);
  if (!diagnosis) return first_line;
  diagnosis->fix.command.clear();  // the second run shows the fix
  const std::string second_run = reports::labelled(
      reports::answer_label(status_of(fenced.run.report), text.colour),
      fmt::format("{} with --resource {} {}.", after.scenario.lock,
                  name_of(after.scenario.resource),
                  harmed(after) ? "also loses updates" : "rejects the stale write"),
      reports::diagnosis_indent);
  constexpr std::size_t evidence_lines = 8;
  return reports::paragraphs(
      {first_line, reports::cause_text(*diagnosis, text.colour),
       reports::evidence_text(diagnosis->evidence, text.colour, evidence_lines),
       reports::fix_text(diagnosis->fix, text.colour), second_run});
}

void print_demo(const Act& unfenced, const Act& fenced, ExitCode code,
                const reports::TextOptions& text, Terminal& terminal) {
  const auto whole = [&](const Act& one) { return reports::test_text(one.run.report, text); };
  if (text.detail == reports::Detail::headline) {
    terminal.out << whole(unfenced);
    return;
  }
  if (text.detail == reports::Detail::brief) {
    terminal.out << brief_demo(unfenced, fenced, text);
  } else {
    terminal.out << whole(unfenced) << "\nThe same seed and pause, with fencing tokens:\n\n"
                 << whole(fenced);
  }
  const auto result = [&](const Act& one) {
    return reports::answer_label(status_of(one.run.report), text.colour);
  };
  terminal.out << fmt::format(
      "\nReports  {}/timeline.html\n         {}/timeline.html\n\n"
      "{} without fencing, {} with it (exit {}): the demo {} as expected\n",
      printable(unfenced.folder), printable(fenced.folder), result(unfenced), result(fenced),
      static_cast<int>(code), code == ExitCode::met ? "ran" : "did not run");
}

void tell_json(const std::vector<Act>& acts, Terminal& terminal) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "demo").key("runs").array();
  for (const Act& one : acts) {
    std::vector<std::string> violated;
    for (const Verdict& verdict : one.run.outcome.verdicts) {
      if (verdict.status == Status::violated) violated.push_back(verdict.property);
    }
    json.object().field("name", one.name);
    json.field("resource", name_of(one.run.outcome.scenario.resource));
    json.field("digest", fmt::format("{:016x}", one.run.outcome.digest));
    json.field("violated", violated).field("harmed", harmed(one.run.outcome));
    json.field("timeline", one.folder + "/timeline.html").end();
  }
  json.end().end();
  terminal.out << json.text() << "\n";
}

}  // namespace

Checked<ExitCode> demo(const DemoRequest& request, VerbContext context) {
  const std::vector<Act> acts = {
      act("unfenced", find_named_scenario(std::string(demo_scenario))->scenario, request.output),
      act("fenced", find_named_scenario(fmt::format("{}-fixed", demo_scenario))->scenario,
          request.output)};
  const reports::Background beside{
      .fixed_outcome = std::make_shared<const Outcome>(acts[1].run.outcome),
      .remedy = "With a fencing token"};
  for (const Act& one : acts) {
    const bool first = &one == acts.data();
    const auto kept =
        write_output(one.folder, files_of(one.run, first ? beside : reports::Background()));
    if (!kept) return complain(kept.error());
  }
  const bool as_told = harmed(acts[0].run.outcome) && !harmed(acts[1].run.outcome);
  const bool bug = !acts[0].run.outcome.failure.empty() || !acts[1].run.outcome.failure.empty();
  ExitCode code = as_told ? ExitCode::met : ExitCode::violation;
  if (bug) code = ExitCode::internal;
  if (context.json) {
    tell_json(acts, context.terminal);
  } else {
    print_demo(acts[0], acts[1], code, text_options(context, request.verbose), context.terminal);
  }
  return code;
}

}  // namespace lockstep
