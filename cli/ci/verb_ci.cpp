// lockstep ci: the checks of lockstep.json, first on what once failed, then on new seeds.
#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <filesystem>

#include "cli/assess/test_files.hpp"
#include "cli/check/output.hpp"
#include "cli/ci/ci_file.hpp"
#include "cli/ci/corpus.hpp"
#include "cli/ci/evidence.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/output/explained_run.hpp"
#include "cli/output/exports.hpp"
#include "cli/output/run_files.hpp"
#include "cli/output/shrink_files.hpp"
#include "cli/sweep/campaign_rows.hpp"
#include "cli/sweep/job.hpp"
#include "cli/verbs.hpp"
#include "findings/diagnosis/severity.hpp"
#include "findings/diagnosis/warnings.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/wording/plain.hpp"
#include "harness/campaign/rows.hpp"
#include "harness/run.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "reports/assess/test_renderers.hpp"

namespace lockstep {
namespace {

using Clock = std::chrono::steady_clock;

constexpr Duration usual_budget = 60s;

/// The violations that matter to the check.
std::vector<const Verdict*> violations_in(const Outcome& outcome, const CiCheck& check) {
  std::vector<const Verdict*> violations;
  for (const Verdict& verdict : outcome.verdicts) {
    if (verdict.status == Status::violated && counts(check, verdict.property, verdict.claimed)) {
      violations.push_back(&verdict);
    }
  }
  return violations;
}

/// For SweepJob::note: groups the runs by the first violation that matters.
std::string note_of(const Outcome& outcome, const CiCheck& check) {
  const std::vector<const Verdict*> violations = violations_in(outcome, check);
  return violations.empty() ? std::string() : pattern_note(outcome, *violations.front());
}

/// What may go into the corpus: a run and the property that it violates.
struct Candidate {
  std::string property;
  Scenario scenario;
};

struct Found {
  std::string property;
  std::uint64_t runs = 0;
  std::uint64_t seed = 0;
  bool promised = false;
};

/// "belief-exclusion is violated in 3 of 40 runs, first at seed 7; linearizable in 2".
std::string told(const std::vector<Found>& found, std::uint64_t runs) {
  std::string text;
  for (const Found& one : found) {
    text += text.empty()
                ? fmt::format("{} is violated in {} of {}, first at seed {}", one.property,
                              grouped(one.runs), counted(runs, "run"), one.seed)
                : fmt::format("; {} in {}", one.property, grouped(one.runs));
  }
  return text;
}

/// "belief-exclusion is violated, at seed 2"; a promise that was broken, if any was.
std::string told_as_expected(const std::vector<Found>& found) {
  const auto broken = std::ranges::find(found, true, &Found::promised);
  const Found& one = broken == found.end() ? found.front() : *broken;
  return fmt::format("fails as expected: {} is violated at seed {}{}", one.property, one.seed,
                     one.promised ? "" : " (not guaranteed)");
}

/// "1 of 2,000 runs, the budget ended".
std::string runs_told(const SweepResult& result, const CiCheck& check) {
  if (!check.runs || result.runs >= *check.runs || result.interrupted) {
    return counted(result.runs, "run");
  }
  return fmt::format("{} of {} (the time budget ended)", grouped(result.runs),
                     counted(*check.runs, "run"));
}

std::vector<Found> found_in(const SweepResult& result, const CiCheck& check) {
  std::vector<Found> found;
  for (const auto& [name, count] : result.properties) {
    const bool any = check.violation_expected || !check.properties.empty();
    const auto& seed = any ? count.first_seed : count.first_broken_seed;
    if (!seed || !counts(check, name, count.broken > 0)) continue;
    found.push_back({name, any ? count.violated : count.broken, *seed, count.broken > 0});
  }
  return found;
}

/// What broke without a promise, where a check expects safe: a pass, and yet no harmless one.
std::string harm_in(const SweepResult& result) {
  std::string text;
  for (const auto& [name, count] : result.properties) {
    if (count.violated == 0 || count.broken > 0) continue;
    text += fmt::format("{} {} in {}", text.empty() ? "also violated:" : ",", name,
                        counted(count.violated, "run"));
  }
  return text;
}

/// How many runs a check is told from, and was to be; none: as many as fit into the budget.
struct Extent {
  std::uint64_t runs = 0;
  std::optional<std::uint64_t> planned{};
  std::vector<std::string> not_tested{};  // properties that none of these runs tested
  std::vector<std::string> warnings{};    // about real programs
};

Extent extent_of(const SweepResult& result, const CiCheck& check) {
  Extent extent{result.runs, check.runs};
  if (!check.violation_expected) extent.not_tested = never_tested(result);
  if (result.first_program_error_seed) {
    extent.warnings.push_back(fmt::format("a program failed and was restarted in {}; seed {}: {}",
                                          counted(result.program_errors, "run"),
                                          *result.first_program_error_seed,
                                          result.first_program_error));
  }
  if (result.runs > 0 && result.uncontended_runs == result.runs) {
    extent.warnings.emplace_back(uncontended_warning);
  }
  return extent;
}

/// The checks of one file, one after the other.
class CiSession {
 public:
  CiSession(const CiRequest& request, const CiFile& file, const VerbContext& context)
      : file_(file),
        request_(request),
        context_(context),
        terminal_(context.terminal),
        explain_(context.command("replay") + " "),
        corpus_(std::filesystem::path(request.file).parent_path() / file.corpus) {}

  Checked<ExitCode> run(Duration budget) {
    const Clock::time_point end = Clock::now() + budget;
    for (const std::string& path : corpus_.idle(file_)) {
      terminal_.err << fmt::format(
          "warning: {} is not replayed, because it belongs to no check that expects \"safe\"\n",
          printable(path));
    }
    for (const CiCheck& check : file_.checks) {
      if (enough()) break;
      replay_corpus(check);
    }
    for (std::size_t i = 0; i < file_.checks.size(); ++i) {
      if (enough() || code_ == ExitCode::interrupted) {
        leave_out(file_.checks[i]);
        continue;
      }
      const auto left = static_cast<std::int64_t>(file_.checks.size() - i);
      const Duration share = std::max<Duration>((end - Clock::now()) / left, 1ms);
      const CiCheck& check = file_.checks[i];
      const Checked<void> ok =
          check.test ? test(check.name, *check.test, share) : sweep(check, share);
      if (!ok) return complain(ok.error());
    }
    return code_;
  }

  reports::Answer answer() const {
    if (code_ == ExitCode::met)
      return has_lost_data_ ? reports::Answer::warn : reports::Answer::pass;
    const bool is_open = code_ == ExitCode::undecided || code_ == ExitCode::interrupted;
    return is_open ? reports::Answer::unknown : reports::Answer::fail;
  }

  std::string last_line() const {
    const auto passed = std::ranges::count_if(cases_, [](const reports::CheckCase& one) {
      return one.failure.empty() && !one.undecided;
    });
    return fmt::format(
        "{} (exit {}): {}\n", answer_label(answer(), terminal_.colours_on_out()),
        static_cast<int>(code_),
        answer() == reports::Answer::warn
            ? "data lost, which fails `lockstep test`"
            : fmt::format("{} of {} passed", passed, counted(cases_.size(), "check")));
  }

  const std::vector<reports::CheckCase>& cases() const { return cases_; }
  /// Of each of cases().
  const std::vector<Extent>& extents() const { return extents_; }

 private:
  bool enough() const { return request_.fail_fast && code_ != ExitCode::met; }

  /// It is in no report as if it had passed.
  void leave_out(const CiCheck& check) {
    reports::CheckCase one{check.name};
    one.file = request_.file;
    one.undecided = true;
    one.remark = "not run";
    tell(std::move(one), {0, check.runs});
  }

  /// A saved scenario with the lock, its settings and the resource as the check has them today.
  static Checked<Scenario> saved(const CiCheck& check, const std::string& path) {
    Checked<Scenario> scenario = load_scenario(path);
    if (!scenario) return complain(scenario.error());
    scenario->lock = check.options.base.lock;
    scenario->lock_settings = check.options.base.lock_settings;
    scenario->resource = check.options.base.resource;
    for (const Problem& problem : problems_of(*scenario)) {
      return complain({ExitCode::bad_file,
                       fmt::format("with the lock of check {}: {}: {}", check.name, problem.where,
                                   problem.what),
                       path,
                       {},
                       "remove the file from the corpus if it no longer applies to this check"});
    }
    return scenario;
  }

  void replay(const CiCheck& check, const std::string& path) {
    reports::CheckCase one{check.name + "/" + std::filesystem::path(path).filename().string()};
    one.file = path;
    const Checked<Scenario> scenario = saved(check, path);
    if (!scenario) {
      const Complaint& complaint = scenario.error();
      one.failure = fmt::format("{}: {}", complaint.where, complaint.what);
      one.detail = complaint.advice;
      code_ = worse(code_, ExitCode::bad_file);
      return tell(std::move(one), {0, 1});
    }
    const TimedOutcome timed = timed_run(*scenario, false);
    const Outcome& outcome = timed.outcome;
    one.wall = timed.wall;
    if (!outcome.failure.empty()) {
      one.failure = "an error stopped the run: " + outcome.failure;
      code_ = worse(code_, ExitCode::internal);
    } else if (!outcome.diverged.empty()) {
      one.failure = "two runs of this scenario differ";
      one.detail = outcome.diverged;
      code_ = worse(code_, ExitCode::diverged);
    } else if (const auto violations = violations_in(outcome, check); !violations.empty()) {
      corpus_.remember(check, outcome, violations);
      one.failure = fmt::format("{} is violated again", violations.front()->property);
      one.detail = explain_ + shell_word(path);
      code_ = worse(code_, ExitCode::violation);
    } else {
      one.remark = left_open(outcome, check);
      one.undecided = !one.remark.empty();
      if (one.undecided) code_ = worse(code_, ExitCode::undecided);
    }
    tell(std::move(one), {1, 1, {}, program_warnings(outcome)}, "as saved");
  }

  void replay_corpus(const CiCheck& check) {
    if (check.violation_expected || check.test) return;
    for (const std::string& path : corpus_.files_of(check)) {
      if (enough()) break;
      replay(check, path);
    }
  }

  /// Each finding is a case of its own, so that reports show accepted risks too.
  Checked<void> test(const std::string& name, TestJob job, Duration budget) {
    const std::string output = request_.output.empty() ? "" : path_in(request_.output, name);
    if (!output.empty()) {
      if (Checked<void> ok = check_output(output); !ok) return ok;
    }
    job.request.workers = request_.workers;
    job.budget = budget;
    job.command = test_command(job.request, budget);
    FinishedTest finished = run_test(job, terminal_);
    point_to_saved_runs(finished.report, output, context_);
    finished.report.subject = name;
    if (!request_.json) terminal_.out << test_output(finished, output, context_) << std::flush;
    reports::CheckSuite suite = reports::test_suite(finished.report);
    for (reports::CheckCase& one : suite.cases) {
      one.name = name + "/" + one.name;
      if (one.file.empty()) one.file = request_.file;
      Extent extent{finished.report.runs};
      if (&one == &suite.cases.back()) {
        extent.not_tested = reports::untested_parts_of(finished.report);
        extent.warnings = finished.report.warnings;
      }
      cases_.push_back(std::move(one));
      extents_.push_back(std::move(extent));
    }
    const bool interrupted = finished.code == ExitCode::interrupted;
    code_ = interrupted ? finished.code : worse(code_, finished.code);
    if (output.empty()) return {};
    return write_output(output, test_files(finished, output), terminal_);
  }

  Checked<FinishedSweep> search(const CiCheck& check, Duration budget) {
    SweepJob job;
    job.name = check.name;
    job.options = check.options;
    job.strategy = check.strategy;
    job.runs = check.runs.value_or(without_end);
    job.budget = budget;
    job.workers = static_cast<unsigned>(request_.workers);
    job.will_shrink = [&](const SweepResult& so_far) { return !found_in(so_far, check).empty(); };
    job.keep_failures = !check.violation_expected;
    job.note = [&](const Outcome& outcome) { return note_of(outcome, check); };
    const bool first = check.violation_expected || request_.fail_fast;
    job.enough = [&](const SweepResult& so_far) {
      return first && !found_in(so_far, check).empty();
    };
    return carry_out(job, terminal_);
  }

  Checked<void> sweep(const CiCheck& check, Duration budget) {
    const Checked<FinishedSweep> finished = search(check, budget);
    if (!finished) return complain(finished.error());
    const SweepResult& result = finished->result;
    reports::CheckCase one{check.name};
    one.file = request_.file;
    one.wall = finished->wall;
    const std::vector<Found> found = found_in(result, check);
    std::string more = runs_told(result, check);
    if (result.failures > 0) {
      one.failure = "an error stopped a run: " + result.first_failure;
      code_ = worse(code_, ExitCode::internal);
    } else if (result.diverged > 0) {
      one.failure = "two runs with the same seed differ, first at seed " +
                    std::to_string(*result.first_diverged_seed);
      one.detail = result.first_divergence;
      code_ = worse(code_, ExitCode::diverged);
    } else if (!found.empty() && check.violation_expected) {
      more = told_as_expected(found);
    } else if (!found.empty()) {
      one.failure = told(found, result.runs);
      const Checked<std::string> saved =
          save(check, *finished, found, shrinking_within(budget - finished->wall));
      if (!saved) return complain(saved.error());
      one.detail = *saved;
      code_ = worse(code_, ExitCode::violation);
    } else if (const std::string why = nothing_said_by(result, check); !why.empty()) {
      one.undecided = true;
      one.remark = why;
      code_ = worse(code_, ExitCode::undecided);
    } else if (check.violation_expected) {
      one.failure = "expected a violation, but found none in " + more;
      one.detail = left_open(result, check);
      code_ = worse(code_, ExitCode::violation);
    } else if (const std::string open = left_open(result, check); !open.empty()) {
      one.undecided = true;
      one.remark = open;
      code_ = worse(code_, ExitCode::undecided);
    } else {
      one.remark = harm_in(result);
      if (!one.remark.empty()) more += "; " + one.remark;
      for (const auto& [name, count] : result.properties)
        has_lost_data_ |= count.violated > 0 && !worst_harm({name}).empty();
    }
    tell(std::move(one), extent_of(result, check), more);
    if (result.interrupted) code_ = ExitCode::interrupted;
    return {};
  }

  /// The smallest run of each kind of failure, then the first of each property: some show only
  /// where another one is violated, too.
  static Checked<std::vector<Candidate>> candidates(const FinishedSweep& finished,
                                                    const std::vector<Found>& found) {
    std::vector<Candidate> all;
    for (const FailureRow& failure : finished.failures) {
      if (failure.property.empty()) continue;
      const Checked<Scenario> scenario =
          scenario_in(failure.scenario, fmt::format("the run of seed {}", failure.seed));
      if (!scenario) return complain(scenario.error());
      all.push_back({failure.property, *scenario});
    }
    for (const Found& one : found) {
      const Scenario* scenario = kept_scenario(finished.result, one.seed);
      if (scenario != nullptr) all.push_back({one.property, *scenario});
    }
    return all;
  }

  /// Adds to the corpus what it does not know yet, made small. Says what to do with it.
  Checked<std::string> save(const CiCheck& check, const FinishedSweep& finished,
                            const std::vector<Found>& found, const ShrinkOptions& shrinking) {
    std::vector<std::string> saved;
    const auto all = candidates(finished, found);
    if (!all) return complain(all.error());
    for (const Candidate& one : *all) {
      const Checked<std::string> path = corpus_.add(check, one.scenario, one.property, shrinking);
      if (!path) return complain(path.error());
      if (!path->empty()) saved.push_back(*path);
    }
    if (saved.empty()) return "this failure is already in the corpus";
    if (saved.size() == 1) return explain_ + shell_word(saved.front());
    return fmt::format("{}{}  # {} added to {}", explain_, shell_word(saved.front()),
                       counted(saved.size(), "failure"), corpus_.folder_of(check));
  }

  /// `more`: what is told of one that passed.
  void tell(reports::CheckCase one, Extent extent, const std::string& more = {}) {
    const bool failed = !one.failure.empty();
    one.is_error = one.undecided && code_ != ExitCode::violation;
    const Status status = failed          ? Status::violated
                          : one.undecided ? Status::unknown
                                          : Status::holds;
    if (!request_.json) {
      const char* mark = failed ? "FAIL   " : one.undecided ? "UNKNOWN" : "PASS   ";
      terminal_.out << fmt::format("{}  {}: {}\n", terminal_.paint(mark, status),
                                   printable(one.name),
                                   printable(failed          ? one.failure
                                                      : one.undecided ? one.remark
                                                                      : more));
      if (failed && !one.detail.empty())
        terminal_.out << "         " << printable(one.detail) << "\n";
      if (status == Status::holds && !extent.not_tested.empty()) {
        terminal_.out << "         not tested: " << listed(extent.not_tested) << "\n";
      }
      for (const std::string& warning : extent.warnings) {
        terminal_.out << "         warning: " << printable(warning) << "\n";
      }
      terminal_.out << std::flush;
    }
    cases_.push_back(std::move(one));
    extents_.push_back(std::move(extent));
  }

  const CiFile& file_;
  const CiRequest& request_;
  const VerbContext& context_;
  Terminal& terminal_;
  std::string explain_;  // the beginning of a command to look at a failure with
  Corpus corpus_;
  std::vector<reports::CheckCase> cases_;
  std::vector<Extent> extents_;
  ExitCode code_ = ExitCode::met;
  bool has_lost_data_ = false;  // in a check that passed
};

std::vector<std::string> warnings_of(const CiSession& session) {
  std::vector<std::string> all;
  for (std::size_t i = 0; i < session.cases().size(); ++i) {
    const std::string& name = session.cases()[i].name;
    const Extent& extent = session.extents()[i];
    if (!extent.not_tested.empty()) {
      all.push_back(fmt::format("{}: not tested: {}", name, listed(extent.not_tested)));
    }
    for (const std::string& one : extent.warnings) all.push_back(fmt::format("{}: {}", name, one));
  }
  return all;
}

void tell_json(const CiSession& session, Terminal& terminal) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "ci").key("checks").array();
  for (std::size_t i = 0; i < session.cases().size(); ++i) {
    const reports::CheckCase& one = session.cases()[i];
    const Extent& extent = session.extents()[i];
    json.object().field("name", one.name).field("met", one.failure.empty() && !one.undecided);
    json.field("undecided", one.undecided).field("failure", one.failure);
    json.field("detail", one.detail).field("reason", one.remark);
    json.field("not_tested", extent.not_tested).field("warnings", extent.warnings);
    json.field("runs", extent.runs).key("planned");
    extent.planned ? json.value(*extent.planned) : json.null();
    json.end();
  }
  json.end().end();
  terminal.out << json.text() << "\n";
}

}  // namespace

Checked<ExitCode> check_repository(const CiRequest& asked, VerbContext context) {
  CiRequest request = asked;
  request.json = context.json;
  std::error_code absent;
  if (request.file == CiRequest().file && !std::filesystem::exists(request.file, absent) &&
      std::filesystem::exists(deployment::default_deployment_file, absent)) {
    return test_lock({.scenario = {},
                      .budget = request.budget,
                      .workers = request.workers,
                      .junit = request.junit,
                      .exports = request.exports,
                      .output = request.output},
                     context);
  }
  const Checked<CiFile> file = load_ci_file(request.file);
  if (!file) return complain(file.error());
  Duration budget = file->budget.value_or(usual_budget);
  if (request.budget) {
    const Checked<Duration> typed = length_of_time("--budget", *request.budget);
    if (!typed) return complain(typed.error());
    budget = *typed;
  }
  const auto exports = exports_of(request.exports, Told::checks, {});
  if (!exports) return complain(exports.error());
  if (const Checked<void> ok = check_machines(request.junit); !ok) return complain(ok.error());
  CiSession session(request, *file, context);
  const Checked<ExitCode> code = session.run(budget);
  if (!code) return complain(code.error());
  context.set_status(name_of(session.answer()));
  if (context.json) {
    tell_json(session, context.terminal);
  } else {
    context.terminal.out << session.last_line();
  }
  const std::string seed = std::to_string(file->checks.front().options.base.seed);
  const reports::CheckSuite suite{"lockstep ci", seed, session.cases(), warnings_of(session)};
  if (const auto ok = write_exports(*exports, suite); !ok) return complain(ok.error());
  const auto told = tell_machines(suite, request.junit, context.terminal);
  if (!told) return complain(told.error());
  return *code;
}

}  // namespace lockstep
