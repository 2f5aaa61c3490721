// lockstep exhaust: every placement of up to k faults in one small scenario.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "backends/backend.hpp"
#include "checker/check_result.hpp"
#include "checker/property.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/output/run_files.hpp"
#include "cli/support/interrupt.hpp"
#include "cli/verbs.hpp"
#include "core/fault_table.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/text/suggest.hpp"
#include "formats/wording/plain.hpp"
#include "harness/run.hpp"
#include "harness/search/exhaust.hpp"
#include "reports/text/answer.hpp"
#include "reports/text/diagnosis_text.hpp"

namespace lockstep {
namespace {

/// They cost little beside the combinations of two faults.
constexpr std::uint64_t other_schedules = 3;

bool is_exhaustive_kind(const std::string& name) {
  return std::ranges::any_of(exhaustive_kinds(),
                             [&](const ExhaustKind& kind) { return kind.is_selected_by({name}); });
}

std::vector<std::string> exhaustive_names(const std::vector<std::string>& typed) {
  std::vector<std::string> names;
  for (const std::string& name : typed) {
    if (name == name_of(FaultId::failover)) {
      // These are the faults that make a service fail over.
      names.insert(names.end(), {"server-restart", "server-partition"});
    } else {
      names.push_back(name);
    }
  }
  return names;
}

Checked<void> check_names(const ExhaustRequest& request) {
  for (const std::string& name : request.kinds) {
    if (is_exhaustive_kind(name)) continue;
    return wrong_usage(
        fmt::format("an exhaustive search cannot inject \"{}\"", name), "--faults " + name,
        fmt::format("use one of: {}", fmt::join(names_in(exhaustive_kinds()), ", ")));
  }
  for (const std::string& name : request.properties) {
    if (find_property(name) != nullptr) continue;
    return wrong_usage(fmt::format("there is no property \"{}\"", name), "--property " + name,
                       fmt::format("use one of: {}", fmt::join(names_in(all_properties()), ", ")));
  }
  return {};
}

/// What was set on the command line stays as it was set.
std::vector<std::string> set_by_user(const ScenarioRequest& request) {
  std::vector<std::string> names;
  for (const std::string& setting : request.settings) {
    names.push_back(setting.substr(0, setting.find('=')));
  }
  if (request.clients) names.emplace_back("clients");
  if (request.duration) names.emplace_back("duration");
  return names;
}

Checked<ExhaustOptions> options_of(const ExhaustRequest& request) {
  if (const Checked<void> known = check_names(request); !known) return complain(known.error());
  Checked<DrawOptions> drawn = drawing(request.scenario);
  if (!drawn) return complain(drawn.error());
  ExhaustOptions options;
  options.base = std::move(drawn->base);
  options.base.faults.clear();
  const bool from_file = find_backend(request.scenario.lock) == nullptr;
  if (!from_file) make_small(options.base, set_by_user(request.scenario));
  for (const Problem& problem : problems_of(options.base)) {
    return wrong_usage(fmt::format("{}: {}", problem.where, problem.what));
  }
  options.faults = request.faults;
  options.other_schedules = other_schedules;
  options.kinds = request.kinds;
  options.bounds = bounds_of(request.scenario);
  options.properties =
      request.properties.empty() ? default_properties(options) : request.properties;
  options.workers = static_cast<unsigned>(request.workers);
  return options;
}

std::string bound_of(const ExhaustOptions& options) {
  const Scenario& base = options.base;
  const auto field = [](const char* label, const std::string& value) {
    return reports::labelled(label, value, reports::field_indent);
  };
  std::string clients = counted(static_cast<std::uint64_t>(base.clients), "client");
  if (base.workload_settings.contains("operations")) {
    const auto count = static_cast<std::uint64_t>(base.workload_settings.number("operations"));
    clients += fmt::format(", {} each", counted(count, "operation"));
  }
  if (const Backend* lock = find_backend(base.lock);
      lock && base.lock_settings.contains(lock->lease)) {
    clients += fmt::format(", {} lease", to_text(base.lock_settings.duration(lock->lease)));
  }
  std::string text =
      field("Scenario",
            fmt::format("{}, {} workload, {} resource, {}, one-way latency of {} to {}", base.lock,
                        base.workload, name_of(base.resource), clients,
                        to_text(base.network.latency_min), to_text(base.network.latency_max)));
  text += field("Checked", fmt::format("{}", fmt::join(options.properties, ", ")));
  text += field("Searched", fmt::format("up to {} in the schedule of seed {}, and up to one in {} "
                                        "others, injected just before each event of a node, or "
                                        "into each message:",
                                        counted(options.faults, "fault"), base.seed,
                                        options.other_schedules));
  for (const ExhaustKind& kind : exhaustive_kinds()) {
    if (!kind.is_selected_by(options.kinds)) continue;
    text += fmt::format("  {:<17} {}\n", kind.name, kind.summary);
  }
  return text;
}

/// What the search can't speak for, a line each.
std::string doubts(const ExhaustResult& result) {
  std::string text;
  if (!result.failure.empty()) text += "an error stopped a run: " + result.failure + "\n";
  if (!result.diverged.empty()) {
    text += "two runs with the same faults differ: " + result.diverged + "\n";
  }
  const auto& placements = result.placements;
  if (!result.interrupted && placements.size() > 1 && placements[1] == 0) {
    text += "the run has no event at which to inject a fault; use a longer --duration\n";
  }
  if (result.undecided > 0) {
    text += fmt::format("{} gave up or had an inconclusive check\n",
                        counted(result.undecided, "run"));
  }
  for (const std::string& property : result.unjudged) {
    text += fmt::format("{} does not apply to this scenario, so it was not checked\n", property);
  }
  return text;
}

/// The properties that were asked for and apply, but that no run tested.
std::vector<std::string> not_tested(const ExhaustOptions& options, const ExhaustResult& result) {
  std::vector<std::string> names;
  if (result.violation || result.interrupted) return names;
  for (const std::string& name : options.properties) {
    if (std::ranges::count(result.tested, name) + std::ranges::count(result.unjudged, name) == 0) {
      names.push_back(name);
    }
  }
  return names;
}

std::string json_of(const ExhaustOptions& options, const ExhaustResult& result, Duration wall) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "exhaust");
  json.field("lock", options.base.lock).field("resource", name_of(options.base.resource));
  json.field("faults", std::uint64_t{options.faults}).field("bound", bound_of(options));
  json.field("runs", result.runs).field("interrupted", result.interrupted);
  json.key("placements").array();
  for (const std::uint64_t count : result.placements) json.value(count);
  json.end().field("complete", !result.interrupted && !result.violation && doubts(result).empty());
  json.field("undecided", result.undecided).key("unjudged").array();
  for (const std::string& property : result.unjudged) json.value(property);
  json.end();
  json.field("not_tested", not_tested(options, result));
  json.field("base", write_scenario(options.base));
  if (!result.failure.empty()) json.field("failure", result.failure);
  if (!result.diverged.empty()) json.field("diverged", result.diverged);
  if (result.violation) {
    json.field("property", result.property).field("scenario", write_scenario(*result.violation));
  }
  json.field("wall_ms", wall.count() / 1'000'000).end();
  return json.text() + "\n";
}

ExitCode code_of(const ExhaustResult& result, bool violation_expected) {
  if (result.interrupted) return ExitCode::interrupted;
  if (!result.failure.empty()) return ExitCode::internal;
  if (!result.diverged.empty()) return ExitCode::diverged;
  if (result.violation) return violation_expected ? ExitCode::met : ExitCode::violation;
  if (!doubts(result).empty()) return ExitCode::undecided;
  return violation_expected ? ExitCode::violation : ExitCode::met;
}

/// A property that the user named must be tested. Of the default ones, any safety property will do.
bool tested_enough(const ExhaustRequest& request, const ExhaustOptions& options,
                   const ExhaustResult& result) {
  return request.properties.empty() ? std::ranges::any_of(result.tested, is_safety_property)
                                    : not_tested(options, result).empty();
}

std::string exhaust_answer(const ExhaustOptions& options, const ExhaustResult& result, bool tested,
                           const Terminal& terminal) {
  const bool conclusive = doubts(result).empty();
  const auto line = [&](const char* label, Status status, const std::string& answer) {
    return fmt::format("{}  {}: {}\n", terminal.paint(label, status), options.base.lock, answer);
  };
  if (result.violation) {
    const std::size_t faults = result.violation->faults.size();
    std::string text = line(
        "FAIL", Status::violated,
        fmt::format("{} is violated with {}", result.property, counted(faults, "fault")));
    const Outcome outcome = timed_run(*result.violation, false, options.bounds).outcome;
    for (const FaultSpan& span : outcome.record.faults) {
      text += fmt::format("  at {} s  {}\n", to_text(span.from), span.text);
    }
    if (conclusive && faults > 0) text += "Fewer faults cause no violation in this search.\n";
    return text;
  }
  if (result.interrupted) {
    return line("UNKNOWN", Status::unknown, "interrupted; no violations found so far");
  }
  if (!conclusive || !tested) {
    return line("UNKNOWN", Status::unknown, "no violations found, but not everything was checked");
  }
  return line("PASS", Status::holds,
              "no violations found with up to " + counted(options.faults, "fault"));
}

std::string exhaust_details(const ExhaustOptions& options, const ExhaustResult& result,
                            Duration wall) {
  std::string text = doubts(result);
  if (const auto names = not_tested(options, result); !names.empty()) {
    text += fmt::format("not tested in any run: {}\n", fmt::join(names, ", "));
  }
  if (result.violation || !result.interrupted) text += "\n" + bound_of(options);
  text += "\n";
  for (std::size_t i = 0; i < result.placements.size(); ++i) {
    text += i == 0
                ? counted(result.placements[i], "run") + " without faults\n"
                : fmt::format("{} of {}\n", counted(result.placements[i], "combination"),
                              counted(i, "fault"));
  }
  if (result.other_runs > 0) text += counted(result.other_runs, "run") + " in other schedules\n";
  return text + fmt::format("{} in {}.{} s\n", counted(result.runs + result.other_runs, "run"),
                            wall / 1s, wall / 100ms % 10);
}

Checked<void> keep(const ExhaustRequest& request, const ExhaustOptions& options,
                   const ExhaustResult& result, Duration wall, Terminal& terminal) {
  std::vector<OutputFile> files;
  if (result.violation) {
    files = files_of(explained_run(*result.violation, {.bounds = options.bounds}));
  }
  files.push_back({"exhaust.json", json_of(options, result, wall)});
  Checked<void> kept = write_output(request.output, files, terminal);
  if (kept && !terminal.quiet)
    terminal.err << "saved to " << printable(request.output) << "\n";
  return kept;
}

}  // namespace

Checked<ExitCode> place_faults(const ExhaustRequest& typed, VerbContext context) {
  ExhaustRequest request = typed;
  request.kinds = exhaustive_names(typed.kinds);
  if (!request.output.empty()) {
    if (const Checked<void> ok = check_output(request.output); !ok) return complain(ok.error());
  }
  Checked<ExhaustOptions> options = options_of(request);
  if (!options) return complain(options.error());
  InterruptScope interrupt;
  options->interrupted = &interrupt.flag();
  Terminal& terminal = context.terminal;
  const auto begin = std::chrono::steady_clock::now();
  if (!terminal.quiet) terminal.err << fmt::format("seed {}\n", options->base.seed) << std::flush;
  const bool progress = terminal.err_is_terminal && !terminal.quiet;
  if (!terminal.quiet) {
    const Duration often = progress ? 200ms : 10s;  // a changing line, or a log's
    options->progress = [&terminal, progress, often, next = begin + often](
                            std::size_t level, std::uint64_t done, std::uint64_t known) mutable {
      const auto now = std::chrono::steady_clock::now();
      if (now < next) return;
      next = now + often;
      const std::string line =
          fmt::format("{} of {} combinations of {}", done, known, counted(level, "fault"));
      terminal.err << (progress ? "\r\x1b[K  " + line : line + "\n") << std::flush;
    };
  }
  const ExhaustResult result = exhaust(*options);
  const Duration wall = std::chrono::steady_clock::now() - begin;
  if (progress) terminal.err << "\r\x1b[K" << std::flush;
  if (!request.output.empty()) {
    const Checked<void> ok = keep(request, *options, result, wall, terminal);
    if (!ok) return complain(ok.error());
  }
  const bool tested = tested_enough(request, *options, result);
  terminal.out << (context.json ? json_of(*options, result, wall)
                                : exhaust_answer(*options, result, tested, terminal) +
                                      exhaust_details(*options, result, wall));
  const ExitCode code = code_of(result, request.expect == "violation");
  return code == ExitCode::met && !result.violation && !tested ? ExitCode::undecided : code;
}

}  // namespace lockstep
