#include "cli/libraries/terminal_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "formats/wording/plain.hpp"
#include "reports/assess/library_ranking.hpp"

namespace lockstep {
namespace {

using reports::LibraryRow;
using reports::LibraryTable;

/// Further lines start below the text.
void print_wrapped(const std::string& prefix, std::size_t indent, const std::string& text,
                   Terminal& terminal) {
  constexpr std::size_t line_width = 100;
  terminal.out << prefix;
  std::istringstream words(printable(text));
  std::size_t column = indent;
  for (std::string word; words >> word; column += 1 + word.size()) {
    if (column > indent && column + 1 + word.size() > line_width) {
      terminal.out << "\n" << std::string(indent, ' ');
      column = indent;
    }
    terminal.out << " " << word;
  }
  terminal.out << "\n";
}

void print_rows(const LibraryTable& table, Terminal& terminal) {
  std::size_t status_width = 8;
  std::size_t width = 0;
  for (const LibraryRow& row : table.rows) {
    status_width = std::max(status_width, status_label_of(row).size() + 1);
    width = std::max(width, row.name.size() + 1);
  }
  std::string store;
  for (const LibraryRow* row : ranked_rows(table)) {
    if (store_of(*row) != store) {
      terminal.out << (store.empty() ? "" : "\n") << printable(store_of(*row)) << "\n";
      store = store_of(*row);
    }
    std::string status = fmt::format("  {:<{}}", status_label_of(*row), status_width);
    if (status_of(*row) == TestStatus::bug) status = terminal.paint(status, "1;31");
    const std::string report = report_of(*row).empty() ? "" : "; see " + report_of(*row);
    print_wrapped(fmt::format("{} {:<{}}", status, printable(row->name), width),
                  status_width + 3 + width, advice_for(table, *row) + report, terminal);
  }
}

void print_recommendations(const LibraryTable& table, Terminal& terminal) {
  const std::vector<reports::Recommendation> all = recommendations_of(table);
  if (all.empty() || table.rows.size() == 1) return;
  terminal.out << "Which library to use\n";
  for (const reports::Recommendation& one : all) {
    print_wrapped(
        " ", 3, fmt::format("{}, {}: {} ({})", one.language, one.store, choice_of(one), one.reason),
        terminal);
  }
  terminal.out << "\n";
}

}  // namespace

void print_libraries(const LibraryTable& table, Terminal& terminal) {
  print_recommendations(table, terminal);
  print_rows(table, terminal);
  const std::vector<reports::RiskRemedy> remedies = remedies_of(table);
  if (!remedies.empty())
    terminal.out << "\nWhat you must handle yourself (general advice, not tested)\n";
  for (const reports::RiskRemedy& one : remedies)
    print_wrapped(" ", 3, one.faults + ": " + one.remedy, terminal);
  if (std::ranges::any_of(table.rows, [](const LibraryRow& row) { return !row.missing.empty(); })) {
    terminal.out << "\nhelp: to install the missing packages, run: " << table.command
                 << " --install\n";
  }
}

}  // namespace lockstep
