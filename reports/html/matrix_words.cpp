#include "reports/html/matrix_words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "formats/wording/plain.hpp"

namespace lockstep::reports {
namespace {

constexpr auto all_matrix_words = std::to_array<MatrixWord>({
    {"ok", Severity::fine, "✓", "no violations found"},
    {"two holders", Severity::warning, "",
     "too many clients thought they held the lock; data is at risk"},
    {"guarded", Severity::warning, "", "two holders, but the lock's data store protected the data"},
    {"rejected", Severity::warning, "", "the resource rejected the current holder"},
    {"stuck", Severity::stuck, "∞", "no client could acquire the lock after all faults had ended"},
    {"stale write", Severity::harm, "×", "a former holder's late write can overwrite newer data"},
    {"lost update", Severity::harm, "×", "a client overwrote another client's update"},
    {"data damage", Severity::harm, "×",
     "critical sections overlapped, or the data became inconsistent"},
    {"in order", Severity::fine, "FIFO",
     "without faults, clients get the lock in the order of requests"},
    {"any order", Severity::fine, "any", "waiting clients may get the lock in any order"},
    {"n/a", Severity::fine, "n/a", "does not apply to this lock"},
    {"not run", Severity::fine, "–", "this test was skipped"},
});

/// Returns nothing if the code says nothing about mutual exclusion or fencing.
std::string_view safety_word(const MatrixPageCell& cell) {
  std::string codes = cell.observed;
  // In "ok, state-loss failover: F", the letters between the two results name faults.
  if (const std::size_t comma = codes.find(','); comma != std::string::npos) {
    codes.erase(comma, codes.find(':') - comma);
  }
  const auto has = [&](char code) { return codes.find(code) != std::string::npos; };
  if (has('v')) return "stale write";
  if (has('f') || has('F') || cell.lost_update) return "lost update";
  if (cell.harm) return "data damage";
  if (has('V')) return "two holders";
  if (has('b')) return "guarded";
  return has('d') ? "rejected" : "";
}

std::vector<std::string_view> cell_words(const MatrixPageCell& cell) {
  const std::string& code = cell.observed;
  if (code.empty()) return {"not run"};
  if (code == "-") return {"n/a"};
  if (code == "no") return {"any order"};
  if (code.starts_with("yes")) return {"in order"};
  std::vector<std::string_view> words;
  if (const std::string_view word = safety_word(cell); !word.empty()) words.push_back(word);
  if (code.find('L') != std::string::npos) words.emplace_back("stuck");
  if (words.empty()) words.emplace_back("ok");
  return words;
}

}  // namespace

std::string matrix_code_words(const std::string& code) {
  MatrixPageCell cell;
  cell.observed = code;
  return matrix_result(cell).words + (code == "yes*" ? " except under faults" : "");
}

MatrixResult matrix_result(const MatrixPageCell& cell) {
  const std::vector<std::string_view> words = cell_words(cell);
  const auto entry = [](std::string_view word) {
    return *std::ranges::find(all_matrix_words, word, &MatrixWord::word);
  };
  const auto severity = [&](std::string_view word) { return entry(word).severity; };
  return {fmt::format("{}", fmt::join(words, ", ")), entry(std::ranges::max(words, {}, severity))};
}

std::vector<MatrixWord> matrix_key(const MatrixPage& matrix) {
  std::set<std::string_view> used;
  for (const MatrixPageRow& row : matrix.rows) {
    for (std::size_t i = 0; i < matrix.columns.size(); ++i) {
      for (const std::string_view word : cell_words(row.cell(i))) used.insert(word);
    }
  }
  std::vector<MatrixWord> key;
  for (const MatrixWord& entry : all_matrix_words) {
    if (used.contains(entry.word)) key.push_back(entry);
  }
  return key;
}

std::string matrix_evidence(const MatrixPageCell& cell) {
  return fmt::format("expected {}, observed {} in {} ({} affected by the fault){}",
                     matrix_code_words(cell.expected), matrix_code_words(cell.observed),
                     counted(cell.runs, "run"), grouped(cell.overlapping_runs),
                     cell.seed ? fmt::format(", seed {}", *cell.seed) : "");
}

std::string matrix_totals(const MatrixPage& matrix) {
  std::uint64_t expected = 0;
  std::uint64_t unexpected = 0;
  std::uint64_t inconclusive = 0;
  std::uint64_t runs = 0;
  for (const MatrixPageRow& row : matrix.rows) {
    for (const MatrixPageCell& cell : row.cells) {
      if (cell.observed.empty()) continue;
      runs += cell.runs;
      if (cell.agrees) {
        ++(cell.enough ? expected : inconclusive);
      } else {
        ++unexpected;
      }
    }
  }
  std::string text = fmt::format("{} from {}: {} as expected",
                                 counted(expected + unexpected + inconclusive, "result"),
                                 counted(runs, "run"), grouped(expected));
  if (unexpected > 0) text += fmt::format(", {} unexpected", grouped(unexpected));
  if (inconclusive > 0) text += fmt::format(", {} inconclusive", grouped(inconclusive));
  if (matrix.interrupted) text += "; interrupted, so the rest was not measured";
  return text;
}

std::vector<MatrixFootnote> matrix_footnotes(const MatrixPage& matrix,
                                             std::string MatrixPageCell::* field) {
  std::map<std::string, std::vector<std::string>> cells_by_text;
  for (const MatrixPageRow& row : matrix.rows) {
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      const std::string& text = row.cells[i].*field;
      if (!text.empty()) cells_by_text[text].push_back(row.lock + "/" + matrix.columns[i].name);
    }
  }
  std::vector<MatrixFootnote> notes;
  notes.reserve(cells_by_text.size());
  for (const auto& [text, cells] : cells_by_text) {
    notes.push_back({fmt::format("{}", fmt::join(cells, ", ")), text});
  }
  return notes;
}

}  // namespace lockstep::reports
