// lockstep check: checks logs and histories that any system may have recorded.
#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>

#include "checker/model.hpp"
#include "cli/check/follow_check.hpp"
#include "cli/check/in_parts.hpp"
#include "cli/check/incident.hpp"
#include "cli/check/initial_state.hpp"
#include "cli/check/log_options.hpp"
#include "cli/check/order_graph.hpp"
#include "cli/check/page.hpp"
#include "cli/check/streaming.hpp"
#include "cli/output/exports.hpp"
#include "cli/output/result.hpp"
#include "cli/verbs.hpp"
#include "formats/history/edn.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/wording/plain.hpp"
#include "reports/assess/test_renderers.hpp"

namespace lockstep {
namespace {

/// The first 1000 distinct keys, in order of appearance.
std::vector<std::string> keys_of(const Operations& operations) {
  std::vector<std::string> keys;
  for (const Operation& operation : operations) {
    if (std::find(keys.begin(), keys.end(), operation.key()) == keys.end()) {
      keys.push_back(operation.key());
    }
    if (keys.size() == 1000) break;
  }
  return keys;
}

/// Keeps only the operations on the key that --key names.
Checked<void> choose_key(Operations& operations, const std::vector<std::string>& keys,
                         const CheckRequest& request) {
  if (!request.key) return {};
  std::erase_if(operations, [&](const Operation& one) { return one.key() != *request.key; });
  if (!operations.empty()) return {};
  const std::string near = did_you_mean(*request.key, keys);
  return wrong_usage(fmt::format("the history has no operation on the key \"{}\"", *request.key),
                     "--key " + *request.key, near);
}

/// The advice to give if the model finds operations of another kind of object.
std::string one_key_at_a_time(const std::vector<std::string>& keys) {
  if (keys.size() < 2) return {};
  std::string advice = "check one key at a time with";
  for (std::size_t i = 0; i < std::min<std::size_t>(keys.size(), 5); ++i) {
    advice += fmt::format("{} --key {}", i == 0 ? "" : " or", shell_word(keys[i]));
  }
  return advice;
}

std::string where(const CheckCase& checked, std::size_t position) {
  return checked.where(checked.file().places[position]);
}

/// Formats an operation as it was recorded. The model's explanation says what it means.
std::string format_operation(const CheckCase& checked, const Operation& operation) {
  const bool returned = operation.completed != nullptr;
  const std::size_t call = operation.call;
  const Op& last_event = returned ? *operation.completed : *operation.invoked;
  const std::size_t place = static_cast<std::size_t>(&last_event - checked.file().history.data());
  const std::string line = fmt::format(
      "    {:>10}  process {:<4} {} {:<7} called at {}, {} at {}", to_text(last_event.time),
      operation.process(), operation.f(), name_of(operation.outcome()), where(checked, call),
      returned ? "returned" : "never returned; last seen", where(checked, place));
  return printable(line) + "\n";
}

std::string_view status_text(Status status) {
  switch (status) {
    case Status::holds: return "linearizable";
    case Status::violated: return "not linearizable";
    case Status::unknown: return "inconclusive";
  }
  return "?";
}

void print_finding(const CheckCase& checked, const Operations& operations, const KeyResult& finding,
                   VerbContext context) {
  std::ostream& out = context.terminal.out;
  if (!finding.key.empty()) out << fmt::format("  key {}\n", printable(finding.key));
  out << fmt::format("  {}\n", printable(finding.explanation));
  for (const std::size_t i : finding.conflict) out << format_operation(checked, operations[i]);
  // The cycle is a formal proof of what the explanation has already said.
  if (context.verbose && !finding.cycle.empty()) {
    out << "  no order satisfies all of these constraints:\n";
    for (const OrderStep& step : finding.cycle) {
      out << fmt::format("    {}\n", printable(describe(step, operations)));
    }
  }
  if (finding.core.empty() || finding.core == finding.conflict) return;
  out << fmt::format("  minimal counterexample ({}):\n",
                     finding.core.size() == 1
                         ? "this operation is not possible"
                         : "without any one of these, the rest can be ordered");
  for (const std::size_t i : finding.core) out << format_operation(checked, operations[i]);
}

void print_witness(const CheckCase& checked, const Operations& operations, const KeyResult& finding,
                   VerbContext context) {
  std::ostream& out = context.terminal.out;
  out << fmt::format("  {}{}in this order:\n",
                     finding.key.empty() ? "" : "key " + printable(finding.key),
                     finding.key.empty() ? "" : ", ");
  for (const std::size_t i : finding.order) out << format_operation(checked, operations[i]);
}

/// The size of the whole history, including the discarded parts.
struct Totals {
  std::size_t events;
  std::size_t operations;
  std::size_t processes;
  std::size_t locks;
};

Totals totals_of(const LoggedIncident& incident, const Judgement& judgement) {
  const CheckCase& checked = incident.checked;
  if (const auto& all = checked.running) {
    return {all->events, all->operations, all->processes, all->locks};
  }
  std::set<std::int64_t> processes;
  for (const Operation& operation : incident.operations) processes.insert(operation.process());
  const DiscardedCounts& discarded = checked.discarded;
  return {checked.file().history.size() + discarded.events,
          incident.operations.size() + discarded.operations, processes.size() + discarded.processes,
          judgement.findings.size() + discarded.locks};
}

constexpr std::string_view none_succeeded =
    "no operation is known to have succeeded, so nothing was checked";

/// Operations that failed, or may never have happened, are linearizable whatever the lock did.
bool nothing_succeeded(const LoggedIncident& incident) {
  const CheckCase& checked = incident.checked;
  if (checked.running) return checked.running->locks == 0;
  return checked.discarded.operations == 0 &&
         std::ranges::none_of(incident.operations,
                              [](const Operation& one) { return one.outcome() == OpType::ok; });
}

/// Why the model's result does not count, or is missing.
std::optional<Gap> gap_of_check(const LoggedIncident& incident, Status found) {
  if (!incident.decided()) {
    const bool is_ambiguous =
        !incident.ambiguities().empty() ||
        (incident.holdings.overlaps.empty() && !incident.checked.file().ambiguities.empty());
    return Gap{GapKind::undecided_check,
               is_ambiguous ? "the files do not show whether two clients held a lock"
                            : "the timestamps are too imprecise to rule out two holders"};
  }
  if (found == Status::unknown)
    return Gap{GapKind::undecided_check, "the search for a valid order was inconclusive"};
  if (found == Status::holds && nothing_succeeded(incident))
    return Gap{GapKind::no_hold, std::string(none_succeeded)};
  return std::nullopt;
}

/// The headline has no room for directories or many names. The evidence lists the whole paths.
std::string subject_of_check(const std::vector<std::string>& files) {
  if (files.size() > 2) return counted(files.size(), "file");
  std::string names;
  for (const std::string& file : files)
    names += (names.empty() ? "" : ", ") + std::filesystem::path(file).filename().string();
  return names;
}

/// A history shows no fault that could excuse a violation, so each one is a bug. If there is a gap,
/// this sets the judgement's status to unknown.
TestReport report_of_check(LoggedIncident& incident, Judgement& judgement) {
  incident.settle_skew();
  TestReport report{.subject = subject_of_check(incident.checked.request.files),
                    .can_accept_risks = false,
                    .verb = "check",
                    .operations = totals_of(incident, judgement).operations};
  if (const std::optional<Gap> gap = gap_of_check(incident, judgement.status)) {
    report.gaps.push_back(*gap);
    judgement.status = Status::unknown;
  } else if (judgement.status == Status::violated) {
    const bool overlaps = !incident.holdings.overlaps.empty() && is_incident(incident.checked);
    report.findings.push_back({.id = overlaps ? "two-holders" : "not-linearizable",
                               .kind = FindingKind::bug,
                               .diagnosis = {.severity = Severity::warning,
                                             .result = overlaps ? "two clients held a lock at once"
                                                                : "the history is not linearizable",
                                             .property = "linearizable"}});
  }
  return report;
}

/// A command that adds the missing patterns, if the lack of them leaves the result undecided.
std::string advice_of(const CheckCase& checked, const Judgement& judgement, VerbContext context) {
  if (judgement.status != Status::unknown || checked.file().advice.empty()) return {};
  return context.command("check") + arguments_with(checked.request, checked.file().advice);
}

void print_evidence(const LoggedIncident& incident, const Judgement& judgement,
                    VerbContext context) {
  const CheckCase& checked = incident.checked;
  const Operations& operations = incident.operations;
  // An ambiguity explains why there is no answer, even if the history has no hold.
  const bool answered = incident.holdings.holds > 0 || !checked.file().ambiguities.empty();
  if (answered) print_incident(incident, context.terminal.out);
  std::ostream& out = context.terminal.out;
  out << fmt::format("{}  as {}: {}\n", status_text(judgement.status), checked.model.name,
                     printable(checked.names()));
  const Totals all = totals_of(incident, judgement);
  out << fmt::format(
      "  {} in {}: {} by {} on {}\n", counted(all.events, "event"), checked.formats(),
      counted(all.operations, "operation"),
      all.processes == 1 ? "1 process" : grouped(all.processes) + " processes",
      counted(all.locks, "key"));
  for (const std::string& note : checked.file().notes) {
    out << fmt::format("  {}\n", printable(note));
  }
  if (const std::string advice = advice_of(checked, judgement, context); !advice.empty()) {
    out << fmt::format("If these patterns describe the lines correctly, run:\n  {}\n", advice);
  }
  if (const std::string hint = initial_state_hint(checked, judgement); !hint.empty()) {
    out << fmt::format("  {}\n", printable(hint));
  }
  if (answered && !incident.holdings.overlaps.empty()) return;
  for (const KeyResult& finding : judgement.findings) {
    if (finding.status == Status::holds) {
      if (checked.request.witness) print_witness(checked, operations, finding, context);
      continue;
    }
    if (answered && !checked.file().ambiguities.empty()) continue;  // already explained
    print_finding(checked, operations, finding, context);
  }
}

std::string evidence_of_check(const LoggedIncident& incident, const Judgement& judgement,
                              const VerbContext& context) {
  std::ostringstream lines;
  Terminal plain{.out = lines, .err = lines};
  VerbContext into_lines{.terminal = plain};
  into_lines.verbose = context.verbose;
  print_evidence(incident, judgement, into_lines);
  return lines.str();
}

void write_operation(JsonWriter& json, const CheckCase& checked, const Operation& operation) {
  json.object().field("process", operation.process()).field("f", operation.f());
  json.field("outcome", name_of(operation.outcome()));
  json.field("call_index", operation.call).field("call_at", where(checked, operation.call));
  json.field("call_time_ns", nanos(operation.invoked->time));
  if (operation.completed != nullptr) {
    const auto place =
        static_cast<std::size_t>(operation.completed - checked.file().history.data());
    json.field("return_index", place).field("return_at", where(checked, place));
    json.field("return_time_ns", nanos(operation.completed->time));
  }
  json.end();
}

void write_step(JsonWriter& json, const CheckCase& checked, const Operations& operations,
                const OrderStep& step) {
  json.object().field("order", name_of(step.kind)).field("because", describe(step, operations));
  for (const auto& [name, point] : {std::pair("before", step.before), {"after", step.after}}) {
    json.field(fmt::format("{}_is", name), point.end ? "end of a hold" : "beginning of a hold");
    json.key(name);
    write_operation(json, checked, operations[point.release.value_or(point.acquire)]);
  }
  json.end();
}

std::string check_json(const LoggedIncident& incident, const Judgement& judgement,
                       const TestReport& report, const VerbContext& context) {
  const CheckCase& checked = incident.checked;
  const Operations& operations = incident.operations;
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "check");
  json.field("file", checked.names()).field("format", checked.formats());
  json.field("model", checked.model.name);
  reports::write_result(json, report);
  const Totals all = totals_of(incident, judgement);
  json.field("events", all.events).field("operations", all.operations);
  json.key("keys").array();
  for (const KeyResult& finding : judgement.findings) {
    json.object().field("key", finding.key).field("status", name_of(finding.status));
    json.field("steps", finding.steps).field("explanation", finding.explanation);
    json.key("conflict").array();
    for (const std::size_t i : finding.conflict) write_operation(json, checked, operations[i]);
    json.end();
    json.key("cycle").array();
    for (const OrderStep& step : finding.cycle) write_step(json, checked, operations, step);
    json.end();
    json.key("core").array();
    for (const std::size_t i : finding.core) write_operation(json, checked, operations[i]);
    json.end();
    if (checked.request.witness && finding.status == Status::holds) {
      json.key("order").array();
      for (const std::size_t i : finding.order) write_operation(json, checked, operations[i]);
      json.end();
    }
    json.end();
  }
  json.end();
  std::vector<std::string> notes = incident.ambiguities();
  for (const std::string& ambiguity : checked.file().ambiguities) {
    if (std::ranges::find(notes, ambiguity) == notes.end()) notes.push_back(ambiguity);
  }
  notes.insert(notes.end(), checked.file().notes.begin(), checked.file().notes.end());
  if (nothing_succeeded(incident)) notes.emplace_back(none_succeeded);
  json.field("notes", notes);
  if (const std::string advice = advice_of(checked, judgement, context); !advice.empty()) {
    json.field("advice", advice);
  }
  write_overlaps(json, incident);
  json.end();
  return json.text() + "\n";
}

ExitCode print_check(const LoggedIncident& incident, const Judgement& judgement,
                     const TestReport& report, const VerbContext& context) {
  const ExitCode code = exit_code_of(report);
  context.terminal.out << (context.json
                               ? check_json(incident, judgement, report, context)
                               : result_text(report, code, context, "",
                                             evidence_of_check(incident, judgement, context)));
  return code;
}

/// A history has two exports: the cycle of operations that cannot be ordered, and the history
/// itself.
Checked<std::vector<Export>> check_exports(const CheckRequest& request) {
  auto exports = exports_of(request.exports, Told::run, request.output);
  if (!exports) return exports;
  for (const Export& one : *exports) {
    if (one.report->name == "graphviz" || one.report->name == "edn") continue;
    return wrong_usage(
        fmt::format("the {} export needs a simulated run, not a history", one.report->name),
        fmt::format("--export {}", one.report->name),
        "a history can be exported as graphviz or edn");
  }
  return exports;
}

/// Writes the output directory of -o.
Checked<void> write_check_output(const LoggedIncident& incident, const Judgement& judgement,
                                 const std::vector<OutputFile>& exported, VerbContext context) {
  if (incident.holdings.holds == 0) {
    return wrong_usage("cannot draw a timeline, because no client held a lock",
                       "-o " + incident.checked.request.output,
                       "remove -o to print the result only");
  }
  std::string command = context.command("check");
  for (const std::string& file : incident.checked.request.files) command += " " + shell_path(file);
  const std::string& folder = incident.checked.request.output;
  std::vector<OutputFile> files = check_page_files(
      incident, judgement, evidence_of_check(incident, judgement, context), command);
  files.insert(files.end(), exported.begin(), exported.end());
  Checked<void> written = write_output(folder, files, context.terminal);
  if (written && !context.terminal.quiet)
    context.terminal.err << "saved to " << printable(folder) << "\n";
  return written;
}

/// Checks the history, writes the requested files and prints the result.
Checked<ExitCode> check_and_report(const CheckCase& checked, const Terms& terms,
                                   const std::vector<Export>& exports, std::optional<Duration> skew,
                                   VerbContext context) {
  auto operations = operations_of(checked.file().history);
  if (!operations) return checked.error_at(operations.error(), {});
  const std::vector<std::string> keys = keys_of(*operations);
  if (const Checked<void> chosen = choose_key(*operations, keys, checked.request); !chosen) {
    return complain(chosen.error());
  }
  Judged judged = checked.model.check(*operations, terms);
  if (!judged) return checked.error_at(judged.error(), one_key_at_a_time(keys));
  const auto exported = write_exports(exports, [&](const Report& report) {
    return report.name == "graphviz" ? order_graph(*judged, *operations)
                                     : write_history_edn(checked.file().history);
  });
  if (!exported) return complain(exported.error());
  LoggedIncident incident{checked, *operations, {}, skew};
  if (skew || checked.recorded.clocks || !checked.request.output.empty() || is_incident(checked)) {
    incident.holdings = holdings_of(*operations, checked.same_clock());
  }
  const TestReport report = report_of_check(incident, *judged);
  if (!checked.request.output.empty()) {
    const Checked<void> saved = write_check_output(incident, *judged, *exported, context);
    if (!saved) return complain(saved.error());
  }
  return print_check(incident, *judged, report, context);
}

/// Prints the result for a history that was checked while it was read.
ExitCode print_streamed_result(const CheckCase& checked, VerbContext context) {
  const Operations operations = operations_of(checked.file().history).value_or(Operations{});
  const Holdings& holdings = checked.running->holdings;
  LoggedIncident incident{checked, operations, {}};
  if (is_incident(checked)) incident.holdings = holdings;
  const Status found = holdings.overlaps.empty() ? Status::holds : Status::violated;
  Judgement judgement{.status = found, .findings = {}};
  const TestReport report = report_of_check(incident, judgement);
  return print_check(incident, judgement, report, context);
}

}  // namespace

Checked<ExitCode> check_file(const CheckRequest& request, VerbContext context) {
  const Checked<const Model*> model = chosen_model(request);
  if (!model) return complain(model.error());
  const auto exports = check_exports(request);
  if (!exports) return complain(exports.error());
  const Checked<std::optional<Duration>> skew = skew_of(request);
  if (!skew) return complain(skew.error());
  if (!request.output.empty()) {
    if (const Checked<void> free = check_output(request.output); !free) {
      return complain(free.error());
    }
  }
  const std::string& first = request.files.front();
  if ((first == "-" || request.quiet) && !request.follow) {
    return wrong_usage("standard input and --quiet-for require --follow", first, "add --follow");
  }
  const Checked<Terms> terms =
      terms_of(request, *model == nullptr ? *find_model("owner-mutex") : **model);
  if (!terms) return complain(terms.error());
  if (request.follow && (*model == nullptr || request.files.size() > 1)) {
    return wrong_usage("--follow requires exactly one file and a model", "--follow",
                       "pass one file, and add a model such as --model owner-mutex");
  }
  if (!context.json && !request.follow) {
    const std::optional<CheckCase> running = check_while_reading(request, *model);
    if (running) return print_streamed_result(*running, context);
    const std::optional<CheckCase> in_parts = check_in_parts(request, *model, *terms);
    if (in_parts) return check_and_report(*in_parts, *terms, *exports, *skew, context);
  }
  Checked<CheckCase> checked =
      request.follow ? follow_check(request, **model, *terms) : read_check_input(request, *model);
  if (!checked) return complain(checked.error());
  if (const Checked<void> begun = apply_initial_state(*checked, *terms); !begun) {
    return complain(begun.error());
  }
  return check_and_report(*checked, *terms, *exports, *skew, context);
}

}  // namespace lockstep
