#include "cli/libraries/row_summary.hpp"

#include <algorithm>

#include "cli/libraries/cells.hpp"
#include "core/sorting.hpp"

namespace lockstep {
namespace {

std::string remedy_for(const FaultType& fault, const reports::LibraryRow& row) {
  const FaultColumn* const column = find_fault_column(fault.name);
  if (column == nullptr) return std::string(find_fault_column("pause")->remedy);
  const auto cell = std::ranges::find(row.cells, column->name, &reports::LibraryCell::fault);
  const bool shows_risk = cell != row.cells.end() && is_failure(*cell) && !is_library_bug(*cell);
  return shows_risk ? cell->remedy : std::string(column->remedy);
}

void add_risk(const FaultType& fault, const TestReport& report, reports::LibraryRow& row) {
  const auto finding = std::ranges::find(report.findings, fault.name, &Finding::id);
  const Margin margin =
      finding == report.findings.end() ? Margin() : finding->margin.value_or(Margin());
  const auto known = std::ranges::find(row.risks, fault.name, &reports::LibraryRisk::name);
  if (known == row.risks.end()) {
    row.risks.push_back({std::string(fault.name), margin.safe, remedy_for(fault, row)});
  } else {
    known->margin = std::min(known->margin, margin.safe);
  }
}

bool reports_tokens(const Outcome& run) {
  return std::ranges::any_of(run.record.beliefs, [](const Belief& hold) { return hold.token > 0; });
}

}  // namespace

void add_to_summary(const FinishedTest& test, reports::LibraryRow& row) {
  const TestReport report = without_bugs_of_servers(test.report);
  for (const auto& [fault, result] : report.results) {
    if (!result) continue;
    const FaultType* const risk = find_fault_type(result->id);
    if (result->kind == FindingKind::risk && risk != nullptr) add_risk(*risk, report, row);
    const bool is_bug = result->kind == FindingKind::bug &&
                        std::ranges::count(report.findings, result->id, &Finding::id) > 0;
    if (is_bug && std::ranges::count(row.faults_with_bugs, name_of(fault)) == 0)
      row.faults_with_bugs.emplace_back(name_of(fault));
  }
  sort_stably_by(row.risks,
                 [](const reports::LibraryRisk& risk) { return find_fault_type(risk.name)->id; });
  row.runs += report.runs;
  row.has_tokens |= test.search.first_run && reports_tokens(*test.search.first_run);
  row.blocked_by_crash = std::max(row.blocked_by_crash, report.blocked_by_crash);
  const reports::LossNotice notice = earliest_notice(test);
  constexpr auto none = reports::LossNotice::not_applicable;
  if (row.notice == none || (notice != none && notice < row.notice)) row.notice = notice;
}

}  // namespace lockstep
