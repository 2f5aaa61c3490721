#include "reports/assess/library_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "core/sorting.hpp"
#include "reports/wording/plain.hpp"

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

std::string bug_advice(const LibraryTable& table, const LibraryRow& row) {
  const auto test = std::ranges::find(row.tests, TestStatus::bug, &LibraryTest::status);
  const std::string what = test == row.tests.end() ? "it fails" : test->summary;
  const auto no_fault = std::ranges::find(row.cells, "none", &LibraryCell::fault);
  const std::string faults = faults_where(table, row, is_library_bug);
  // Such a library also fails under most faults, for the same reason.
  if (faults.empty() || (no_fault != row.cells.end() && is_library_bug(*no_fault)))
    return what + " (no-fault)";
  return fmt::format("{} ({})", what, faults);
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

TestStatus status_of(const LibraryRow& row) {
  const auto has_test = [&](TestStatus status) {
    return std::ranges::count(row.tests, status, &LibraryTest::status) > 0;
  };
  if (has_test(TestStatus::bug) || std::ranges::any_of(row.cells, is_library_bug))
    return TestStatus::bug;
  if (has_test(TestStatus::risk) || std::ranges::any_of(row.cells, is_failure))
    return TestStatus::risk;
  return std::ranges::any_of(row.cells, has_passed) && !has_test(TestStatus::unknown) &&
                 std::ranges::none_of(row.cells, is_undecided)
             ? TestStatus::pass
             : TestStatus::unknown;
}

std::string_view status_label_of(const LibraryRow& row) {
  constexpr std::string_view labels[] = {"BUG", "RISK", "PASS", "UNKNOWN"};
  return labels[static_cast<std::size_t>(status_of(row))];
}

std::string store_of(const LibraryRow& row) {
  return row.service == "none" ? "files" : row.service;
}

std::string title_of(const LibraryRow& row) {
  return row.version.empty() ? row.title : row.title + " " + row.version;
}

std::string advice_for(const LibraryTable& table, const LibraryRow& row) {
  if (!row.missing.empty()) return "not run: it needs " + listed(row.missing);
  const auto unknown = std::ranges::find(row.tests, TestStatus::unknown, &LibraryTest::status);
  const std::string open = faults_where(table, row, is_undecided);
  switch (status_of(row)) {
    case TestStatus::bug: return bug_advice(table, row);
    case TestStatus::pass: return "passed " + faults_where(table, row, has_passed);
    case TestStatus::unknown:
      if (const auto cell = std::ranges::find_if(row.cells, is_undecided); cell != row.cells.end())
        return cell->sentence;
      if (unknown != row.tests.end()) return unknown->summary;
      return table.interrupted ? "not run: testing stopped early"
                               : "not run: no selected fault applies to it";
    case TestStatus::risk: break;
  }
  const std::string risks = faults_where(table, row, is_failure);
  return "handle " + (risks.empty() ? "the risk that occurs without faults" : risks) +
         (open.empty() ? "" : "; unknown: " + open);
}

std::vector<const LibraryRow*> ranked_rows(const LibraryTable& table) {
  std::vector<const LibraryRow*> rows;
  rows.reserve(table.rows.size());
  for (const LibraryRow& row : table.rows) rows.push_back(&row);
  sort_stably_by(rows, [](const LibraryRow* row) {
    const TestStatus status = status_of(*row);
    // A fault with an unknown result must not make a library look safer.
    return std::tuple(store_of(*row), status == TestStatus::unknown, status == TestStatus::bug,
                      std::ranges::count_if(row->cells, is_failure) +
                          std::ranges::count_if(row->cells, is_undecided));
  });
  return rows;
}

std::vector<RiskRemedy> remedies_of(const LibraryTable& table) {
  std::vector<RiskRemedy> remedies;
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const auto has_risk = [i](const LibraryRow& row) {
      return status_of(row) == TestStatus::risk && is_failure(row.cells[i]);
    };
    if (std::ranges::none_of(table.rows, has_risk)) continue;
    const LibraryColumn& column = table.columns[i];
    const auto same = std::ranges::find(remedies, column.remedy, &RiskRemedy::remedy);
    if (same == remedies.end()) {
      remedies.push_back({column.name, column.remedy});
    } else {
      same->faults += ", " + column.name;
    }
  }
  return remedies;
}

}  // namespace lockstep::reports
