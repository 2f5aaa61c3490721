#include "reports/html/matrix_page.hpp"

#include <fmt/format.h>

#include "formats/wording/plain.hpp"
#include "reports/html/html.hpp"
#include "reports/html/matrix_advice.hpp"
#include "reports/html/matrix_words.hpp"
#include "reports/html/template.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

/// Only a pass is green: "n/a" and "any order" are neither good nor bad.
std::string_view class_of_word(const MatrixWord& word) {
  const bool is_neutral = word.severity == Severity::fine && word.word != "ok";
  return is_neutral ? "neutral" : name_of(word.severity);
}

TemplateData cell_of(const MatrixPage& matrix, const MatrixPageRow& row, std::size_t column) {
  const MatrixPageCell cell = row.cell(column);
  const MatrixResult result = matrix_result(cell);
  std::string hint = fmt::format("{}/{}: {}", row.lock, matrix.columns[column].name, result.words);
  if (cell.runs > 0) hint += "; " + matrix_evidence(cell);
  return {{"differs", !cell.mark().empty()},
          {"hint", hint},
          {"timeline", cell.timeline},
          {"severity", class_of_word(result.worst)},
          {"symbol", result.worst.symbol},
          {"marks", (cell.why.empty() ? "" : "*") + cell.mark()},
          {"words", result.words}};
}

std::vector<TemplateData> columns_of(const MatrixPage& matrix) {
  std::vector<TemplateData> shown;
  for (const MatrixPageColumn& column : matrix.columns) {
    shown.push_back({{"name", column.name}, {"summary", column.summary}});
  }
  return shown;
}

std::vector<TemplateData> locks_of(const MatrixPage& matrix) {
  std::vector<TemplateData> locks;
  for (const MatrixPageRow& row : matrix.rows) {
    locks.push_back({{"name", row.lock},
                     {"summary", row.summary},
                     {"claims", row.claims},
                     {"source", row.source}});
  }
  return locks;
}

TemplateData table_by_fault(const MatrixPage& matrix) {
  std::vector<TemplateData> rows;
  for (std::size_t i = 0; i < matrix.columns.size(); ++i) {
    std::vector<TemplateData> cells;
    cells.reserve(matrix.rows.size());
    for (const MatrixPageRow& row : matrix.rows) cells.push_back(cell_of(matrix, row, i));
    const MatrixPageColumn& column = matrix.columns[i];
    rows.push_back({{"name", column.name}, {"summary", column.summary}, {"cells", cells}});
  }
  return {{"title", "Results"},
          {"advice", ""},
          {"corner", "Test"},
          {"headings", locks_of(matrix)},
          {"rows", rows}};
}

TemplateData table_by_lock(const MatrixPage& matrix, const MatrixTier& tier) {
  std::vector<TemplateData> rows;
  for (const MatrixPageRow* row : tier.rows) {
    std::vector<TemplateData> cells;
    cells.reserve(matrix.columns.size());
    for (std::size_t i = 0; i < matrix.columns.size(); ++i) {
      cells.push_back(cell_of(matrix, *row, i));
    }
    rows.push_back({{"name", row->lock}, {"summary", row->summary}, {"cells", cells}});
  }
  return {{"title", tier.title},
          {"advice", tier.advice},
          {"corner", "Lock"},
          {"headings", columns_of(matrix)},
          {"rows", rows}};
}

TemplateData recommendation_of(const MatrixTier& tier) {
  std::vector<std::string> locks;
  locks.reserve(tier.rows.size());
  for (const MatrixPageRow* row : tier.rows) locks.push_back(row->lock);
  return {{"title", tier.title}, {"advice", tier.advice}, {"names", listed(locks)}};
}

std::vector<TemplateData> key_entries(const MatrixPage& matrix) {
  std::vector<TemplateData> key;
  for (const MatrixWord& word : matrix_key(matrix)) {
    key.push_back({{"severity", class_of_word(word)},
                   {"symbol", word.symbol},
                   {"words", word.word},
                   {"meaning", word.meaning}});
  }
  return key;
}

std::vector<TemplateData> footnotes_of(const MatrixPage& matrix,
                                       std::string MatrixPageCell::* field) {
  std::vector<TemplateData> notes;
  for (const MatrixFootnote& note : matrix_footnotes(matrix, field)) {
    notes.push_back({{"cells", note.cells}, {"text", note.text}});
  }
  return notes;
}

}  // namespace

std::string matrix_page(const MatrixPage& matrix) {
  const bool few_locks = matrix.rows.size() <= most_locks_as_columns;
  std::vector<TemplateData> recommendations;
  std::vector<TemplateData> tables;
  if (few_locks) tables.push_back(table_by_fault(matrix));
  for (const MatrixTier& tier : matrix_tiers(matrix)) {
    if (few_locks) {
      recommendations.push_back(recommendation_of(tier));
    } else {
      tables.push_back(table_by_lock(matrix, tier));
    }
  }
  return render_page(embedded::matrix_html, "Which locks tolerate which faults",
                     PagePolicy::nothing,
                     {{"style", embedded::matrix_css},
                      {"totals", matrix_totals(matrix)},
                      {"lead", matrix_answer(matrix)},
                      {"command", matrix.command},
                      {"compact", !few_locks},
                      {"recommendations", recommendations},
                      {"tables", tables},
                      {"key", key_entries(matrix)},
                      {"columns", columns_of(matrix)},
                      {"notes", footnotes_of(matrix, &MatrixPageCell::note)},
                      {"reasons", footnotes_of(matrix, &MatrixPageCell::why)},
                      {"locks", locks_of(matrix)}});
}

}  // namespace lockstep::reports
