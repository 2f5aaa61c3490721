// lockstep campaign and lockstep merge: what the files of campaigns hold, and joining them.
#include <fmt/core.h>

#include "cli/assess/merge_tests.hpp"
#include "cli/output/result.hpp"
#include "cli/output/terminal_observer.hpp"
#include "cli/sweep/files.hpp"
#include "cli/sweep/sweep_request.hpp"
#include "engine/sweep/campaign.hpp"
#include "formats/wording/plain.hpp"
#include "harness/campaign/merge.hpp"
#include "reports/assess/test_renderers.hpp"

namespace lockstep {
namespace {

std::vector<Fact> campaign_facts(const Campaign& campaign, const std::string& path,
                                 const VerbContext& context) {
  const std::string planned =
      campaign.head.planned >= without_end ? "" : " of " + grouped(campaign.head.planned);
  std::vector<Fact> facts{
      {"Campaign", fmt::format("{} contains {}{} runs and {}", path, grouped(campaign.result.runs),
                               planned, counted(campaign.failures.size(), "distinct failure"))},
      {"Build", campaign.head.build, Fact::Kind::detail}};
  bool can_shrink = false;
  for (const FailureRow& failure : campaign.failures) {
    can_shrink |= !failure.property.empty() && campaign.shrunk_of(failure) == nullptr;
    facts.push_back({"Failure",
                     fmt::format("{} in {}; the smallest has seed {}", failure.pattern,
                                 counted(failure.runs, "run"), failure.seed),
                     Fact::Kind::detail});
  }
  if (can_shrink)
    facts.push_back(
        {"Shrink", context.command("campaign", path) + " --shrink", Fact::Kind::command});
  return facts;
}

/// `directory` is that of -o, or empty.
TestReport report_of_campaign(const Campaign& campaign, const std::string& path,
                              const std::string& directory, const VerbContext& context,
                              JobObserver& observer) {
  const SweepInvestigation how{.explains_all = !directory.empty() || context.verbose};
  TestReport report = investigate(sweep_of(campaign), how, observer).report;
  std::ranges::move(campaign_facts(campaign, path, context), std::back_inserter(report.facts));
  for (Finding& finding : report.findings) {
    if (!has_run(finding)) continue;
    finding.reproduce =
        directory.empty()
            ? context.command("campaign", path) + " -o out/failures"
            : context.command("replay", path_in(directory, reports::scenario_file_of(finding)));
  }
  return report;
}

std::string campaign_json(const Campaign& campaign, const TestReport& report) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "campaign");
  reports::write_result(json, report);
  json.field("build", campaign.head.build).field("settings", campaign.head.settings);
  json.field("first_seed", campaign.head.first_seed).field("planned", campaign.head.planned);
  json.field("runs", campaign.result.runs).field("violations", campaign.result.violations);
  json.field("ended_by_a_bug", campaign.result.failures);
  json.field("given_up", campaign.result.given_up).field("diverged", campaign.result.diverged);
  if (campaign.result.given_up > 0) json.field("first_given_up", campaign.result.first_given_up);
  add_program_errors(json, campaign.result);
  json.field("digest", fmt::format("{:016x}", campaign.result.digest));
  json.key("properties").array();
  for (auto row = report.checks.begin(); const auto& [name, count] : campaign.result.properties) {
    json.object().field("property", name).field("holds", count.holds);
    json.field("unknown", count.unknown).field("violated", count.violated);
    json.field("not_tested", count.not_tested).field("result", name_of(row++->result)).end();
  }
  json.end().key("failures").array();
  for (const FailureRow& failure : campaign.failures) {
    json.object().field("pattern", failure.pattern).field("property", failure.property);
    json.field("promised", failure.promised).field("runs", failure.runs);
    json.field("seed", failure.seed).field("clients", failure.clients);
    json.field("faults", failure.faults);
    json.field("scenario", failure.scenario);
    if (const ShrunkRow* shrunk = campaign.shrunk_of(failure)) {
      json.key("shrunk").object().field("clients", shrunk->clients);
      json.field("faults", shrunk->faults).field("minimal", shrunk->minimal);
      json.field("scenario", shrunk->scenario).end();
    }
    json.end();
  }
  json.end().end();
  return json.text() + "\n";
}

}  // namespace

Checked<ExitCode> show_campaign(const CampaignRequest& request, VerbContext context) {
  const std::string& output = request.output;
  if (!output.empty()) {
    if (const Checked<void> ok = check_output(output); !ok) return complain(ok.error());
  }
  TerminalObserver observer(context.terminal);
  CampaignResult<Campaign> campaign = read_campaign(request.file);
  if (campaign && request.shrink) {
    const CampaignResult<void> shrunk = shrink_failures(request.file, *campaign, observer);
    if (!shrunk) return complain(complaint_of(shrunk.error(), request.file));
    if (observer.interrupted()) return ExitCode::interrupted;
    campaign = read_campaign(request.file);
  }
  if (!campaign) return complain(complaint_of(campaign.error(), request.file));
  const TestReport report = report_of_campaign(*campaign, request.file, output, context, observer);
  if (!output.empty()) {
    const Checked<void> saved =
        save_output(output, sweep_files(sweep_of(*campaign), report, output), context);
    if (!saved) return complain(saved.error());
  }
  const ExitCode code = exit_code_of(report);
  context.terminal.out << (context.json
                               ? campaign_json(*campaign, report)
                               : result_text(report, code, context, page_in(output, "index.html")));
  return code;
}

Checked<ExitCode> merge_files(const MergeRequest& request, VerbContext context) {
  if (names_test_results(request)) return merge_test_results(request, context);
  // It also makes a file that may not grow an error, and not the end of the program.
  TerminalObserver observer(context.terminal);
  const auto merged = merge_campaigns(request.out, request.files);
  if (!merged) return complain(complaint_of(merged.error(), merged.error().where));
  const CampaignResult<Campaign> campaign = read_campaign(request.out);
  if (!campaign) return complain(complaint_of(campaign.error(), request.out));
  const TestReport report = report_of_campaign(*campaign, request.out, "", context, observer);
  const ExitCode code = exit_code_of(report);
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "merge").field("out", request.out);
  reports::write_result(json, report);
  json.field("runs", merged->runs).field("planned", merged->planned);
  json.field("failures", merged->failures).end();
  context.terminal.out << (context.json ? json.text() + "\n" : result_text(report, code, context));
  return code;
}

}  // namespace lockstep
