#include "cli/commands/matrix_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "formats/wording/plain.hpp"
#include "reports/html/matrix_advice.hpp"
#include "reports/html/matrix_words.hpp"

namespace lockstep {
namespace {

using reports::MatrixPage;
using reports::MatrixPageCell;
using reports::MatrixPageRow;

/// Rows of cells. The first row and the first column are headings.
using MatrixGrid = std::vector<std::vector<Remark>>;

Remark grid_heading(const std::string& text) {
  return {Severity::fine, text};
}

Remark grid_cell(const MatrixPageCell& cell) {
  const reports::MatrixResult result = reports::matrix_result(cell);
  return {result.worst.severity, result.words + cell.mark()};
}

MatrixGrid grid_by_fault(const MatrixPage& matrix) {
  MatrixGrid grid{{grid_heading("")}};
  for (const auto& column : matrix.columns) grid.push_back({grid_heading(column.name)});
  for (const MatrixPageRow& row : matrix.rows) {
    grid[0].push_back(grid_heading(row.lock));
    for (std::size_t i = 0; i < matrix.columns.size(); ++i) {
      grid[i + 1].push_back(grid_cell(row.cell(i)));
    }
  }
  return grid;
}

MatrixGrid grid_by_lock(const MatrixPage& matrix) {
  MatrixGrid grid(matrix.rows.size() + 1);
  for (const auto& line : grid_by_fault(matrix)) {
    for (std::size_t i = 0; i < line.size(); ++i) grid[i].push_back(line[i]);
  }
  return grid;
}

std::string colored_cell(const Remark& cell, const Terminal& terminal) {
  if (cell.severity == Severity::fine) return cell.text;
  return terminal.paint(cell.text, cell.severity == Severity::harm ? "31" : "33");
}

std::string grid_text(const MatrixGrid& grid, const Terminal& terminal) {
  std::vector<std::size_t> widths(grid.front().size());
  for (const auto& line : grid) {
    for (std::size_t i = 0; i < line.size(); ++i) {
      widths[i] = std::max(widths[i], line[i].text.size());
    }
  }
  std::string text;
  for (const auto& line : grid) {
    for (std::size_t i = 0; i < line.size(); ++i) {
      text += colored_cell(line[i], terminal);
      if (i + 1 < line.size()) text.append(widths[i] + 2 - line[i].text.size(), ' ');
    }
    text += '\n';
  }
  return text;
}

/// If no table is narrow enough, each lock lists its faults by result.
std::string faults_by_result(const MatrixPage& matrix, const Terminal& terminal) {
  constexpr std::size_t indent = 22;
  std::string text;
  for (const MatrixPageRow& row : matrix.rows) {
    std::map<std::pair<Severity, std::string>, std::vector<std::string>, std::greater<>> groups;
    for (std::size_t i = 0; i < matrix.columns.size(); ++i) {
      const Remark cell = grid_cell(row.cell(i));
      groups[{cell.severity, cell.text}].push_back(matrix.columns[i].name);
    }
    text += terminal.paint(row.lock, "1") + "\n";
    for (const auto& [result, faults] : groups) {
      const std::string names = fmt::format("{}", fmt::join(faults, ", "));
      text += fmt::format("  {}{}\n",
                          colored_cell({result.first, padded(result.second, indent - 2)}, terminal),
                          wrapped(names, indent, terminal.width));
    }
  }
  return text;
}

std::string matrix_results(const MatrixPage& matrix, const Terminal& terminal) {
  constexpr std::size_t most = reports::most_locks_as_columns;
  if (matrix.rows.size() <= most) return grid_text(grid_by_fault(matrix), terminal);
  if (matrix.columns.size() < most) return grid_text(grid_by_lock(matrix), terminal);
  return faults_by_result(matrix, terminal);
}

std::string matrix_legend(const MatrixPage& matrix, std::size_t width) {
  std::string text = "\n";
  for (const reports::MatrixWord& entry : reports::matrix_key(matrix)) {
    text += fmt::format("  {:<13}{}\n", entry.word, wrapped(entry.meaning, 15, width));
  }
  for (const auto& note : reports::matrix_footnotes(matrix, &MatrixPageCell::note)) {
    text += fmt::format("note: {}\n", wrapped(note.cells + ": " + note.text, 6, width));
  }
  return text;
}

std::string matrix_details(const MatrixPage& matrix, std::size_t width) {
  std::string text = "\nTests:\n";
  for (const auto& column : matrix.columns) {
    text += fmt::format("  {:<21}{}\n", column.name, wrapped(column.summary, 23, width));
  }
  const auto reasons = reports::matrix_footnotes(matrix, &MatrixPageCell::why);
  if (!reasons.empty()) text += "\nDifferences from the locks' sources:\n";
  for (const auto& reason : reasons) {
    text += fmt::format("  {}\n    {}\n", wrapped(reason.cells, 2, width),
                        wrapped(reason.text, 4, width));
  }
  return text;
}

std::string marked_cells(const MatrixPage& matrix, std::size_t width) {
  std::string text;
  for (const MatrixPageRow& row : matrix.rows) {
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      const MatrixPageCell& cell = row.cells[i];
      if (cell.mark().empty()) continue;
      const std::string line =
          fmt::format("{}/{} is {}: {}", row.lock, matrix.columns[i].name,
                      cell.agrees ? "inconclusive" : "unexpected", reports::matrix_evidence(cell));
      text += fmt::format("{} {}\n", cell.mark(), wrapped(line, 2, width));
    }
  }
  return text;
}

}  // namespace

std::string matrix_text(const MatrixPage& matrix, ExitCode code, const VerbContext& context) {
  const Terminal& terminal = context.terminal;
  std::string text = wrapped(reports::matrix_answer(matrix), 0, terminal.width) + "\n";
  if (!matrix.rows.empty()) {
    text += "\n" + matrix_results(matrix, terminal);
    if (!terminal.quiet) text += matrix_legend(matrix, terminal.width);
    if (context.verbose) text += matrix_details(matrix, terminal.width);
  }
  text += "\n" + marked_cells(matrix, terminal.width);
  if (!context.verbose && !terminal.quiet) {
    text += "Add -v to describe each test, or -o DIR for a timeline of each failure.\n";
  }
  return text +
         fmt::format("{} (exit {})\n", reports::matrix_totals(matrix), static_cast<int>(code));
}

}  // namespace lockstep
