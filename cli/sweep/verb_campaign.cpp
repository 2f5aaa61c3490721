// lockstep campaign and lockstep merge: what the files of campaigns hold, and joining them.
#include <fmt/core.h>

#include <algorithm>

#include "checker/damage.hpp"
#include "cli/assess/merge_tests.hpp"
#include "cli/input/scenario_file.hpp"
#include "cli/output/folder.hpp"
#include "cli/support/interrupt.hpp"
#include "cli/sweep/campaign_rows.hpp"
#include "cli/sweep/files.hpp"
#include "cli/sweep/verdict.hpp"
#include "cli/verbs.hpp"
#include "core/resource_alias.hpp"
#include "engine/resolved_scenario.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/wording/plain.hpp"
#include "harness/campaign/merge.hpp"
#include "harness/search/default_faults.hpp"
#include "harness/shrink.hpp"
#include "reports/text/sweep_text.hpp"
#include "reports/text/text.hpp"
#include "reports/text/violation_words.hpp"

namespace lockstep {
namespace {

struct Content {
  CampaignHead head;
  SweepResult result;
  std::vector<FailureRow> failures;
  std::vector<ShrunkRow> shrunk;

  /// Null: nobody has shrunk it.
  const ShrunkRow* shrunk_of(const FailureRow& failure) const {
    const auto at = std::ranges::find_if(shrunk, [&](const ShrunkRow& one) {
      return one.pattern == failure.pattern && one.index == failure.index;
    });
    return at == shrunk.end() ? nullptr : &*at;
  }
};

Checked<Content> content_of(const std::string& path) {
  const auto file = CampaignFile::look_into(path);
  if (!file) return complain(complaint_of(file.error(), path));
  auto result = result_of(*file);
  if (!result) return complain(complaint_of(result.error(), path));
  auto failures = file->failures();
  if (!failures) return complain(complaint_of(failures.error(), path));
  auto shrunk = file->shrunk();
  if (!shrunk) return complain(complaint_of(shrunk.error(), path));
  by_weight(*failures);
  return Content{file->head(), std::move(*result), std::move(*failures), std::move(*shrunk)};
}

/// The scenario that all runs share. If this build rejects a setting, the results still open.
std::optional<Scenario> base_scenario_of(const CampaignHead& head) {
  const auto file = read_scenario(head.settings);
  if (!file) return std::nullopt;
  return resolved_scenario(*file).value_or(file->scenario);
}

/// As a sweep that has just ended.
FinishedSweep sweep_of(const Content& content) {
  FinishedSweep sweep;
  sweep.options.base = base_scenario_of(content.head).value_or(Scenario());
  sweep.options.base.seed = content.head.first_seed;
  sweep.result = content.result;
  sweep.failures = content.failures;
  for (FailureRow& failure : sweep.failures) {
    const ShrunkRow* shrunk = content.shrunk_of(failure);
    if (shrunk == nullptr) continue;
    failure.clients = shrunk->clients;
    failure.faults = shrunk->faults;
    failure.scenario = shrunk->scenario;
  }
  const std::string& settings = content.head.settings;
  sweep.drawn = settings.substr(2, settings.find('\n') - 2);
  const std::optional<DrawSettings> draw_settings = read_draw_settings(content.head);
  sweep.drew_faults = !draw_settings || !draw_settings->faults.empty();
  return sweep;
}

std::string what_ran(const CampaignHead& head) {
  const std::optional<Scenario> scenario = base_scenario_of(head);
  if (!scenario) return head.settings.substr(0, head.settings.find('\n'));
  const Scenario& base = *scenario;
  std::string text = fmt::format(
      "{}, {} workload, {}, {} resource", reports::subject_of(base), base.workload,
      counted(static_cast<std::uint64_t>(base.clients), "client"), alias_of(base.resource));
  const std::optional<DrawSettings> draw = read_draw_settings(head);
  if (!draw) return text;
  text += fmt::format("; {} strategy", draw->strategy);
  if (draw->faults.empty()) return text;
  if (draw->faults.front() == default_faults_name) return text + "; default faults";
  return text + fmt::format("; faults: {}, one every {}", listed(draw->faults),
                            draw->fault_every);
}

/// "250 of 300 runs".
std::string of_planned(std::uint64_t runs, std::uint64_t planned) {
  if (planned >= without_end) return counted(runs, "run");
  return fmt::format("{} of {}", grouped(runs), counted(planned, "run"));
}

std::string runs_told(const Content& content) {
  return fmt::format("{}, seeds from {}; in {}, a fault occurred while the lock was held",
                     of_planned(content.result.runs, content.head.planned), content.head.first_seed,
                     grouped(content.result.overlapping_runs));
}

std::string size_of(std::int64_t clients, std::int64_t faults, Duration duration) {
  return fmt::format("{}, {}, {}", counted(static_cast<std::uint64_t>(clients), "client"),
                     counted(static_cast<std::uint64_t>(faults), "fault"),
                     brief(duration));
}

ShrunkRow row_of(const FailureRow& failure, const Shrunk& small) {
  ShrunkRow row;
  row.pattern = failure.pattern;
  row.index = failure.index;
  row.clients = small.scenario.clients;
  row.faults = static_cast<std::int64_t>(small.scenario.faults.size());
  row.duration = small.scenario.duration;
  row.minimal = small.minimal;
  row.scenario = write_scenario(small.scenario);
  return row;
}

/// Shrinks what is not shrunk yet, one failure after the other: each is on the disk once it is
/// done, so who is stopped goes on there. False: interrupted.
Checked<bool> shrink_failures(const std::string& path, const Content& content, Terminal& terminal) {
  InterruptScope interrupt;
  auto file = CampaignFile::look_into(path);
  if (!file) return complain(complaint_of(file.error(), path));
  for (const FailureRow& failure : content.failures) {
    // A bug of ours or of a plug-in's violates no property.
    if (failure.property.empty() || content.shrunk_of(failure) != nullptr) continue;
    const Checked<Scenario> found =
        scenario_in(failure.scenario, fmt::format("{}, seed {}", path, failure.seed));
    if (!found) return complain(found.error());
    ShrinkOptions options;
    options.property = failure.property;
    options.interrupted = &interrupt.flag();
    const auto small = shrink(*found, options);
    if (interrupt.flag().load()) return false;
    if (!small) continue;
    const ShrunkRow row = row_of(failure, *small);
    auto kept = file->add(row);
    if (kept) kept = file->commit();
    if (!kept) return complain(complaint_of(kept.error(), path));
    if (terminal.quiet) continue;
    terminal.err << fmt::format("shrunk to {}: {}\n",
                                size_of(row.clients, row.faults, row.duration),
                                printable(row.pattern))
                 << std::flush;
  }
  return true;
}

void tell_failure(const FailureRow& failure, const ShrunkRow* shrunk, ResourcePolicy resource,
                  Terminal& terminal) {
  const bool excused =
      !failure.promised && !failure.property.empty() && !is_damage(failure.property, resource);
  const bool is_error = failure.property.empty();
  const std::string title =
      is_error ? "an error stopped the run" : reports::describe_violation(failure.property);
  terminal.out << fmt::format("  {}{}\n    in {}; smallest case: seed {}, {}\n",
                              terminal.paint(printable(title), Status::violated),
                              excused ? " (not guaranteed)" : "", counted(failure.runs, "run"),
                              failure.seed,
                              size_of(failure.clients, failure.faults, failure.duration));
  terminal.out << "    pattern: " << printable(failure.pattern) << "\n";
  if (shrunk == nullptr) return;
  terminal.out << fmt::format("    shrunk to {}{}\n",
                              size_of(shrunk->clients, shrunk->faults, shrunk->duration),
                              shrunk->minimal ? "" : " (may not be minimal)");
}

void tell_property(const reports::SweepProperty& one, const reports::SweepSummary& summary,
                   Terminal& terminal) {
  const CheckResult result = result_of(one, summary);
  const bool violated = result == CheckResult::fail;
  std::string text = fmt::format("{} of {}", grouped(violated ? one.violated : one.holds),
                                 counted(one.holds + one.unknown + one.violated, "run"));
  std::string label = reports::row_label(result, terminal.colours_on_out());
  if (violated && !one.claimed) {
    label = terminal.paint("WARN   ", Status::unknown);
    text += " (not guaranteed)";
  }
  if (!violated && one.not_tested > 0) text += "; not tested in " + grouped(one.not_tested);
  terminal.out << fmt::format("  {}  {:<20} {}\n", label, printable(one.property),
                              result == CheckResult::not_tested ? not_tested_text(one) : text);
}

/// The result of the whole campaign.
struct WholeResult {
  reports::Answer answer;
  ExitCode code;
  std::uint64_t missing_runs;
};

/// It is that of the sweep, but a campaign that lacks some of its runs cannot pass.
WholeResult result_of_campaign(const Content& content) {
  const FinishedSweep sweep = sweep_of(content);
  const std::uint64_t planned = content.head.planned >= without_end ? 0 : content.head.planned;
  const std::uint64_t missing = planned - std::min(planned, content.result.runs);
  const ExitCode code = code_of(sweep, false);
  if (code == ExitCode::met && missing > 0)
    return {reports::Answer::unknown, ExitCode::undecided, missing};
  return {reports::answer_of(summary_of(sweep)), code, missing};
}

/// A violation that does not fail the sweep is only a warning.
std::string counted_failures(const Content& content, const WholeResult& result) {
  const bool warns = result.answer == reports::Answer::warn;
  return counted(content.failures.size(), warns ? "distinct warning" : "distinct failure");
}

void tell_result(const WholeResult& result, Terminal& terminal) {
  terminal.out << fmt::format("{} (exit {})",
                              reports::answer_label(result.answer, terminal.colours_on_out()),
                              static_cast<int>(result.code));
  if (result.missing_runs > 0)
    terminal.out << fmt::format(": the campaign lacks {}", counted(result.missing_runs, "run"));
  terminal.out << "\n";
}

/// `kept_in`: the folder that has the failures' scenarios; empty: none yet.
void tell(const Content& content, const WholeResult& result, const std::string& path,
          const std::string& kept_in, const VerbContext& context) {
  Terminal& terminal = context.terminal;
  terminal.out << terminal.paint(printable(what_ran(content.head)), "1") << "\n";
  terminal.out << runs_told(content) << "\nbuild " << printable(content.head.build)
               << "\n\n";
  const FinishedSweep sweep = sweep_of(content);
  const reports::SweepSummary summary = summary_of(sweep);
  for (const reports::SweepProperty& one : summary.properties)
    tell_property(one, summary, terminal);
  const std::vector<std::string> doubts = reports::doubts(summary);
  if (!doubts.empty()) terminal.out << "\n";
  for (const std::string& doubt : doubts)
    terminal.out << "warning: " << printable(doubt) << "\n";
  terminal.out << fmt::format("\n{}\n", counted_failures(content, result));
  for (const FailureRow& failure : content.failures) {
    tell_failure(failure, content.shrunk_of(failure), sweep.options.base.resource, terminal);
  }
  if (!content.failures.empty() && !terminal.quiet) {
    const bool all = std::ranges::all_of(content.failures, [&](const FailureRow& failure) {
      return failure.property.empty() || content.shrunk_of(failure) != nullptr;
    });
    if (!all) terminal.out << "\n  Shrink     " << context.command("campaign", path) << " --shrink";
    const std::string folder = kept_in.empty() ? "out/failures" : kept_in;
    terminal.out << "\n  Reproduce  ";
    if (kept_in.empty())
      terminal.out << context.command("campaign", path) << " -o " << shell_path(folder) << "; ";
    terminal.out << context.command("replay", folder + "/failure.1.toml") << "\n";
  }
  terminal.out << "\n";
  tell_result(result, terminal);
}

void tell_json(const Content& content, Terminal& terminal) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "campaign");
  json.field("build", content.head.build).field("settings", content.head.settings);
  json.field("first_seed", content.head.first_seed).field("planned", content.head.planned);
  json.field("runs", content.result.runs).field("violations", content.result.violations);
  json.field("ended_by_a_bug", content.result.failures);
  json.field("given_up", content.result.given_up).field("diverged", content.result.diverged);
  if (content.result.given_up > 0) json.field("first_given_up", content.result.first_given_up);
  add_program_errors(json, content.result);
  json.field("digest", fmt::format("{:016x}", content.result.digest));
  json.key("properties").array();
  const reports::SweepSummary summary = summary_of(sweep_of(content));
  for (const reports::SweepProperty& one : summary.properties) {
    json.object().field("property", one.property).field("holds", one.holds);
    json.field("unknown", one.unknown).field("violated", one.violated);
    json.field("not_tested", one.not_tested)
        .field("result", name_of(result_of(one, summary)))
        .end();
  }
  json.end().key("failures").array();
  for (const FailureRow& failure : content.failures) {
    json.object().field("pattern", failure.pattern).field("property", failure.property);
    json.field("promised", failure.promised).field("runs", failure.runs);
    json.field("seed", failure.seed).field("clients", failure.clients);
    json.field("faults", failure.faults);
    json.field("scenario", failure.scenario);
    if (const ShrunkRow* shrunk = content.shrunk_of(failure)) {
      json.key("shrunk").object().field("clients", shrunk->clients);
      json.field("faults", shrunk->faults).field("minimal", shrunk->minimal);
      json.field("scenario", shrunk->scenario).end();
    }
    json.end();
  }
  json.end().end();
  terminal.out << json.text() << "\n";
}

}  // namespace

Checked<ExitCode> show_campaign(const CampaignRequest& request, VerbContext context) {
  if (!request.output.empty()) {
    if (const Checked<void> ok = check_output(request.output); !ok) return complain(ok.error());
  }
  Checked<Content> content = content_of(request.file);
  if (!content) return complain(content.error());
  if (request.shrink) {
    const Checked<bool> done = shrink_failures(request.file, *content, context.terminal);
    if (!done) return complain(done.error());
    if (!*done) return ExitCode::interrupted;
    content = content_of(request.file);
    if (!content) return complain(content.error());
  }
  if (!request.output.empty()) {
    const std::vector<OutputFile> files = campaign_files(sweep_of(*content));
    if (const auto kept = write_output(request.output, files, context.terminal); !kept)
      return complain(kept.error());
    if (!context.terminal.quiet)
      context.terminal.err << "saved to " << printable(request.output) << "\n";
  }
  const WholeResult result = result_of_campaign(*content);
  if (context.json) {
    context.set_status(name_of(result.answer));
    tell_json(*content, context.terminal);
  } else {
    tell(*content, result, request.file, request.output, context);
  }
  return result.code;
}

Checked<ExitCode> merge_files(const MergeRequest& request, VerbContext context) {
  if (names_test_results(request)) return merge_test_results(request, context);
  const InterruptScope interrupt;  // a file that may not grow is an error, not the end
  const auto merged = merge_campaigns(request.out, request.files);
  if (!merged) return complain(complaint_of(merged.error(), merged.error().where));
  const Checked<Content> content = content_of(request.out);
  if (!content) return complain(content.error());
  const WholeResult result = result_of_campaign(*content);
  if (context.json) {
    context.set_status(name_of(result.answer));
    JsonWriter json;
    json.object().field("schema_version", 1).field("verb", "merge").field("out", request.out);
    json.field("runs", merged->runs).field("planned", merged->planned);
    json.field("failures", merged->failures).end();
    context.terminal.out << json.text() << "\n";
    return result.code;
  }
  context.terminal.out << fmt::format("{} contains {} and {}\n", printable(request.out),
                                      of_planned(merged->runs, merged->planned),
                                      counted_failures(*content, result));
  tell_result(result, context.terminal);
  return result.code;
}

}  // namespace lockstep
