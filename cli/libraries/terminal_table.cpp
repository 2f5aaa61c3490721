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

struct Word {
  LibraryResult result;
  std::string_view word;
  std::string_view meaning;
};

constexpr Word cell_words[] = {
    {LibraryResult::excludes, "ok", "excluded in all runs"},
    {LibraryResult::stands_still, "stuck", "nobody gets the lock any more"},
    {LibraryResult::two_held, "two", "two held at once, and no update was lost"},
    {LibraryResult::update_lost, "lost", "two held at once, and an update was lost"},
    {LibraryResult::undecided, "?", "the run could not be judged"},
};

bool has_fault_of_its_own(const LibraryCell& cell) {
  return cell.result > LibraryResult::excludes && cell.answerable == reports::Answerable::library;
}

bool any_cell(const LibraryTable& table, const auto& condition) {
  return std::ranges::any_of(
      table.rows, [&](const LibraryRow& row) { return std::ranges::any_of(row.cells, condition); });
}

std::string short_word(const LibraryCell& cell) {
  const auto* const known = std::ranges::find(cell_words, cell.result, &Word::result);
  if (known == std::end(cell_words)) return {};
  return std::string(known->word) + (has_fault_of_its_own(cell) ? "!" : "");
}

}  // namespace

void tell_faults(const LibraryTable& table, Terminal& terminal) {
  terminal.out << fmt::format("{:<22}", "");
  for (const reports::LibraryColumn& column : table.columns) {
    terminal.out << fmt::format(" {:<8}", column.code);
  }
  terminal.out << "\n" << std::flush;
}

void tell_library(const LibraryRow& row, Terminal& terminal) {
  terminal.out << fmt::format("{:<22}", reports::printable(row.name));
  for (const LibraryCell& cell : row.cells) {
    const std::string word = fmt::format(" {:<8}", short_word(cell));
    const bool wrong = cell.result > LibraryResult::excludes;
    terminal.out << (wrong ? terminal.paint(word, has_fault_of_its_own(cell) ? "1;31" : "31")
                           : word);
  }
  if (!row.missing.empty()) {
    terminal.out << " not run: it needs " << reports::printable(reports::listed(row.missing))
                 << ", which ./dev libraries installs";
  }
  terminal.out << "\n" << std::flush;
}

void tell_meaning(const LibraryTable& table, Terminal& terminal) {
  terminal.out << "\n";
  for (const Word& word : cell_words) {
    if (any_cell(table, [&](const LibraryCell& cell) { return cell.result == word.result; })) {
      terminal.out << fmt::format("  {:<6} {}\n", word.word, word.meaning);
    }
  }
  if (any_cell(table, has_fault_of_its_own)) {
    terminal.out
        << "  !      the library can prevent it; elsewhere only its user or the service can\n";
  }
  terminal.out << "  why, and whether the loser was told: -o DIR\n";
}

}  // namespace lockstep
