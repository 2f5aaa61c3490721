#include "cli/libraries/terminal_table.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/wording/plain.hpp"

namespace lockstep {
namespace {

using reports::LibraryCell;
using reports::LibraryResult;
using reports::LibraryRow;
using reports::LibraryTable;

struct CellLabel {
  LibraryResult result;
  std::string_view label;
  std::string_view meaning;
};

constexpr CellLabel cell_labels[] = {
    {LibraryResult::excludes, "ok", "excluded in all runs"},
    {LibraryResult::deadlock, "stuck", "nobody gets the lock any more"},
    {LibraryResult::two_held, "two", "two held at once, and no update was lost"},
    {LibraryResult::update_lost, "lost", "two held at once, and an update was lost"},
    {LibraryResult::undecided, "?", "the run could not be judged"},
};

bool is_library_bug(const LibraryCell& cell) {
  return cell.result > LibraryResult::excludes &&
         cell.answerable == reports::ResponsibleParty::library;
}

bool any_cell(const LibraryTable& table, const auto& condition) {
  return std::ranges::any_of(
      table.rows, [&](const LibraryRow& row) { return std::ranges::any_of(row.cells, condition); });
}

std::string label_of(const LibraryCell& cell) {
  const auto* const known = std::ranges::find(cell_labels, cell.result, &CellLabel::result);
  if (known == std::end(cell_labels)) return {};
  return std::string(known->label) + (is_library_bug(cell) ? "!" : "");
}

}  // namespace

void print_table_header(const LibraryTable& table, Terminal& terminal) {
  terminal.out << fmt::format("{:<22}", "");
  for (const reports::LibraryColumn& column : table.columns) {
    terminal.out << fmt::format(" {:<8}", column.code);
  }
  terminal.out << "\n" << std::flush;
}

void print_library_row(const LibraryRow& row, Terminal& terminal) {
  terminal.out << fmt::format("{:<22}", reports::printable(row.name));
  for (const LibraryCell& cell : row.cells) {
    const std::string label = fmt::format(" {:<8}", label_of(cell));
    const bool failed = cell.result > LibraryResult::excludes;
    terminal.out << (failed ? terminal.paint(label, is_library_bug(cell) ? "1;31" : "31") : label);
  }
  if (!row.missing.empty()) {
    terminal.out << " not run: it needs " << reports::printable(reports::listed(row.missing))
                 << ", which ./dev libraries installs";
  }
  terminal.out << "\n" << std::flush;
}

void print_table_legend(const LibraryTable& table, Terminal& terminal) {
  terminal.out << "\n";
  for (const CellLabel& entry : cell_labels) {
    if (any_cell(table, [&](const LibraryCell& cell) { return cell.result == entry.result; })) {
      terminal.out << fmt::format("  {:<6} {}\n", entry.label, entry.meaning);
    }
  }
  if (any_cell(table, is_library_bug)) {
    terminal.out
        << "  !      the library can prevent it; elsewhere only its user or the service can\n";
  }
  terminal.out << "  why, and whether the loser was told: -o DIR\n";
}

}  // namespace lockstep
