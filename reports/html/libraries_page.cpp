#include "reports/html/libraries_page.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/diagnosis/severity.hpp"
#include "reports/html/html.hpp"
#include "reports/html/template.hpp"
#include "reports/wording/plain.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

/// A result's symbols in HTML and in Markdown, and its label.
struct ResultStyle {
  LibraryResult result;
  Severity severity;
  std::string_view in_page;
  std::string_view in_markdown;
  std::string_view words;
};
constexpr ResultStyle result_styles[] = {
    {LibraryResult::absent, Severity::fine, "", "n/a", "not run"},
    {LibraryResult::undecided, Severity::fine, "?", "?", "inconclusive"},
    {LibraryResult::excludes, Severity::fine, "✓", "✓", "passed"},
    {LibraryResult::deadlock, Severity::stuck, "∞", "∞", "the lock was stuck"},
    {LibraryResult::two_held, Severity::warning, "", "2", "two holders"},
    {LibraryResult::update_lost, Severity::harm, "×", "×", "an update was lost"}};

const ResultStyle& style_of(const LibraryCell& cell) {
  return *std::ranges::find(result_styles, cell.result, &ResultStyle::result);
}

bool failed(const LibraryCell& cell) {
  return cell.result > LibraryResult::excludes;
}

/// A group of libraries that are safe for the same uses, according to all their results.
struct Tier {
  std::string_view title;
  std::string_view text;
  std::string_view count;
  bool (*has)(const LibraryRow& row);
};

bool was_run(const LibraryRow& row) {
  return std::ranges::any_of(
      row.cells, [](const LibraryCell& cell) { return cell.result >= LibraryResult::excludes; });
}

bool has_failure(const LibraryRow& row, ResponsibleParty answerable) {
  return std::ranges::any_of(row.cells, [answerable](const LibraryCell& cell) {
    return failed(cell) && cell.answerable == answerable;
  });
}

bool has_library_bug(const LibraryRow& row) {
  return was_run(row) && has_failure(row, ResponsibleParty::library);
}

bool needs_care(const LibraryRow& row) {
  return was_run(row) && !has_library_bug(row) &&
         (has_failure(row, ResponsibleParty::service) || has_failure(row, ResponsibleParty::user));
}

constexpr Tier tiers[] = {
    {"Tolerates the server and network faults",
     "A paused client can still lose a lock that expires. No library can prevent that.",
     "tolerated the server and network faults",
     [](const LibraryRow& row) {
       return was_run(row) && !has_library_bug(row) && !needs_care(row);
     }},
    {"Needs a reliable server clock and disk, and work shorter than the lease",
     "The library could not have prevented these failures. A paused client can also lose the lock.",
     "failed only for reasons outside the library", needs_care},
    {"Use only if duplicate work is acceptable",
     "These libraries allowed two holders or got stuck in a test that others pass.",
     "had a preventable failure", has_library_bug},
    {"Not run", "", "could not be run", [](const LibraryRow& row) { return !was_run(row); }}};

std::string loss_notification(const LibraryCell& cell) {
  if (cell.notified == LossNotice::not_applicable) return {};
  if (cell.notified == LossNotice::never) return ". The stale holder was never notified";
  return ". The stale holder was notified " + std::string(name_of(cell.notified));
}

TemplateData cell_of(const LibraryColumn& column, const LibraryCell& cell) {
  const ResultStyle& style = style_of(cell);
  return {{"tested", cell.result != LibraryResult::absent},
          {"hint", fmt::format("{}: {}{}", column.heading, style.words, loss_notification(cell))},
          {"failed", failed(cell)},
          {"library_bug", failed(cell) && cell.answerable == ResponsibleParty::library},
          {"severity", name_of(style.severity)},
          {"symbol", style.in_page},
          {"label", style.words}};
}

std::string title_of(const LibraryRow& row) {
  return row.version.empty() ? row.title : row.title + " " + row.version;
}

std::vector<TemplateData> rows_of(const LibraryTable& table, const Tier& tier) {
  std::vector<TemplateData> rows;
  for (const LibraryRow& row : table.rows) {
    if (!tier.has(row)) continue;
    std::vector<TemplateData> cells;
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      cells.push_back(cell_of(table.columns[i], row.cells[i]));
    }
    rows.push_back({{"name", row.name}, {"title", title_of(row)}, {"cells", cells}});
  }
  return rows;
}

std::vector<TemplateData> tiers_of(const LibraryTable& table) {
  std::vector<TemplateData> shown;
  for (const Tier& tier : tiers) {
    const std::vector<TemplateData> rows = rows_of(table, tier);
    if (rows.empty()) continue;
    const bool provisional = !table.all_tried && &tier == &tiers[0];
    shown.push_back(
        {{"title", provisional ? "No preventable failure under the selected faults" : tier.title},
         {"text", tier.text},
         {"rows", rows}});
  }
  return shown;
}

std::string lead_of(const LibraryTable& table) {
  std::vector<std::string> parts;
  for (const Tier& tier : tiers) {
    const auto count = static_cast<std::uint64_t>(std::ranges::count_if(table.rows, tier.has));
    const bool best = !table.all_tried && &tier == &tiers[0];
    const std::string_view claim =
        best ? "had no preventable failure under the selected faults" : tier.count;
    if (count > 0) parts.push_back(fmt::format("{} {}", grouped(count), claim));
  }
  std::string library = table.rows.size() == 1 ? "1 library" : grouped(table.rows.size());
  if (table.rows.size() != 1) library += " libraries";
  return fmt::format("Of {}, {}.", library, listed(parts));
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
    if (failed(cell)) findings.push_back(failure_finding(table.columns[i], cell));
    if (cell.result != LibraryResult::undecided) continue;
    findings.push_back({{"failed", false},
                        {"heading", table.columns[i].heading},
                        {"badge_html", inconclusive_badge("inconclusive")},
                        {"explanation", brief_text(cell.sentence)}});
  }
  return {{"name", row.name},
          {"title", title_of(row)},
          {"language", row.language},
          {"service", row.service == "none" ? "files" : row.service},
          {"lifetime", lifetime_sentence(row)},
          {"source", row.source},
          {"missing", listed(row.missing)},
          {"has_findings", !findings.empty()},
          {"findings", findings}};
}

std::string summary_of(const LibraryTable& table) {
  std::uint64_t runs = 0;
  for (const LibraryRow& row : table.rows) {
    for (const LibraryCell& cell : row.cells) runs += cell.runs;
  }
  return fmt::format(
      "{} of unmodified published libraries.{}", counted(runs, "run"),
      table.interrupted ? " Testing stopped early, so some cells were not run." : "");
}

std::string markdown_of(const LibraryCell& cell) {
  std::string text(style_of(cell).in_markdown);
  if (!failed(cell)) return text;
  if (cell.notified != LossNotice::not_applicable) text.append(" ").append(name_of(cell.notified));
  return cell.answerable == ResponsibleParty::library ? "**" + text + "**" : text;
}

}  // namespace

std::string_view name_of(LibraryResult result) {
  constexpr std::string_view names[] = {"not run",      "undecided", "excludes",
                                        "stands still", "two held",  "update lost"};
  return names[static_cast<std::size_t>(result)];
}

std::string_view name_of(LossNotice notice) {
  switch (notice) {
    case LossNotice::in_time: return "in time";
    case LossNotice::late: return "late";
    case LossNotice::never: return "never";
    case LossNotice::not_applicable: break;
  }
  return "";
}

std::string_view name_of(ResponsibleParty answerable) {
  constexpr std::string_view names[] = {"No lock can help it", "In the hands of the server",
                                        "In the hands of its user", "In the hands of the library"};
  return names[static_cast<std::size_t>(answerable)];
}

std::string libraries_page(const LibraryTable& table) {
  std::vector<std::string> column_headings;
  for (const LibraryColumn& column : table.columns) column_headings.push_back(column.heading);
  std::vector<TemplateData> libraries;
  for (const LibraryRow& row : table.rows) libraries.push_back(details_of(table, row));
  return render_page(embedded::libraries_html, "Lock libraries under faults", PagePolicy::nothing,
                     {{"style", embedded::matrix_css},
                      {"summary", summary_of(table)},
                      {"lead", lead_of(table)},
                      {"command", table.command},
                      {"headings", column_headings},
                      {"width", table.columns.size() + 1},
                      {"tiers", tiers_of(table)},
                      {"libraries", libraries}});
}

std::string libraries_markdown(const LibraryTable& table) {
  std::string text = "| library |";
  std::string line = "|---|";
  for (const LibraryColumn& column : table.columns) {
    text += " " + in_markdown(column.name.empty() ? column.heading : column.name) + " |";
    line += "---|";
  }
  text += "\n" + line + "\n";
  for (const LibraryRow& row : table.rows) {
    text += fmt::format("| [{}]({}) |", in_markdown(title_of(row)), row.source);
    for (const LibraryCell& cell : row.cells) text += " " + markdown_of(cell) + " |";
    text += "\n";
  }
  return text;
}

}  // namespace lockstep::reports
