#include "reports/assess/margin_text.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"
#include "reports/text/diagnosis_text.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t fault_column = 19;
constexpr std::size_t result_column = 10;

const Finding* finding_named(const TestReport& report, std::string_view id) {
  const auto found = std::ranges::find(report.findings, id, &Finding::id);
  return found == report.findings.end() ? nullptr : &*found;
}

std::string result_word(const std::optional<FaultResult>& result) {
  if (!result || result->kind == FindingKind::note) return "PASS";
  return result->kind == FindingKind::bug ? "BUG" : "RISK";
}

bool is_accepted(const TestReport& report, const std::optional<FaultResult>& result) {
  const Finding* const finding = result ? finding_named(report, result->id) : nullptr;
  return finding != nullptr && finding->accepted;
}

/// The margin that the cell of a comparison shows; null if it shows none.
const Margin* shown_margin(const TestReport& report, FaultId fault) {
  const Finding* const finding = finding_named(report, name_of(fault));
  const bool is_shown = finding != nullptr && finding->margin && finding->margin->safe > 0 &&
                        finding->margin->lease == 0s;
  return is_shown ? &*finding->margin : nullptr;
}

std::string work_cell(const std::vector<TestReport>& reports, FaultId fault) {
  std::set<Duration> lengths;
  for (const TestReport& report : reports) {
    if (const Margin* const margin = shown_margin(report, fault)) lengths.insert(margin->work);
  }
  if (lengths.size() > 1) return "differs";
  return lengths.empty() || *lengths.begin() == 0s ? "" : format_rounded(*lengths.begin());
}

bool states_work(const std::vector<TestReport>& reports) {
  return std::ranges::any_of(
      fault_table, [&](const FaultType& fault) { return !work_cell(reports, fault.id).empty(); });
}

std::string comparison_cell(const TestReport& report, FaultId fault) {
  const auto result = report.results.find(fault);
  if (result == report.results.end()) return "not tested";
  std::string word = result_word(result->second);
  if (const Margin* const margin = shown_margin(report, fault))
    word += " > " + size_text(*scale_of(name_of(fault)), margin->safe);
  if (is_accepted(report, result->second)) return word + " (accepted)";
  if (fault == FaultId::client_crash && word == "PASS" && report.blocked_by_crash)
    return "blocks " + format_rounded(*report.blocked_by_crash);
  return word;
}

/// It leaves a tenth for the small changes that any edit makes. Empty without a margin.
std::string suggested_margin(const Finding& finding) {
  if (!finding.margin || finding.margin->safe == 0 || finding.margin->lease > 0s) return "";
  const std::int64_t size = finding.margin->safe / 10 * 9;
  std::int64_t unit = 1;
  while (size / unit >= 100) unit *= 10;
  std::string text = size_text(*scale_of(finding.id), size / unit * unit);
  std::erase(text, ' ');
  return text;
}

}  // namespace

std::string size_text(const FaultScale& scale, std::int64_t size) {
  const auto number = static_cast<double>(size);
  if (scale.percent > 0) return fmt::format("{:g}%", number / static_cast<double>(scale.percent));
  return Duration(size) < 1s ? fmt::format("{:g} ms", number / 1e6)
                             : fmt::format("{:.9g} s", number / 1e9);
}

std::string margin_text(const Finding& finding) {
  if (finding.kind != FindingKind::risk || find_fault_type(finding.id) == nullptr) return "";
  const FaultScale* const scale = scale_of(finding.id);
  if (scale == nullptr) return "none: it can fail whenever this happens";
  if (!finding.margin) return "not measured";
  const Margin& margin = *finding.margin;
  std::string text = margin.safe == 0 ? "none: the smallest one fails"
                                      : "safe up to " + fmt::format(fmt::runtime(scale->noun),
                                                                    size_text(*scale, margin.safe));
  if (lacks_margin(finding)) text += ", not " + size_text(*scale, finding.relied_on);
  if (margin.lease > 0s) return text + fmt::format(" (lease: {})", format_rounded(margin.lease));
  return margin.work > 0s ? text + fmt::format(" (work: {})", format_rounded(margin.work)) : text;
}

std::string blocked_text(const TestReport& report) {
  if (!report.blocked_by_crash) return "";
  return fmt::format("blocked for {} after a crash", format_rounded(*report.blocked_by_crash));
}

std::string margin_table(const TestReport& report, const AnsiStyle& style) {
  std::string rows;
  for (const auto& [fault, result] : report.results) {
    std::string margin = fault == FaultId::client_crash ? blocked_text(report) : "";
    if (fault == FaultId::sigterm && report.blocked_by_sigterm)
      margin = "blocked for " + format_rounded(*report.blocked_by_sigterm) + " after SIGTERM";
    const std::string word = result_word(result);
    // Real programs get one amount of drift, and a model gets many.
    if (fault == FaultId::clock_drift && !result && report.lease && !report.points.empty())
      margin = "no failure at 100% drift, the most that is tried";
    if (result && result->kind == FindingKind::risk) {
      const Finding* const own = finding_named(report, name_of(fault));
      margin =
          own != nullptr && own->kind == result->kind ? margin_text(*own) : "see " + result->id;
    }
    const bool accepted = is_accepted(report, result);
    const bool is_open_risk = word == "RISK" && !accepted;
    rows +=
        labelled(padded(name_of(fault), fault_column) + (is_open_risk ? style.yellow(word) : word),
                 accepted ? "accepted; " + margin : margin, fault_column + result_column);
  }
  if (rows.empty()) return "";
  const std::string lease =
      report.lease ? fmt::format(" (lease: {})", format_rounded(*report.lease)) : "";
  return style.bold(padded("Fault", fault_column) + padded("Result", result_column) +
                    "Margin in the tested runs" + lease) +
         "\n" + rows;
}

std::vector<std::vector<std::string>> comparison_rows(const std::vector<TestReport>& reports) {
  std::vector<std::vector<std::string>> rows;
  const bool has_work = states_work(reports);
  const auto add_row = [&](std::string_view label, const auto& cell_of, const std::string& work) {
    std::vector<std::string>& row = rows.emplace_back(1, std::string(label));
    for (const TestReport& one : reports) row.push_back(cell_of(one));
    if (has_work) row.push_back(work);
  };
  const auto lease_of = [](const TestReport& one) -> std::string {
    return one.lease ? format_rounded(*one.lease) : one.has_no_lease ? "none" : "not known";
  };
  add_row("Fault", [](const TestReport& one) { return printable(one.subject); }, "Work");
  add_row("(lease)", lease_of, "");
  const std::size_t headings = rows.size();
  for (const FaultType& fault : fault_table) {
    const auto cell = [&](const TestReport& one) { return comparison_cell(one, fault.id); };
    const auto says_more = [&](const TestReport& one) {
      return one.results.contains(fault.id) && cell(one) != "PASS";
    };
    if (std::ranges::any_of(reports, says_more))
      add_row(fault.name, cell, work_cell(reports, fault.id));
  }
  if (rows.size() == headings) rows.clear();
  return rows;
}

std::string comparison_legend(const std::vector<TestReport>& reports) {
  std::string text = "A size after > is the margin, which holds for the tested runs.";
  if (!states_work(reports)) return text;
  return text + "\nWork is the length of each hold in the runs that measured a row's margins.";
}

std::string margins_side_by_side(const std::vector<TestReport>& reports, const AnsiStyle& style) {
  constexpr std::size_t longest_cell = 32;
  const std::vector<std::vector<std::string>> rows = comparison_rows(reports);
  if (rows.empty()) return "";
  std::vector<std::size_t> widths(rows.front().size());
  for (const std::vector<std::string>& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i)
      widths[i] = std::max(widths[i], std::min(columns(row[i]), longest_cell) + 2);
  }
  std::string text;
  for (const std::vector<std::string>& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i)
      line += padded(shortened(row[i], longest_cell), widths[i]);
    line.erase(line.find_last_not_of(' ') + 1);
    text += (text.empty() ? style.bold(line) : line) + "\n";
  }
  return text + "\n" + comparison_legend(reports) + "\n\n";
}

std::string accept_entry(const Finding& finding) {
  // A JSON string is also one of TOML.
  JsonWriter reason;
  reason.value(finding.reason.empty() ? "the reason" : printable(finding.reason));
  const std::string margin = suggested_margin(finding);
  if (margin.empty()) return fmt::format("{} = {}", finding.id, reason.text());
  return fmt::format(R"({} = {{ margin = "{}", reason = {} }})", finding.id, margin, reason.text());
}

std::string accept_option(const Finding& finding) {
  const std::string margin = suggested_margin(finding);
  return margin.empty() ? finding.id : finding.id + "=" + margin;
}

}  // namespace lockstep::reports
