#include "reports/html/matrix_advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <initializer_list>

#include "formats/wording/plain.hpp"
#include "reports/html/matrix_words.hpp"

namespace lockstep::reports {
namespace {

enum class LockUse : std::uint8_t {
  anything,
  work_that_may_block,
  data_in_same_store,
  fenced_data,
  fencing_not_shown,
  fencing_fails,
  no_tokens,
  unknown
};

struct TierText {
  LockUse use;
  std::string_view title;
  std::string_view advice;
  std::string_view sentence;  // {} stands for the locks
};
constexpr auto tier_texts = std::to_array<TierText>({
    {LockUse::anything, "Passed all tests", "No violations were found.", "{} passed all tests."},
    {LockUse::work_that_may_block, "Safe, but can get stuck",
     "Mutual exclusion holds, but after some faults no client can acquire the lock.",
     "{} provided mutual exclusion, but can get stuck."},
    {LockUse::data_in_same_store, "Safe for data in the same store",
     "Keep the data in the lock's data store, which rejects a stale holder's writes.",
     "{} protected data in the same store as the lock."},
    {LockUse::fenced_data, "Safe with fencing tokens",
     "Make the resource reject reads and writes with an old fencing token.",
     "With {}, fencing tokens prevent lost updates."},
    {LockUse::fencing_not_shown, "May be safe with fencing tokens",
     "The fence-all test was not run, was inconclusive, or differs from the lock's sources.",
     "With {}, these tests do not show whether fencing tokens protect the data."},
    {LockUse::fencing_fails, "Unsafe under some faults, even with fencing tokens",
     "Use it for work that may run twice, or rule out the faults under which fence-all fails.",
     "With {}, even fencing tokens fail under some faults."},
    {LockUse::no_tokens, "Only for work that may run twice",
     "There are no fencing tokens, so the resource cannot recognize a stale holder.",
     "{} cannot issue fencing tokens."},
    {LockUse::unknown, "Not tested enough",
     "Some tests were skipped, or too few faults occurred while the lock was held.",
     "{} had too few tests for a recommendation."},
});

bool is_fully_tested(const MatrixPageRow& row, const MatrixPage& matrix) {
  const auto is_conclusive = [](const MatrixPageCell& cell) {
    return !cell.observed.empty() && cell.enough;
  };
  return !matrix.lacks_columns && row.cells.size() == matrix.columns.size() &&
         std::ranges::all_of(row.cells, is_conclusive);
}

LockUse use_of(const MatrixPageRow& row, const MatrixPage& matrix) {
  Severity worst = Severity::fine;
  bool two_holders = false;
  LockUse with_fencing = row.has_tokens ? LockUse::fencing_not_shown : LockUse::no_tokens;
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    const MatrixPageCell& cell = row.cells[i];
    const std::string& column = matrix.columns[i].name;
    const MatrixResult result = matrix_result(cell);
    // If the lock's sources disagree, passing runs are not enough to recommend it.
    const bool passed = result.words == "ok" && cell.enough && cell.why.empty();
    if (column == "fence-all" && passed) with_fencing = LockUse::fenced_data;
    if (column == "fence-all" && result.worst.severity != Severity::fine) {
      with_fencing = LockUse::fencing_fails;
    }
    if (column.starts_with("fence-") || column == "fairness") continue;
    worst = std::max(worst, result.worst.severity);
    two_holders = two_holders || cell.observed.starts_with('V');
  }
  if (two_holders || worst == Severity::harm) return with_fencing;
  // One run can disprove mutual exclusion, but a recommendation needs all tests.
  if (!is_fully_tested(row, matrix)) return LockUse::unknown;
  if (row.guards_its_data) return LockUse::data_in_same_store;
  return worst == Severity::fine ? LockUse::anything : LockUse::work_that_may_block;
}

/// Names a few locks, and counts many. Returns an empty string if no lock has one of these uses.
std::string locks_for(const MatrixPage& matrix, std::initializer_list<LockUse> uses) {
  std::vector<std::string> locks;
  for (const MatrixPageRow& row : matrix.rows) {
    if (std::ranges::count(uses, use_of(row, matrix)) > 0) locks.push_back(row.lock);
  }
  if (locks.size() <= most_locks_as_columns) return listed(locks);
  return fmt::format("{} of {} locks", locks.size(), matrix.rows.size());
}

}  // namespace

std::vector<MatrixTier> matrix_tiers(const MatrixPage& matrix) {
  std::vector<MatrixTier> tiers;
  for (const TierText& text : tier_texts) {
    MatrixTier tier{text.title, text.advice};
    for (const MatrixPageRow& row : matrix.rows) {
      if (use_of(row, matrix) == text.use) tier.rows.push_back(&row);
    }
    if (!tier.rows.empty()) tiers.push_back(std::move(tier));
  }
  return tiers;
}

std::string matrix_answer(const MatrixPage& matrix) {
  if (matrix.rows.empty()) return "No lock was tested.";
  std::vector<std::string> sentences;
  const auto add = [&](std::string_view sentence, std::initializer_list<LockUse> uses) {
    const std::string locks = locks_for(matrix, uses);
    if (!locks.empty()) sentences.push_back(fmt::format(fmt::runtime(sentence), locks));
  };
  add("Mutual exclusion can fail with {}.", {LockUse::fenced_data, LockUse::fencing_not_shown,
                                             LockUse::fencing_fails, LockUse::no_tokens});
  for (const TierText& text : tier_texts) add(text.sentence, {text.use});
  return fmt::format("{}", fmt::join(sentences, " "));
}

}  // namespace lockstep::reports
