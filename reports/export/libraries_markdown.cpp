#include "reports/export/libraries_markdown.hpp"

#include <fmt/format.h>

#include "formats/wording/plain.hpp"
#include "reports/assess/library_ranking.hpp"

namespace lockstep::reports {
namespace {

std::string recommendations_in_markdown(const LibraryTable& table) {
  std::string rows;
  for (const Recommendation& one : recommendations_of(table)) {
    rows += fmt::format("| {} | {} | {} | {} |\n", in_markdown(one.language),
                        in_markdown(one.store), in_markdown(choice_of(one)), one.reason);
  }
  if (rows.empty()) return "";
  return "### Which library to use\n\n| Language | Store | Use | Reason |\n|---|---|---|---|\n" +
         rows + "\n";
}

std::string library_in_markdown(const LibraryTable& table, const LibraryRow& row) {
  const std::string report = report_of(row);
  const std::string remarks = remarks_on(row);
  return fmt::format("| [{}]({}){} | {} | {}{} | {} | {} | {} | {} | {} |\n",
                     in_markdown(title_of(row)), row.source,
                     remarks.empty() ? "" : " (" + in_markdown(remarks) + ")", row.language,
                     status_label_of(row), report.empty() ? "" : ", see `" + report + "`",
                     renewal_of(row), tokens_of(row), name_of(row.notice), blocked_time_of(row),
                     in_markdown(advice_for(table, row)));
}

}  // namespace

std::string libraries_markdown(const LibraryTable& table) {
  std::string text = recommendations_in_markdown(table);
  std::string store;
  for (const LibraryRow* row : ranked_rows(table)) {
    if (store_of(*row) != store) {
      text += fmt::format(
          "{}### {}\n\n| Library | Language | Result | Renewal | Fencing tokens | Loss notice | "
          "Blocked after a crash | Details |\n|---|---|---|---|---|---|---|---|\n",
          store.empty() ? "" : "\n", in_markdown(store_of(*row)));
      store = store_of(*row);
    }
    text += library_in_markdown(table, *row);
  }
  return text;
}

}  // namespace lockstep::reports
