#include "cli/commands/matrix_legend.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>

namespace lockstep {
namespace {

struct CellCode {
  std::string_view code;
  std::string_view meaning;
};
constexpr CellCode cell_codes[] = {
    {".", "nothing goes wrong"},
    {"V", "two clients believe at once that they hold the lock"},
    {"v", "no two believe at once, but an effect lands among those of another holder"},
    {"b", "two believe at once, but the lock's own store keeps their effects apart"},
    {"L", "nobody gets the lock any more"},
    {"ok", "no update is lost"},
    {"f", "an update is lost although the tokens of writes are checked"},
    {"F", "an update is lost although all tokens are checked"},
    {"d", "a rightful holder is refused"},
    {"yes", "served in order while nothing strikes"},
    {"yes*", "served in order while nothing strikes; a fault broke the order"},
    {"no", "served in any order"},
    {"-", "does not apply"},
    {"!", "not as expected"},
    {"?", "the fault met too few holds to say"},
};

/// A cell may have two codes: "VL", or "ok, Rn Fo: F" where the second holds under the named
/// faults.
void add_codes(const MatrixCell& cell, std::set<std::string>& codes) {
  const std::string& text = cell.observed;
  const bool two_letters = text.size() == 2 && text.back() == 'L';
  codes.insert(text.substr(0, two_letters ? 1 : text.find(',')));
  if (two_letters || text.find(':') != std::string::npos) codes.emplace(1, text.back());
  if (!cell.agrees || !cell.enough) codes.emplace(cell.agrees ? "?" : "!");
}

}  // namespace

std::string matrix_legend(const std::vector<MatrixCell>& cells) {
  std::string legend = "\nColumns:\n";
  for (const MatrixColumn& column : matrix_columns()) {
    if (std::ranges::find(cells, column.code, &MatrixCell::fault) == cells.end()) continue;
    legend += fmt::format("  {:<5} {}\n", column.code, column.summary);
  }
  std::set<std::string> codes;
  for (const MatrixCell& cell : cells) add_codes(cell, codes);
  legend += "Cells:\n";
  for (const auto& [code, meaning] : cell_codes) {
    if (codes.contains(std::string(code))) legend += fmt::format("  {:<5} {}\n", code, meaning);
  }
  return cells.empty() ? "" : legend;
}

}  // namespace lockstep
