#include "cli/assess/dry_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>

#include "checker/violation.hpp"
#include "cli/output/result.hpp"
#include "cli/output/run_files.hpp"
#include "cli/output/terminal_observer.hpp"
#include "cli/scaffold/source_hints.hpp"
#include "core/events.hpp"
#include "core/scenario.hpp"
#include "core/sqlite_event.hpp"
#include "core/without_ids.hpp"
#include "engine/dry_run/dry_run.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/text/without_digits.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"
#include "harness/run.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/load/load_generator.hpp"
#include "programs/deployment/services/server_version.hpp"
#include "programs/deployment/text.hpp"
#include "reports/text/answer.hpp"

namespace lockstep {
namespace {

using TextLines = std::vector<std::string>;

constexpr std::size_t most_dry_lines = 12;  // of one section, without -v
constexpr std::size_t longest_dry_quote = 120;

struct DrySection {
  std::string key;
  std::string label;
  TextLines lines;
};

/// Counts equal lines, and keeps the order of their first occurrences.
class LineCounter {
 public:
  void add(const std::string& line) {
    if (counts_[line]++ == 0) order_.push_back(line);
  }
  TextLines lines() const {
    TextLines all;
    for (const std::string& line : order_)
      all.push_back(fmt::format("{} x {}", counts_.at(line), line));
    return all;
  }

 private:
  std::map<std::string, std::size_t> counts_;
  TextLines order_;
};

TextLines node_lines(const Outcome& outcome, const EventLog& log) {
  const NodeNames names = node_names(outcome.scenario);
  TextLines lines;
  for (const auto* nodes : {&names.servers, &names.clients}) {
    for (const std::string& node : *nodes) {
      TextLines facts;
      const auto own = std::ranges::find(outcome.logs, node, &NodeLog::node);
      if (own != outcome.logs.end()) {
        const std::size_t end = own->text.find(' ');  // house: each line starts with its time
        facts.push_back(fmt::format("first output at {} s", own->text.substr(0, end)));
      }
      const auto request = std::ranges::find_if(
          log.events, [&](const Event& one) { return one.client == node && one.connection; });
      const auto reply = std::ranges::find_if(
          log.events, [&](const Event& one) { return one.server == node && one.replied != never; });
      if (request != log.events.end())
        facts.push_back(fmt::format("first sent a request at {} s", to_text(request->sent)));
      if (reply != log.events.end())
        facts.push_back(fmt::format("first answered a request at {} s", to_text(reply->replied)));
      lines.push_back(fmt::format("{}: {}", node,
                                  facts.empty() ? "no output and no readable traffic"
                                                : fmt::format("{}", fmt::join(facts, ", "))));
    }
  }
  return lines;
}

TextLines server_lines(const Scenario& scenario) {
  TextLines lines;
  const auto loaded = deployment::deployment_of(scenario);
  if (!loaded) return lines;
  for (const deployment::NodeGroup& service : (*loaded)->services)
    lines.push_back(deployment::describe_server(service));
  std::erase(lines, "");
  return lines;
}

bool repeats_an_exit_message(const Event& printed, const Outcome& outcome) {
  return std::ranges::any_of(outcome.program_errors, [&](const ProgramError& error) {
    return deployment::has_part(without_digits(error.text), without_digits(printed.shape));
  });
}

/// PORT is not named in "TRANSPORT" or in "PORT_RANGE".
bool names_variable(std::string text, const std::string& name) {
  std::ranges::replace_if(
      text, [](unsigned char letter) { return std::isalnum(letter) == 0 && letter != '_'; }, ' ');
  return deployment::has_part(" " + text + " ", " " + name + " ");
}

/// The variables that a failed program's message names, that its code reads, and that are not set.
std::set<std::string> missing_variables(const Outcome& outcome) {
  std::set<std::string> missing;
  const auto loaded = deployment::deployment_of(outcome.scenario);
  if (!loaded) return missing;
  for (const deployment::NodeGroup& group : (*loaded)->programs) {
    for (const ProgramError& error : outcome.program_errors) {
      if (group.image || !error.node.starts_with(group.name + "-")) continue;
      for (const std::string& name : hints_from_sources(group.directory).variables) {
        if (names_variable(error.text, name) &&
            deployment::value_in(group.environment, name) == nullptr)
          missing.insert(name);
      }
    }
  }
  return missing;
}

TextLines error_lines(const Outcome& outcome, const EventLog& log) {
  LineCounter errors;
  for (const Event& event : log.events) {
    if (!event.result.is_error() || event.protocol == Protocol::http ||
        !log.is_from_application(event))
      continue;
    const bool is_output = event.protocol == Protocol::output;
    if (is_output && repeats_an_exit_message(event, outcome)) continue;
    if (is_output && deployment::has_part(event.text, deployment::warm_up_path)) continue;
    errors.add(fmt::format(
        "{} {}: {}", is_output ? event.client : event.server, is_output ? "printed" : "answered",
        shortened(is_output ? event.shape : event.result.text, longest_dry_quote)));
  }
  TextLines lines = errors.lines();
  std::set<std::string> statuses;
  for (const Event& event : log.events) {
    const bool has_body = event.protocol == Protocol::http && event.result.is_error() &&
                          !event.result.rows.empty() && !event.result.rows[0][0].bytes.empty();
    if (!has_body || event.statement == deployment::warm_up_path ||
        !statuses.insert(event.shape + event.result.code).second)
      continue;
    std::string body = event.result.rows[0][0].bytes;
    std::ranges::replace_if(body, [](char c) { return c == '\n' || c == '\r'; }, ' ');
    lines.push_back(fmt::format("{} answered {} with {}: {}", event.server, event.text,
                                event.result.code, shortened(body, longest_dry_quote)));
  }
  for (const ProgramError& error : outcome.program_errors)
    lines.insert(lines.begin(),
                 fmt::format("{} x {} {}: {}", error.count, error.node, error.ending, error.text));
  return lines;
}

bool changes_schema(const Event& event) {
  return is_sql(event.protocol) &&
         (event.name == "CREATE" || event.name == "ALTER" || event.name == "DROP");
}

/// The requests of the load, or those that the application sent.
TextLines request_lines(const EventLog& log, bool of_application) {
  LineCounter requests;
  for (const Event& event : log.events) {
    if (of_application && is_sqlite(event)) requests.add(event.shape);
    const bool is_http = event.protocol == Protocol::http;
    if (!event.connection || log.is_from_application(event) != of_application ||
        (!of_application && !is_http))
      continue;
    if (event.protocol == Protocol::unknown) {
      requests.add(fmt::format("{}: bytes that Lockstep cannot read", event.server));
    } else if (changes_schema(event)) {
      requests.add(event.server + ": CREATE, ALTER or DROP");
    } else if (event.action != Event::Action::setup) {
      const std::string result = event.result.text.empty() ? "no response" : event.result.text;
      requests.add(fmt::format("{}{}{}", of_application ? event.server + ": " : "",
                               shortened(event.shape, longest_dry_quote),
                               is_http ? " -> " + result : ""));
    }
  }
  return requests.lines();
}

/// The locks that the programs reported, and then those that their requests show.
TextLines lock_lines(const Record& record) {
  struct Holds {
    std::uint64_t count = 0;
    std::set<std::string> clients;
    Duration longest{};
  };
  std::map<std::string, Holds> locks;
  for (const Belief& hold : record.beliefs) {
    if (origin_of(hold, record) != HoldOrigin::reported) continue;
    Holds& holds = locks[without_ids(hold.lock)];
    ++holds.count;
    holds.clients.insert(record.processes.at(static_cast<std::size_t>(hold.process)));
    holds.longest = std::max(holds.longest, std::min(hold.to, record.ended_at) - hold.from);
  }
  TextLines lines;
  for (const auto& [lock, holds] : locks) {
    lines.push_back(fmt::format("{} (reported): {} by {}, the longest {}",
                                shortened(lock, longest_dry_quote), counted(holds.count, "hold"),
                                counted(holds.clients.size(), "client"),
                                format_rounded(holds.longest)));
  }
  lines.insert(lines.end(), record.application.inferred.begin(), record.application.inferred.end());
  return lines;
}

TextLines invariant_lines(const ApplicationLog& application) {
  TextLines lines;
  for (const InvariantResult& one : application.invariants) {
    const char* const status = one.status == Status::holds      ? "holds"
                               : one.status == Status::violated ? "fails"
                                                                : "is unknown";
    lines.push_back(
        fmt::format("\"{}\" {}{}{}", one.name, status, one.values.empty() ? "" : ": ", one.values));
  }
  return lines;
}

TextLines load_lines(const ApplicationLog& application, const EventLog& log) {
  if (application.requests.empty() && request_lines(log, false).empty()) return {};
  const auto count = [&](RequestResult result) {
    return std::ranges::count(application.requests, result, &LoadRequest::result);
  };
  TextLines lines = request_lines(log, false);
  lines.insert(lines.begin(),
               fmt::format("{} succeeded, {} failed, {} unknown", count(RequestResult::succeeded),
                           count(RequestResult::failed), count(RequestResult::unknown)));
  return lines;
}

TextLines warning_lines(const RecordingNotes& recording, const Outcome& outcome,
                        const EventLog& log) {
  constexpr std::ptrdiff_t most_schema_changes = 10;
  TextLines lines = recording.warnings;
  std::ranges::copy(outcome.program_warnings, std::back_inserter(lines));
  for (const std::string& name : missing_variables(outcome)) {
    lines.push_back(
        fmt::format("the code reads {0}, which lockstep.toml does not set. Add env.{0} = \"...\" "
                    "below the program's command",
                    name));
  }
  if (std::ranges::count_if(log.events, changes_schema) > most_schema_changes) {
    lines.emplace_back(
        "the programs migrate the schema in every run, which makes the test much slower. Unless "
        "you want to test the migrations, run them in `prepare`");
  }
  for (std::size_t i = 0; i < log.loads.size(); ++i) {
    const LoadEvidence& load = log.loads[i];
    if (load.has_succeeded || load.first_reply.empty() || load.kind != LoadEvidence::Kind::written)
      continue;
    lines.push_back(fmt::format(
        "load {} ({}) never succeeds, so a test cannot pass. Its first reply was \"{}\"", i + 1,
        load.name, shortened(load.first_reply, longest_dry_quote)));
  }
  const std::vector<LoadRequest>& requests = outcome.record.application.requests;
  if (2 * std::ranges::count(requests, RequestResult::unknown, &LoadRequest::result) >
      std::ssize(requests)) {
    lines.emplace_back(
        "most requests have an unknown result, so the load may not test what it should");
  }
  return lines;
}

std::string dry_json(const std::vector<DrySection>& sections, const std::string& status,
                     const std::string& summary) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "test").field("dry_run", true);
  json.field("status", status).field("summary", summary);
  for (const DrySection& section : sections) json.field(section.key, section.lines);
  return json.end().text();
}

std::string dry_text(const std::vector<DrySection>& sections, bool is_verbose) {
  constexpr std::size_t indent = 12;
  std::string text;
  for (const DrySection& section : sections) {
    TextLines lines = section.lines;
    if (!is_verbose && lines.size() > most_dry_lines + 1) {
      lines.resize(most_dry_lines);
      lines.push_back(
          fmt::format("and {} more, which -v shows", section.lines.size() - most_dry_lines));
    }
    if (lines.empty()) lines.emplace_back("none");
    for (std::size_t i = 0; i < lines.size(); ++i)
      text += padded(i == 0 ? section.label : "", indent) +
              wrapped(printable(lines[i]), indent + 2) + "\n";
  }
  return text;
}

}  // namespace

Checked<ExitCode> print_dry_run(const TestJob& job, const TestRequest& request,
                                const VerbContext& context) {
  if (!uses_real_programs(job.options.base))
    return wrong_usage("a dry run is for real programs", "--dry-run", "remove this option");
  TerminalObserver observer(context.terminal, TerminalObserver::OnInterrupt::end_program);
  const DryRun dry = dry_run(job, observer);
  const Outcome& outcome = dry.outcome;
  const EventLog none;
  const EventLog& log = outcome.record.events ? *outcome.record.events : none;
  const ApplicationLog& application = outcome.record.application;
  std::vector<DrySection> sections{
      {"servers", "Servers", server_lines(outcome.scenario)},
      {"nodes", "Nodes", node_lines(outcome, log)},
      {"errors", "Errors", error_lines(outcome, log)},
      {"recording", "Recording", dry.recording.lines},
      {"load", "Load", load_lines(application, log)},
      {"statements", "Statements", request_lines(log, true)},
      {"locks", "Locks", lock_lines(outcome.record)},
      {"invariants", "Invariants", invariant_lines(application)},
      {"warnings", "Warnings", warning_lines(dry.recording, outcome, log)},
      {"not_used", "Not used", omissions_of(outcome.scenario)},
      {"estimate", "Full test", dry.estimate}};
  const Verdict* const violation = first_violation_of(outcome);
  const std::string& problem = dry.problem;
  const std::string status = violation != nullptr ? "fail" : problem.empty() ? "ready" : "unknown";
  const std::string summary =
      violation != nullptr ? violation_label(violation->property) + " without any fault"
      : problem.empty()    ? "the programs ran without faults, and no fault was tested"
                           : problem;
  if (!request.output.empty()) {
    const Checked<void> written =
        write_output(request.output, files_of({outcome, dry.wall, assess::report_of_run(outcome)}),
                     context.terminal);
    if (!written) return complain(written.error());
  }
  if (context.json) {
    context.terminal.out << dry_json(sections, status, summary) << "\n";
  } else {
    std::erase_if(sections, [](const DrySection& one) {
      return one.lines.empty() && (one.key == "servers" || one.key == "recording" ||
                                   one.key == "warnings" || one.key == "not_used");
    });
    // Only the whole test can say BUG, RISK or PASS.
    const char* const label = status == "unknown" ? "UNKNOWN  " : "Dry run: ";
    context.terminal.out << fmt::format("{}{}\n", label, printable(summary));
    if (!context.terminal.quiet) {
      context.terminal.out << fmt::format("\n{}\n{}\n", dry_text(sections, request.verbose),
                                          status == "unknown"
                                              ? "Add -o DIR to save all that each node printed."
                                              : "Next: " + job.command);
    }
  }
  return violation != nullptr ? ExitCode::violation
         : problem.empty()    ? ExitCode::met
                              : ExitCode::undecided;
}

}  // namespace lockstep
