// The report "text": the result of one run on the terminal.
#include "reports/text/text.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checker/damage.hpp"
#include "core/events.hpp"
#include "core/fault_kinds.hpp"
#include "core/fault_table.hpp"
#include "core/resource_alias.hpp"
#include "core/scenario.hpp"
#include "findings/diagnosis/diagnosis.hpp"
#include "findings/diagnosis/property_words.hpp"
#include "findings/diagnosis/warnings.hpp"
#include "formats/wording/plain.hpp"
#include "reports/report.hpp"
#include "reports/text/ansi_style.hpp"
#include "reports/text/diagnosis_text.hpp"

namespace lockstep::reports {
namespace {

/// Brief output lists only the names of the checks if the evidence would get fewer lines.
constexpr std::size_t min_evidence_lines = 7;

std::string in_one_line(std::string paragraph) {
  std::ranges::replace(paragraph, '\n', ' ');
  while (paragraph.ends_with(' ')) paragraph.pop_back();
  return paragraph;
}

std::string faults_text(const std::vector<Fault>& faults, const Outcome& outcome) {
  if (faults.empty()) return "no faults";
  const std::vector<std::string>& clients = outcome.record.processes;
  std::vector<std::string> names;
  for (const Fault& fault : faults) {
    const bool hits_client = std::ranges::any_of(fault.targets, [&](const std::string& target) {
      return target == "self" || target.starts_with("client-") ||
             std::ranges::count(clients, target) > 0;
    });
    const std::string name(name_of_kind(fault.kind, hits_client));
    if (std::ranges::count(names, name) == 0) names.push_back(name);
  }
  return fmt::format("{} ({})", counted(faults.size(), "fault"), listed(names));
}

/// A disk error that no call got has tested nothing.
bool has_had_effect(const FaultSpan& fault, const Record& record) {
  if (fault.kind != FaultKindId::disk_error || !record.events) return true;
  const std::set<WorldTime>& calls = record.events->failed_disk_calls;
  return calls.lower_bound(fault.from) != calls.upper_bound(fault.to);
}

/// A fault that was never injected has tested nothing.
std::string injected_faults_text(const Outcome& outcome) {
  std::vector<Fault> injected;
  for (std::size_t i = 0; i < outcome.scenario.faults.size(); ++i) {
    const auto is_tested = [&](const FaultSpan& span) {
      return span.fault == i && has_had_effect(span, outcome.record);
    };
    if (std::ranges::none_of(outcome.record.faults, is_tested)) continue;
    injected.push_back(outcome.scenario.faults[i]);
  }
  return faults_text(injected, outcome);
}

std::string clients_text(const Scenario& scenario) {
  return counted(static_cast<std::uint64_t>(std::max<std::int64_t>(scenario.clients, 0)), "client");
}

std::string failed_check_text(const Verdict& verdict, bool decides, Detail detail) {
  if (detail == Detail::full) return verdict.explanation;
  const std::string label = violation_label(verdict.property);
  return decides && verdict.at ? fmt::format("{} at {} s", label, to_text(*verdict.at)) : label;
}

std::vector<CheckRow> rows_of_run(const Outcome& outcome, const std::vector<std::string>& required,
                                  Detail detail) {
  std::vector<CheckRow> rows;
  for (const Verdict& verdict : outcome.verdicts) {
    CheckRow row{verdict.property, check_result(verdict),
                 decides_exit_code(verdict.property, must_pass(verdict, outcome.scenario.resource),
                                   required),
                 verdict.explanation};
    if (row.result == CheckResult::fail) row.text = failed_check_text(verdict, row.decides, detail);
    if (!row.decides && (row.result == CheckResult::fail || row.result == CheckResult::unknown)) {
      row.text += warning_suffix(required);
    }
    rows.push_back(std::move(row));
  }
  for (const std::string& name : required) {
    if (std::ranges::find(rows, name, &CheckRow::property) != rows.end()) continue;
    rows.push_back({name, CheckResult::not_tested, true, not_applicable_text(name)});
  }
  return rows;
}

/// The first deciding check that neither passed nor failed, or null.
const CheckRow* first_undecided(const std::vector<CheckRow>& rows, bool by_request) {
  const auto found = std::ranges::find_if(rows, [&](const CheckRow& row) {
    if (!row.decides || row.result == CheckResult::pass) return false;
    return row.result == CheckResult::unknown || (by_request && row.result != CheckResult::fail);
  });
  return found == rows.end() ? nullptr : &*found;
}

class RunText {
 public:
  RunText(const Outcome& outcome, const TextOptions& options, const RunNotes& notes)
      : outcome_(outcome),
        options_(options),
        notes_(notes),
        style_(options.colour),
        answer_(answer_of(outcome, notes.required)),
        rows_(rows_of_run(outcome, notes.required, options.detail)),
        diagnosis_(diagnose(outcome)) {}

  std::string first_line() const {
    const std::string subject = subject_of(outcome_.scenario);
    if (notes_.status && diagnosis_)
      return headline(*notes_.status, subject, diagnosis_->result, options_);
    return headline(answer_, subject, result(), options_);
  }

  std::string brief_text() const {
    const Diagnosis* const shown = diagnosis_ && explains() ? &*diagnosis_ : nullptr;
    const auto with = [&](const std::string& evidence, bool compact) {
      return paragraphs(
          {first_line(), reason(), shown != nullptr ? cause_text(*shown, colour()) : "", evidence,
           shown != nullptr ? fix_text(shown->fix, colour()) : "", brief_checks(compact),
           applied_fix(), coverage(), warning_lines(doubts(), options_), reproduce_lines(options_),
           ending(!compact)});
    };
    const auto room = [&](bool compact) {
      return max_brief_lines - std::min(count_lines(with("", compact)) + 1, max_brief_lines);
    };
    if (shown == nullptr) return with("", room(false) == 0);
    const std::size_t wanted = count_lines(evidence_text(shown->evidence, false));
    const bool compact = room(false) < std::min(wanted, min_evidence_lines);
    return with(evidence_text(shown->evidence, colour(), room(compact)), compact);
  }

  std::string full_text() const {
    return paragraphs({first_line(), reason(),
                       diagnosis_ ? diagnosis_text(*diagnosis_, colour()) : "", applied_fix(),
                       field("Background", in_one_line(notes_.background)), full_checks(),
                       settings(), warning_lines(doubts(), options_), notes_.appendix,
                       reproduce_lines(options_), ending(false)});
  }

 private:
  bool colour() const { return options_.colour; }
  bool explains() const { return diagnosis_ && answer_ != Answer::pass; }
  bool ended_early() const { return !outcome_.failure.empty() || !outcome_.gave_up.empty(); }
  bool by_request() const { return !notes_.required.empty(); }

  std::string field(std::string_view label, std::string_view text) const {
    return labelled(style_.bold(label), text, field_indent);
  }

  std::string applied_fix() const {
    return field("Fixed bug", in_one_line(notes_.fixed_bug)) +
           field("Its fix", in_one_line(notes_.applied_fix));
  }

  std::string result() const {
    std::string violation = diagnosis_ ? diagnosis_->result : "";
    switch (answer_) {
      case Answer::error: return "the run stopped because of an error in the code";
      case Answer::unknown: return why_unknown();
      case Answer::fail: return violation;
      case Answer::warn: return warning_result();
      case Answer::pass: break;
    }
    return by_request() ? listed(notes_.required) + " passed in this run"
                        : "no violations found in this run";
  }

  /// The reason for the warning must follow the violation, and not the news that the data is
  /// intact.
  std::string warning_result() const {
    std::string why(warning_reason(notes_.required));
    if (!diagnosis_) return why;
    if (diagnosis_->severity == Severity::harm) return diagnosis_->result + why;
    return violation_text(diagnosis_->property, Tense::past) + why + intact_data_text(rows_);
  }

  std::string why_unknown() const {
    if (!outcome_.diverged.empty()) return "two runs of the same scenario differ";
    if (std::ranges::any_of(outcome_.program_errors, &ProgramError::fatal)) {
      return "a program failed, so the run was not completed";
    }
    if (!outcome_.gave_up.empty()) return "the run gave up before its end";
    const CheckRow* row = first_undecided(rows_, by_request());
    if (row == nullptr) return "no safety property was tested";
    if (row->result == CheckResult::metric) return row->property + " is only a metric";
    return row->property +
           (row->result == CheckResult::unknown ? " is inconclusive" : " was not tested");
  }

  /// Why the run did not end normally.
  std::string reason() const {
    constexpr std::size_t indent = 8;
    std::string out = labelled(style_.bold("Error"), outcome_.failure, indent);
    out += labelled(style_.bold("Reason"), outcome_.gave_up, indent);
    return out + labelled(style_.bold("Reason"), outcome_.diverged, indent);
  }

  std::string brief_checks(bool compact) const {
    std::vector<CheckRow> rows = rows_;
    // The reason above applies to all inconclusive checks.
    if (ended_early()) {
      std::erase_if(rows, [](const CheckRow& row) { return row.result == CheckResult::unknown; });
    }
    return failed_checks(rows, colour(), compact);
  }

  std::string full_checks() const {
    if (notes_.status && !notes_.lists_checks) return "";
    const auto is_like_first = [&](const Verdict& verdict) {
      return verdict.status == Status::unknown &&
             verdict.explanation == outcome_.verdicts.front().explanation;
    };
    // A program that does not start leaves all properties inconclusive for the same reason.
    if (outcome_.verdicts.size() > 1 && std::ranges::all_of(outcome_.verdicts, is_like_first)) {
      return failed_checks(
          {{"all properties", CheckResult::unknown, true, outcome_.verdicts.front().explanation}},
          colour(), false);
    }
    return all_checks(rows_, colour());
  }

  std::string application() const {
    const ApplicationLog& log = outcome_.record.application;
    std::string out = field("Inferred", listed(log.inferred));
    std::vector<std::string> held;
    for (const InvariantResult& invariant : log.invariants) {
      if (invariant.status == Status::holds) held.push_back('"' + invariant.name + '"');
    }
    out += field("Passed", listed(held));
    if (log.requests.empty()) return out;
    const auto count = [&](RequestResult result) {
      return std::ranges::count(log.requests, result, &LoadRequest::result);
    };
    return out +
           field("Requests",
                 fmt::format("{} succeeded, {} failed, {} unknown", count(RequestResult::succeeded),
                             count(RequestResult::failed), count(RequestResult::unknown)));
  }

  /// What a run without a failure did and did not test.
  std::string coverage() const {
    std::string out = application();
    for (const CheckRow& row : rows_) {
      if (!by_request() || !row.decides || row.result != CheckResult::not_tested) continue;
      out += field("Required", row.property + " was " + row.text);
    }
    if (answer_ != Answer::pass) return out;
    const std::vector<std::string> checks = untested_properties(outcome_.verdicts);
    std::string untested = outcome_.scenario.faults.empty() ? "any fault" : "other faults";
    const auto has_effect = [this](const auto& one) {
      return has_had_effect(one, outcome_.record);
    };
    if (!std::ranges::all_of(outcome_.record.faults, has_effect))
      untested = "a disk-error that no call got, " + untested;
    untested += ", other seeds" + (checks.empty() ? "" : ", and these checks: " + listed(checks));
    return out +
           field("Tested", fmt::format("{}, {}, {}", clients_text(outcome_.scenario),
                                       counted(outcome_.stats.holds, "acquisition"),
                                       injected_faults_text(outcome_))) +
           field("Not tested", untested) +
           labelled_command(style_.bold("Next"), notes_.next, field_indent);
  }

  std::string settings() const {
    const Scenario& scenario = outcome_.scenario;
    const std::string values =
        uses_real_programs(scenario) ? subject_of(scenario) : brief(scenario.lock_settings);
    return application() + field("Lock", scenario.lock + (values.empty() ? "" : " ") + values) +
           field("Workload", fmt::format("{}, {}", scenario.workload, clients_text(scenario))) +
           field("Resource",
                 fmt::format("{}: {}", name_of(scenario.resource), meaning_of(scenario.resource))) +
           field("Faults", faults_text(scenario.faults, outcome_)) +
           field("Run", fmt::format("{} s simulated, {}, {}, {}",
                                    to_text(WorldTime(outcome_.stats.simulated)),
                                    counted(outcome_.stats.events, "event"),
                                    counted(outcome_.stats.messages, "message"),
                                    counted(outcome_.stats.holds, "acquisition"))) +
           field("Digest", fmt::format("{:016x}", outcome_.digest));
  }

  /// Brief output reports a problem once, and omits doubts about a run that failed anyway.
  std::vector<std::string> doubts() const {
    const bool has_reason = explains() || ended_early() || !outcome_.diverged.empty();
    if (options_.detail != Detail::full && has_reason) return program_warnings(outcome_);
    return warnings(outcome_, false);
  }

  std::string ending_with(TestStatus status) const {
    return fmt::format(
        "{}{}; seed {}\n", answer_label(status, colour()),
        notes_.has_saved_status ? " when it was saved, and the run still fails" : " in this run",
        outcome_.scenario.seed);
  }

  std::string ending(bool with_hint) const {
    if (notes_.status) return ending_with(*notes_.status);
    std::string out;
    if (!notes_.note.empty()) out += labelled("", "note: " + notes_.note, 0);
    out += exit_code_help(answer_, rows_, notes_.required, options_);
    if (with_hint) {
      out += options_.report.empty()
                 ? "Add -v for all checks and settings, or -o DIR for an HTML timeline.\n"
                 : "Add -v for all checks and settings.\n";
    }
    return out +
           status_line(answer_, rows_, fmt::format("seed {}", outcome_.scenario.seed), options_);
  }

  const Outcome& outcome_;
  const TextOptions& options_;
  const RunNotes& notes_;
  AnsiStyle style_;
  Answer answer_;
  std::vector<CheckRow> rows_;
  std::optional<Diagnosis> diagnosis_;
};

}  // namespace

Answer answer_of(const Outcome& outcome, const std::vector<std::string>& required) {
  if (!outcome.failure.empty()) return Answer::error;
  if (!outcome.diverged.empty()) return Answer::unknown;
  const std::vector<CheckRow> rows = rows_of_run(outcome, required, Detail::brief);
  const auto fails = [](const CheckRow& row) {
    return row.decides && row.result == CheckResult::fail;
  };
  if (std::ranges::any_of(rows, fails)) return Answer::fail;
  const bool tested_nothing = required.empty() && !tested_safety(outcome.verdicts);
  if (!outcome.gave_up.empty() || tested_nothing ||
      first_undecided(rows, !required.empty()) != nullptr) {
    return Answer::unknown;
  }
  return pass_or_warn(rows, required);
}

std::string tell(const Outcome& outcome, const TextOptions& options, const RunNotes& notes) {
  const RunText run(outcome, options, notes);
  if (options.detail == Detail::headline) return run.first_line();
  return options.detail == Detail::brief ? run.brief_text() : run.full_text();
}

std::string tell_story(const Outcome& outcome) {
  const std::optional<Diagnosis> diagnosis = diagnose(outcome);
  if (!diagnosis) return "";
  return paragraphs({cause_text(*diagnosis, false), evidence_text(diagnosis->evidence, false)});
}

std::string subject_of(const Scenario& scenario) {
  if (!uses_real_programs(scenario)) return scenario.lock;
  return scenario.programs.file.empty() ? scenario.programs.command : scenario.programs.file;
}

Report text() {
  return {.name = "text",
          .summary = "the result, its cause and all checks, as plain text",
          .file_name = "report.txt",
          .write = [](const Outcome& outcome) { return tell(outcome, {}); }};
}

}  // namespace lockstep::reports
