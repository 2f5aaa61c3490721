// The result of a test, a sweep, a run or a check on the terminal. The first lines say whether the
// lock is safe, and what to change.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "formats/wording/plain.hpp"
#include "reports/assess/margin_text.hpp"
#include "reports/assess/race_list.hpp"
#include "reports/assess/test_renderers.hpp"
#include "reports/text/ansi_style.hpp"
#include "reports/text/diagnosis_text.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t min_evidence_lines = 6;
constexpr std::size_t min_lines_of_lock_history = 16;

std::string upper(std::string_view word) {
  std::string text(word);
  for (char& c : text) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return text;
}

std::string help_line(const std::string& text) {
  return "help: " + wrapped(printable(text), 6, terminal_columns) + "\n";
}

/// A long path loses its first directories, and a long command its end.
std::string short_subject(std::string subject) {
  constexpr std::size_t longest = 32;
  const bool is_path = subject.find(' ') == std::string::npos;
  while (is_path && columns(subject) > longest) {
    const std::size_t slash = subject.find('/', subject.starts_with("…/") ? sizeof("…") : 1);
    if (slash == std::string::npos) break;
    subject.replace(0, slash, "…");
  }
  return shortened(subject, longest);
}

class TestText {
 public:
  TestText(const TestReport& report, const TextOptions& options)
      : report_(report), options_(options), style_(options.colour), status_(status_of(report)) {}

  std::string whole() const {
    if (options_.detail == Detail::headline) return first_line();
    if (status_ == TestStatus::pass || status_ == TestStatus::unknown) {
      // No row of the table stands for this risk.
      const auto race = std::ranges::find(report_.findings, not_serializable_risk, &Finding::id);
      const bool has_race = race != report_.findings.end() && is_open(*race);
      return paragraphs({first_line() + next_step(), has_race ? details(*race) : "", note_details(),
                         options_.evidence, race_list(report_, style_, is_full()), table(),
                         finding_lists(0), coverage(true), ending()});
    }
    const Finding& main = report_.findings.front();
    const std::string answer = first_line() + cause_and_fix(main);
    const std::string rest = paragraphs(
        {finding_lists(is_full() ? report_.findings.size() : 1) + coverage(is_full()), ending()});
    const std::size_t used = count_lines(answer + rest) + 2;
    const bool needs_history = main.diagnosis.has_lock_history && status_ == TestStatus::bug;
    const std::size_t least = needs_history ? min_lines_of_lock_history : min_evidence_lines;
    const std::size_t room = std::max(max_brief_lines, used + least) - used;
    std::vector<std::string> blocks{
        answer, is_full() ? full_evidence_text(main.diagnosis, options_.colour)
                          : evidence_text(main.diagnosis.evidence, options_.colour, room)};
    for (std::size_t i = 1; is_full() && i < report_.findings.size(); ++i) {
      blocks.push_back(details(report_.findings[i]));
    }
    blocks.push_back(options_.evidence);
    blocks.push_back(race_list(report_, style_, is_full()));
    blocks.push_back(table());
    blocks.push_back(rest);
    return paragraphs(blocks);
  }

 private:
  bool is_full() const { return options_.detail == Detail::full; }

  bool is_test() const { return report_.verb == "test"; }

  /// A test does not explain its notes, but a single run shows how its data was protected.
  std::string note_details() const {
    if (is_test() || !is_full() || report_.findings.empty()) return "";
    return diagnosis_text(report_.findings.front().diagnosis, options_.colour);
  }

  std::string table() const {
    if (!is_test()) return is_full() ? all_checks(report_.checks, options_.colour) : "";
    return status_ == TestStatus::bug ? "" : margin_table(report_, style_);
  }

  /// Whether the file accepts the risk at any margin, although it has one.
  static bool is_unbounded(const Finding& one) {
    return one.accepted && !one.reason.empty() && one.relied_on == 0 &&
           accept_option(one) != one.id;
  }

  std::string accept_help() const {
    if (!report_.can_accept_risks || status_ == TestStatus::unknown) return "";
    std::string entries;
    for (const Finding& one : report_.findings) {
      // The fix of a difference names the data to accept, which is less than the whole risk.
      if (one.kind != FindingKind::risk || one.id == not_serializable_risk) continue;
      if (is_open(one) && !report_.file.ends_with("lockstep.toml"))
        return help_line(fmt::format("to accept a risk, add --accept {}, or --accept risks for all",
                                     accept_option(one)));
      if (is_open(one) || is_unbounded(one)) entries += "      " + accept_entry(one) + "\n";
    }
    if (entries.empty()) return "";
    return help_line(status_ == TestStatus::risk
                         ? "to accept a risk, put its line under [accept] in lockstep.toml:"
                         : "to fail when a margin shrinks, use these lines under [accept]:") +
           entries;
  }

  std::string status_label() const { return answer_label(status_, options_.colour); }

  std::string first_line() const {
    const std::size_t indent = name_of(status_).size() + 2;
    std::string line = fmt::format("{}: {}", report_.subject, summary_of(report_));
    if (indent + columns(line) > terminal_columns)
      line = short_subject(report_.subject) + ": " + summary_of(report_);
    if (options_.detail != Detail::headline) return labelled(status_label(), line, indent);
    return fmt::format("{}  {}\n", status_label(), printable(line));
  }

  std::string next_step() const {
    const bool has_accepted = std::ranges::any_of(report_.findings, &Finding::accepted);
    const std::string text =
        status_ == TestStatus::unknown ? main_gap_of(report_).remedy
        : !is_test()                   ? ""
        : report_.has_only_saved_runs  ? "Keep it as a regression test."
        : std::ranges::any_of(report_.findings, is_unbounded)
            ? "Check the margins below. [accept] does not state them, so any margin passes."
        : has_accepted ? "Nothing needs to change while you accept these risks."
                       : "Nothing needs to change for the tested conditions.";
    return labelled(style_.bold("Fix"), text, name_of(status_).size() + 2);
  }

  /// A risk's headline names its fault. Without differences, nothing else would name the damage.
  std::string damage_of(const Finding& finding) const {
    const Diagnosis& diagnosis = finding.diagnosis;
    const bool is_unnamed = is_test() && finding.kind == FindingKind::risk &&
                            diagnosis.differences.empty() && diagnosis.property == "invariants";
    return is_unnamed ? labelled(style_.bold("Data"), diagnosis.result, diagnosis_indent) : "";
  }

  std::string cause_and_fix(const Finding& finding) const {
    Fix fix = finding.diagnosis.fix;
    fix.text = fix_of(finding);
    std::string text = damage_of(finding) + cause_text(finding.diagnosis, options_.colour);
    for (const auto& [label, fact] : facts_of_race(finding))
      text += labelled(style_.bold(label), fact, diagnosis_indent);
    return text + fix_text(fix, options_.colour);
  }

  std::string details(const Finding& finding) const {
    if (finding.kind == FindingKind::note) return "";
    const std::string title = fmt::format("{}: {}", name_of(finding), summary_of(finding));
    return paragraphs(
        {labelled(style_.bold(upper(name_of(finding.kind))), title, diagnosis_indent) +
             cause_and_fix(finding),
         full_evidence_text(finding.diagnosis, options_.colour)});
  }

  std::string field(std::string_view label, const std::vector<std::string>& items) const {
    return labelled(style_.bold(label), fmt::format("{}", fmt::join(items, ", ")), field_indent);
  }

  /// `explained` is the number of findings that were shown in detail.
  std::string finding_lists(std::size_t explained) const {
    std::string bugs;
    std::string timeout;
    std::vector<std::string> risks;
    std::vector<std::string> accepted;
    std::vector<std::string> notes;
    std::vector<std::string> lucky;
    for (std::size_t i = 0; i < report_.findings.size(); ++i) {
      const Finding& finding = report_.findings[i];
      if (finding.kind == FindingKind::note && finding.id == "sql-timeout") {
        timeout = field("Note", {"It is " + summary_of(finding) + "."});
      } else if (finding.kind == FindingKind::note) {
        (finding.rejected_a_write ? notes : lucky).push_back(finding.id);
      } else if (finding.kind == FindingKind::risk) {
        const FaultType* const fault = find_fault_type(finding.id);
        if (fault != nullptr && report_.results.contains(fault->id))
          continue;  // It is in the table.
        if (name_of(finding) == finding.id)
          (finding.accepted ? accepted : risks).push_back(finding.id);
      } else if (i >= explained && !finding.race) {
        bugs += field("Also a bug", {fmt::format("{}: {}", finding.id, finding.diagnosis.cause)});
      }
    }
    if (!notes.empty()) {
      notes.front().insert(0, "Two clients held the lock, but the resource protected the data: ");
    }
    if (!lucky.empty()) lucky.front().insert(0, "Two clients held the lock. No damage was seen: ");
    std::string reasons;
    for (const Finding& finding : report_.findings) {
      if (!finding.accepted || finding.reason.empty() || name_of(finding) != finding.id) continue;
      reasons += field("Accepted", {fmt::format("{}: {}", finding.id, finding.reason)});
      std::erase(accepted, finding.id);
    }
    return bugs + field("Risks", risks) + reasons + field("Accepted", accepted) +
           field("Note", notes) + field("Note", lucky) + timeout;
  }

  std::string coverage(bool with_tested) const {
    std::string text = field("Inferred", report_.inferred);
    text += labelled(style_.bold("Coverage"), coverage_text(report_), field_indent);
    // Beside a bug, these lists are of no use yet.
    const bool lists_gaps = status_ != TestStatus::bug || is_full();
    for (std::string label = "Endpoints";
         const std::string& line : endpoint_lines(report_.endpoints, is_full())) {
      if (lists_gaps) text += labelled(style_.bold(std::exchange(label, "")), line, field_indent);
    }
    if (with_tested) text += field("Tested", report_.tested);
    if (lists_gaps) text += further_gaps();
    if (lists_gaps) text += field("Not tested", untested_parts_of(report_));
    if (report_.lease && is_full()) text += field("Lease", {brief(*report_.lease)});
    return text + fact_lines(report_.facts, options_);
  }

  std::string further_gaps() const {
    constexpr std::size_t most_brief_gaps = 5;
    std::vector<std::string> lines = further_gaps_of(report_, is_full());
    if (!is_full() && lines.size() > most_brief_gaps + 1) {
      lines[most_brief_gaps] = fmt::format("and {} more (add -v)", lines.size() - most_brief_gaps);
      lines.resize(most_brief_gaps + 1);
    }
    std::string text;
    for (std::string label = "Open"; const std::string& line : lines)
      text += labelled(style_.bold(std::exchange(label, "")), line, field_indent);
    return text;
  }

  std::string saved_lines() const {
    std::string text;
    for (const SavedFindingResult& one : report_.saved) {
      // A longer lease makes the saved run pass, but a longer fault still shows its risk.
      const std::string name = one.path.substr(one.path.rfind('/') + 1);
      const bool remains = std::ranges::any_of(report_.findings, [&](const Finding& finding) {
        return finding.kind == FindingKind::risk && !finding.race && name.starts_with(finding.id);
      });
      if (one.result == SavedFindingResult::Result::passes && !report_.has_only_saved_runs &&
          !remains)
        text += field(one.text.ends_with(apart_from_accepted_data) ? "Accepted" : "Fixed",
                      {one.path + " " + one.text});
    }
    return text;
  }

  std::string ending() const {
    std::string text =
        saved_lines() + warning_lines(report_.warnings, options_) + reproduce_lines(options_);
    if (!report_.new_findings_in.empty()) {
      text += help_line(fmt::format("commit {}, and later tests try these findings first",
                                    report_.new_findings_in));
    }
    text += accept_help();
    const auto count = [&](FindingKind kind) {
      const auto matches = [kind](const Finding& one) { return one.kind == kind && is_open(one); };
      return counted(static_cast<std::uint64_t>(std::ranges::count_if(report_.findings, matches)),
                     name_of(kind));
    };
    std::string counts = count(FindingKind::bug);
    if (status_ != TestStatus::bug && report_.verb != "check") {
      const auto accepted = std::ranges::count(report_.findings, true, &Finding::accepted);
      counts += ", " + count(FindingKind::risk);
      if (accepted > 0) counts += fmt::format(", {} accepted", accepted);
    }
    const std::string code =
        options_.exit_code ? fmt::format(" (exit {})", *options_.exit_code) : "";
    return text +
           fmt::format("{}{}: {}; {}{}\n", status_label(), code, counts,
                       effort_text(report_) + (report_.seeds.empty() ? "" : ", " + report_.seeds),
                       report_.was_interrupted ? " until it was interrupted"
                       : report_.was_cut_short ? " in the time for searching"
                                               : "");
  }

  const TestReport& report_;
  const TextOptions& options_;
  const AnsiStyle style_;
  const TestStatus status_;
};

}  // namespace

std::string test_text(const TestReport& report, const TextOptions& options) {
  return TestText(report, options).whole();
}

std::string tests_text(const std::vector<TestReport>& reports, const TextOptions& options) {
  constexpr std::size_t label_width = 9;
  const AnsiStyle style(options.colour);
  const bool has_only_saved_runs = std::ranges::all_of(reports, &TestReport::has_only_saved_runs);
  std::string text = has_only_saved_runs || options.detail == Detail::headline
                         ? ""
                         : margins_side_by_side(reports, style);
  std::uint64_t passed = 0;
  for (const TestReport& report : reports) {
    const TestStatus status = status_of(report);
    passed += status == TestStatus::pass ? 1 : 0;
    text += labelled(answer_label(status, options.colour),
                     fmt::format("{}: {}", report.subject, summary_of(report)), label_width);
  }
  if (options.detail != Detail::headline) text += reproduce_lines(options);
  return text + fmt::format("{} (exit {}): {} of {} passed\n",
                            answer_label(status_of(reports), options.colour),
                            options.exit_code.value_or(0), passed,
                            counted(reports.size(), "target"));
}

}  // namespace lockstep::reports
