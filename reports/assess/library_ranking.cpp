#include "reports/assess/library_ranking.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "core/sorting.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep::reports {
namespace {

/// A fault with an unknown result must not make a library look safer.
bool has_whole_result(const LibraryRow& row) {
  return status_of(row) != TestStatus::unknown && !row.is_partial;
}

auto rank_of(const LibraryRow& row) {
  const TestStatus status = status_of(row);
  const auto undecided =
      std::ranges::count(row.cells, LibraryResult::undecided, &LibraryCell::result);
  return std::tuple(!has_whole_result(row), status == TestStatus::bug, status != TestStatus::pass,
                    !row.has_tokens, row.notice, row.lifetime == "lease",
                    std::ssize(row.risks) + undecided);
}

std::string strengths_of(const LibraryRow& row) {
  if (status_of(row) == TestStatus::pass) return "no tested fault breaks it";
  std::vector<std::string> strengths;
  if (row.has_tokens) strengths.emplace_back("issues fencing tokens");
  if (row.notice == LossNotice::in_time) strengths.emplace_back("can notify of a loss in time");
  if (renewal_of(row) == "automatic") strengths.emplace_back("renews automatically");
  return strengths.empty() ? "the test found risks, but no bug" : "it " + listed(strengths);
}

/// Another row may test another way to use the same release.
std::string caveat_of(const std::vector<const LibraryRow*>& chosen, const LibraryTable& table) {
  std::vector<std::string> titles;
  for (const LibraryRow& other : table.rows) {
    const auto is_same_release = [&](const LibraryRow* row) {
      return !row->source.empty() && row->source == other.source && row->version == other.version &&
             row->service == other.service;
    };
    if (status_of(other) == TestStatus::bug && std::ranges::any_of(chosen, is_same_release))
      titles.push_back(other.title);
  }
  if (titles.empty()) return "";
  return fmt::format("; but avoid {}, which {} a bug", listed(titles),
                     titles.size() == 1 ? "has" : "have");
}

}  // namespace

std::vector<const LibraryRow*> ranked_rows(const LibraryTable& table) {
  std::vector<const LibraryRow*> rows;
  rows.reserve(table.rows.size());
  for (const LibraryRow& row : table.rows) rows.push_back(&row);
  sort_stably_by(rows,
                 [](const LibraryRow* row) { return std::tuple(store_of(*row), rank_of(*row)); });
  return rows;
}

std::vector<Recommendation> recommendations_of(const LibraryTable& table) {
  std::map<std::pair<std::string, std::string>, std::vector<const LibraryRow*>> candidates;
  for (const LibraryRow* row : ranked_rows(table)) {
    if (table.all_tried && row->purpose.empty() && has_whole_result(*row))
      candidates[{row->language, store_of(*row)}].push_back(row);
  }
  std::vector<Recommendation> recommendations;
  for (auto& [group, rows] : candidates) {
    const LibraryRow& best = *rows.front();
    std::erase_if(rows, [&](const LibraryRow* row) {
      return status_of(*row) == TestStatus::bug || rank_of(*row) != rank_of(best);
    });
    recommendations.push_back({group.first, group.second, rows,
                               rows.empty() ? "each tested lock has a bug"
                                            : strengths_of(best) + caveat_of(rows, table)});
  }
  return recommendations;
}

std::string choice_of(const Recommendation& recommendation) {
  std::vector<std::string> titles;
  titles.reserve(recommendation.rows.size());
  for (const LibraryRow* row : recommendation.rows) titles.push_back(title_of(*row));
  return titles.empty() ? "none" : fmt::format("{}", fmt::join(titles, " or "));
}

}  // namespace lockstep::reports
