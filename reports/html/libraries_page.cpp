#include "reports/html/libraries_page.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "findings/diagnosis/severity.hpp"
#include "formats/wording/plain.hpp"
#include "reports/assess/library_ranking.hpp"
#include "reports/html/html.hpp"
#include "reports/html/template.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

struct ResultStyle {
  LibraryResult result;
  Severity severity;
  std::string_view symbol;
  std::string_view words;
};
constexpr ResultStyle result_styles[] = {
    {LibraryResult::absent, Severity::fine, "", "not run"},
    {LibraryResult::undecided, Severity::fine, "?", "inconclusive"},
    {LibraryResult::excludes, Severity::fine, "✓", "passed"},
    {LibraryResult::other_failure, Severity::warning, "", "another failure"},
    {LibraryResult::deadlock, Severity::stuck, "∞", "the lock was stuck"},
    {LibraryResult::two_held, Severity::warning, "", "two holders"},
    {LibraryResult::update_lost, Severity::harm, "×", "an update was lost"}};

const ResultStyle& style_of(const LibraryCell& cell) {
  return *std::ranges::find(result_styles, cell.result, &ResultStyle::result);
}

std::string loss_notification(const LibraryCell& cell) {
  if (cell.notified == LossNotice::not_applicable) return {};
  if (cell.notified == LossNotice::never) return ". The stale holder was never notified";
  return ". The stale holder was notified " + std::string(name_of(cell.notified));
}

TemplateData cell_of(const LibraryColumn& column, const LibraryCell& cell) {
  const ResultStyle& style = style_of(cell);
  return {{"tested", cell.result != LibraryResult::absent},
          {"hint", fmt::format("{}: {}{}", column.heading, style.words, loss_notification(cell))},
          {"failed", is_failure(cell)},
          {"library_bug", is_library_bug(cell)},
          {"severity", name_of(style.severity)},
          {"symbol", style.symbol},
          {"label", style.words}};
}

std::vector<TemplateData> stores_of(const LibraryTable& table) {
  std::vector<TemplateData> stores;
  std::vector<TemplateData> rows;
  const std::vector<const LibraryRow*> ranked = ranked_rows(table);
  for (std::size_t at = 0; at < ranked.size(); ++at) {
    const LibraryRow& row = *ranked[at];
    std::vector<TemplateData> cells;
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      cells.push_back(cell_of(table.columns[i], row.cells[i]));
    }
    rows.push_back({{"name", row.name},
                    {"title", title_of(row)},
                    {"language", row.language},
                    {"status", status_label_of(row)},
                    {"remarks", remarks_on(row)},
                    {"confirmed_in", report_of(row)},
                    {"renewal", renewal_of(row)},
                    {"tokens", tokens_of(row)},
                    {"notice", name_of(row.notice)},
                    {"blocked", blocked_time_of(row)},
                    {"advice", advice_for(table, row)},
                    {"cells", cells}});
    if (at + 1 < ranked.size() && store_of(*ranked[at + 1]) == store_of(row)) continue;
    stores.push_back({{"store", store_of(row)}, {"rows", rows}});
    rows.clear();
  }
  return stores;
}

std::string lead_of(const LibraryTable& table) {
  constexpr std::pair<TestStatus, std::string_view> groups[] = {
      {TestStatus::pass, "passed"},
      {TestStatus::risk, "had only risks that you must handle"},
      {TestStatus::bug, "had a bug"},
      {TestStatus::unknown, "had no result"}};
  std::vector<std::string> parts;
  for (const auto& group : groups) {
    const auto count = static_cast<std::uint64_t>(std::ranges::count_if(
        table.rows, [&](const LibraryRow& row) { return status_of(row) == group.first; }));
    if (count > 0) parts.push_back(fmt::format("{} {}", grouped(count), group.second));
  }
  return fmt::format("Of {} {}, {}.{}", grouped(table.rows.size()),
                     table.rows.size() == 1 ? "library" : "libraries", listed(parts),
                     table.all_tried ? "" : " Only the selected faults were tested.");
}

std::string_view responsibility(ResponsibleParty party) {
  constexpr std::string_view labels[] = {"No lock can prevent this", "Fix it in the server",
                                         "Fix it in your code", "Fix it in the library"};
  return labels[static_cast<std::size_t>(party)];
}

std::string lifetime_sentence(const LibraryRow& row) {
  if (row.lifetime == "nothing") return "An abandoned lock is never released.";
  return fmt::format("An abandoned lock is released when its {} ends.", row.lifetime);
}

/// Describes a failed cell: what happened, who could have prevented it, and how to reproduce it.
TemplateData failure_finding(const LibraryColumn& column, const LibraryCell& cell) {
  return {{"failed", true},
          {"heading", column.heading},
          {"badge_html", badge(style_of(cell).severity, style_of(cell).words)},
          {"explanation", brief_text(cell.sentence, 600)},
          {"notification", loss_notification(cell)},
          {"responsible", responsibility(cell.answerable)},
          {"remedy", cell.remedy},
          {"command", cell.again},
          {"story", cell.story},
          {"report", cell.report}};
}

TemplateData details_of(const LibraryTable& table, const LibraryRow& row) {
  std::vector<TemplateData> findings;
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    const LibraryCell& cell = row.cells[i];
    if (is_failure(cell)) findings.push_back(failure_finding(table.columns[i], cell));
    if (cell.result != LibraryResult::undecided) continue;
    findings.push_back({{"failed", false},
                        {"heading", table.columns[i].heading},
                        {"badge_html", inconclusive_badge("inconclusive")},
                        {"explanation", brief_text(cell.sentence)}});
  }
  std::vector<TemplateData> tests;
  for (const LibraryTest& test : row.tests) {
    if (test.page.empty()) continue;
    tests.push_back({{"page", test.page}, {"label", test.is_failover ? "Failover test" : "Test"}});
  }
  return {{"name", row.name},
          {"title", title_of(row)},
          {"tests", tests},
          {"language", row.language},
          {"service", store_of(row)},
          {"lifetime", lifetime_sentence(row)},
          {"source", row.source},
          {"missing", listed(row.missing)},
          {"has_findings", !findings.empty()},
          {"findings", findings}};
}

std::string summary_of(const LibraryTable& table) {
  std::uint64_t runs = 0;
  for (const LibraryRow& row : table.rows) runs += row.runs;
  return fmt::format(
      "{} of unmodified published libraries.{}", counted(runs, "run"),
      table.interrupted ? " Testing stopped early, so some cells were not run." : "");
}

std::vector<TemplateData> choices_of(const LibraryTable& table) {
  std::vector<TemplateData> choices;
  for (const Recommendation& one : recommendations_of(table)) {
    choices.push_back({{"language", one.language},
                       {"store", one.store},
                       {"choice", choice_of(one)},
                       {"reason", one.reason}});
  }
  return choices;
}

}  // namespace

std::string libraries_page(const LibraryTable& table) {
  std::vector<std::string> column_headings;
  for (const LibraryColumn& column : table.columns) column_headings.push_back(column.heading);
  std::vector<TemplateData> libraries;
  for (const LibraryRow& row : table.rows) libraries.push_back(details_of(table, row));
  std::vector<TemplateData> remedies;
  for (const RiskRemedy& one : remedies_of(table))
    remedies.push_back({{"faults", one.faults}, {"remedy", one.remedy}});
  const std::vector<TemplateData> choices = choices_of(table);
  return render_page(embedded::libraries_html, "Lock libraries under faults", PagePolicy::nothing,
                     {{"style", embedded::matrix_css},
                      {"summary", summary_of(table)},
                      {"lead", lead_of(table)},
                      {"command", table.command},
                      {"headings", column_headings},
                      {"width", table.columns.size() + 1},
                      {"has_choices", !choices.empty()},
                      {"choices", choices},
                      {"stores", stores_of(table)},
                      {"has_remedies", !remedies.empty()},
                      {"remedies", remedies},
                      {"libraries", libraries}});
}

}  // namespace lockstep::reports
