// lockstep odds: when a violation became inevitable.
#include <fmt/core.h>

#include "cli/output/folder.hpp"
#include "cli/output/run_files.hpp"
#include "cli/output/shrink_files.hpp"
#include "cli/support/interrupt.hpp"
#include "cli/verbs.hpp"
#include "findings/run_facts.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"
#include "harness/analysis/no_return.hpp"
#include "harness/plug_in.hpp"
#include "reports/html/odds_page.hpp"
#include "reports/report.hpp"

namespace lockstep {
namespace {

std::string told(const NoReturn& result, std::uint64_t futures) {
  std::string text = fmt::format(
      "The chance that {} is violated, just after each event\n(measured with {} per event)\n\n",
      result.property, counted(futures, "alternative continuation"));
  for (std::size_t i = 0; i < result.chances.size(); ++i) {
    const Chance& chance = result.chances[i];
    constexpr std::size_t width = 10;
    const auto filled = static_cast<std::size_t>(chance.odds.share() * width + 0.5);
    text += fmt::format("{} {:>10}  {:>4.0f}%  {:<10}  {}\n", i > 0 && i == result.jump ? '>' : ' ',
                        to_text(chance.at), chance.odds.share() * 100, std::string(filled, '#'),
                        printable(chance.event));
  }
  if (result.interrupted) {
    text += "\ninterrupted: events that were not measured are missing from this list\n";
  }
  if (result.jump == 0) {
    if (result.interrupted) return text;
    return text +
           "\nNo event made the violation more likely than it was at the start of the run.\n";
  }
  const Chance& before = result.chances[result.jump - 1];
  const Chance& after = result.chances[result.jump];
  const bool sure = before.odds.high < after.odds.low;
  text += fmt::format("\n{} at {} s: {}\n  before {}\n  after  {}\n",
                      result.interrupted ? "So far, the chance rose most"
                      : sure             ? "The violation became likely"
                                         : "The chance rose most",
                      to_text(after.at), printable(after.event), percent(before.odds),
                      percent(after.odds));
  if (!sure)
    text += "note: the confidence intervals overlap; increase --futures to confirm the rise\n";
  return text;
}

std::string json_of(const NoReturn& result) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "odds");
  json.field("property", result.property).field("violated_at_ns", nanos(result.violated_at));
  json.field("interrupted", result.interrupted).field("jump", result.jump);
  json.key("chances").array();
  for (const Chance& chance : result.chances) {
    json.object().field("at_ns", nanos(chance.at)).field("event", chance.event);
    json.field("violated", chance.odds.hits).field("futures", chance.odds.trials);
    json.key("low").raw(fmt::format("{:.6f}", chance.odds.low));
    json.key("high").raw(fmt::format("{:.6f}", chance.odds.high)).end();
  }
  json.end().end();
  return json.text() + "\n";
}

std::vector<OutputFile> files_of(const Scenario& scenario, const NoReturn& result,
                                 std::uint64_t futures) {
  reports::OddsPage page;
  page.lock = subject_of(scenario);
  page.seed = scenario.seed;
  page.property = result.property;
  page.futures = futures;
  page.jump = result.jump;
  page.interrupted = result.interrupted;
  for (const Chance& chance : result.chances) {
    const Odds& odds = chance.odds;
    page.points.push_back(
        {chance.at, chance.event, odds.hits, odds.trials, odds.low, odds.high, percent(odds)});
  }
  std::vector<OutputFile> files = {{"odds.json", json_of(result)}};
  page.scenario = "scenario.toml";
  files.push_back({page.scenario, write_scenario(scenario)});
  if (!needs_plug_in(scenario)) {
    page.timeline = "timeline.html";
    const Outcome outcome = explained_run(scenario).outcome;
    files.push_back({page.timeline, find_report("timeline")->write(outcome)});
  }
  files.push_back({"odds.html", reports::odds_page(page)});
  return files;
}

}  // namespace

Checked<ExitCode> tell_odds(const OddsRequest& request, VerbContext context) {
  const bool keep = !request.output.empty();
  if (keep) {
    if (const Checked<void> ok = check_output(request.output); !ok) return complain(ok.error());
  }
  if (const Checked<void> ok = check_property(request.property); !ok) return complain(ok.error());
  const Checked<Scenario> scenario = violating_scenario(request.run);
  if (!scenario) return complain(scenario.error());
  InterruptScope interrupt;
  NoReturnOptions options;
  options.futures = request.futures;
  options.workers = static_cast<unsigned>(request.workers);
  options.interrupted = &interrupt.flag();
  const auto result =
      point_of_no_return(*scenario, property_meant(request.run, request.property), options);
  if (!result) {
    return complain({ExitCode::bad_file,
                     request.property.empty() ? "this run has no violation to analyze"
                                              : "this run does not violate " + request.property,
                     request.run,
                     {},
                     how_to_find_one(*scenario, request.run, context)});
  }
  if (keep) {
    const auto kept = write_output(request.output, files_of(*scenario, *result, options.futures),
                                   context.terminal);
    if (!kept) return complain(kept.error());
    if (!context.terminal.quiet)
      context.terminal.err << "saved to " << printable(request.output) << "\n";
  }
  context.terminal.out << (context.json ? json_of(*result) : told(*result, options.futures));
  return result->interrupted ? ExitCode::interrupted : ExitCode::met;
}

}  // namespace lockstep
