#include "reports/assess/library_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"
#include "reports/assess/margin_text.hpp"

namespace lockstep::reports {
namespace {

std::string faults_where(const LibraryTable& table, const LibraryRow& row,
                         bool (*has)(const LibraryCell& cell)) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    if (has(row.cells[i])) names.push_back(table.columns[i].name);
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

bool is_undecided(const LibraryCell& cell) {
  return cell.result == LibraryResult::undecided;
}

bool has_passed(const LibraryCell& cell) {
  return cell.result == LibraryResult::excludes;
}

bool has_test(const LibraryRow& row, TestStatus status) {
  return std::ranges::count(row.tests, status, &LibraryTest::status) > 0;
}

bool showed_bug(const LibraryRow& row) {
  return has_test(row, TestStatus::bug) || std::ranges::any_of(row.cells, is_library_bug);
}

std::string bug_advice(const LibraryRow& row) {
  if (!showed_bug(row)) return "it has a confirmed bug that this test does not show";
  const auto test = std::ranges::find(row.tests, TestStatus::bug, &LibraryTest::status);
  const std::string what = test == row.tests.end() ? "it fails" : test->summary;
  const std::vector<std::string>& faults = row.faults_with_bugs;
  // Such a library also fails under most faults, for the same reason.
  if (faults.empty() || std::ranges::count(faults, name_of(FaultId::contention)) > 0)
    return what + " (without faults)";
  return fmt::format("{} ({})", what, fmt::join(faults, ", "));
}

std::string risk_advice(const LibraryRow& row) {
  std::vector<std::string> risks;
  for (const LibraryRisk& risk : row.risks) {
    const std::string margin = margin_of(risk);
    risks.push_back(margin.empty() ? risk.name : risk.name + " over " + margin);
  }
  return fmt::format("handle {}", fmt::join(risks, ", "));
}

}  // namespace

std::string_view name_of(LibraryResult result) {
  constexpr std::string_view names[] = {"not run",      "undecided", "excludes",   "failed",
                                        "stands still", "two held",  "update lost"};
  return names[static_cast<std::size_t>(result)];
}

std::string_view name_of(LossNotice notice) {
  switch (notice) {
    case LossNotice::in_time: return "in time";
    case LossNotice::late: return "late";
    case LossNotice::never: return "never";
    case LossNotice::not_applicable: break;
  }
  return "";
}

std::string_view name_of(ResponsibleParty answerable) {
  constexpr std::string_view names[] = {"No lock can help it", "In the hands of the server",
                                        "In the hands of its user", "In the hands of the library"};
  return names[static_cast<std::size_t>(answerable)];
}

bool is_failure(const LibraryCell& cell) {
  return cell.result > LibraryResult::excludes;
}

bool is_library_bug(const LibraryCell& cell) {
  return is_failure(cell) && cell.answerable == ResponsibleParty::library;
}

bool is_worse(const LibraryCell& a, const LibraryCell& b) {
  const auto rank = [](const LibraryCell& cell) {
    return std::tuple(is_library_bug(cell), is_failure(cell), is_undecided(cell), cell.result,
                      cell.notified);
  };
  return rank(a) > rank(b);
}

std::string margin_of(const LibraryRisk& risk) {
  const FaultScale* const scale = scale_of(risk.name);
  return scale == nullptr || risk.margin == 0 ? "" : size_text(*scale, risk.margin);
}

TestStatus status_of(const LibraryRow& row) {
  if (showed_bug(row) || !report_of(row).empty()) return TestStatus::bug;
  if (has_test(row, TestStatus::risk) || std::ranges::any_of(row.cells, is_failure))
    return TestStatus::risk;
  return std::ranges::any_of(row.cells, has_passed) && !has_test(row, TestStatus::unknown) &&
                 std::ranges::none_of(row.cells, is_undecided) && !row.is_partial
             ? TestStatus::pass
             : TestStatus::unknown;
}

std::string status_label_of(const LibraryRow& row) {
  constexpr std::string_view labels[] = {"BUG", "RISK", "PASS", "UNKNOWN"};
  return fmt::format("{}{}", labels[static_cast<std::size_t>(status_of(row))],
                     row.is_partial ? ", partial" : "");
}

std::string store_of(const LibraryRow& row) {
  return row.service == "none" ? "files" : row.service;
}

std::string title_of(const LibraryRow& row) {
  return row.version.empty() ? row.title : row.title + " " + row.version;
}

std::string_view renewal_of(const LibraryRow& row) {
  if (row.lifetime == "lease") return "not automatic";
  return row.lifetime == "renewed lease" || row.lifetime == "session" ? "automatic" : "no lease";
}

std::string_view tokens_of(const LibraryRow& row) {
  if (row.runs == 0) return "";
  return row.has_tokens ? "yes" : "no";
}

std::string blocked_time_of(const LibraryRow& row) {
  return row.blocked_by_crash ? format_rounded(*row.blocked_by_crash) : "";
}

std::string report_of(const LibraryRow& row) {
  return row.runs > 0 ? row.confirmed_in : "";
}

std::string remarks_on(const LibraryRow& row) {
  const bool has_both = !row.purpose.empty() && !row.outdated.empty();
  return row.purpose + (has_both ? "; " : "") +
         (row.outdated.empty() ? "" : "outdated: " + row.outdated);
}

std::string advice_for(const LibraryTable& table, const LibraryRow& row) {
  if (!row.missing.empty()) return "not run: it needs " + listed(row.missing);
  const auto unknown = std::ranges::find(row.tests, TestStatus::unknown, &LibraryTest::status);
  const std::string open = faults_where(table, row, is_undecided);
  switch (status_of(row)) {
    case TestStatus::bug: return bug_advice(row);
    case TestStatus::pass: return "passed " + faults_where(table, row, has_passed);
    case TestStatus::unknown:
      if (const auto cell = std::ranges::find_if(row.cells, is_undecided); cell != row.cells.end())
        return cell->sentence;
      if (unknown != row.tests.end()) return unknown->summary;
      return table.interrupted ? "not run: testing stopped early"
                               : "not run: no selected fault applies to it";
    case TestStatus::risk: break;
  }
  return risk_advice(row) + (open.empty() ? "" : "; unknown: " + open);
}

std::vector<RiskRemedy> remedies_of(const LibraryTable& table) {
  std::vector<RiskRemedy> remedies;
  std::set<std::pair<std::string, std::string>> listed_already;
  for (const LibraryRow& row : table.rows) {
    if (status_of(row) != TestStatus::risk) continue;
    for (const LibraryRisk& risk : row.risks) {
      if (!listed_already.emplace(risk.name, risk.remedy).second) continue;
      const auto same = std::ranges::find(remedies, risk.remedy, &RiskRemedy::remedy);
      if (same == remedies.end()) {
        remedies.push_back({risk.name, risk.remedy});
      } else {
        same->faults += ", " + risk.name;
      }
    }
  }
  return remedies;
}

}  // namespace lockstep::reports
