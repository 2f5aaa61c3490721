#include "reports/html/libraries_page.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/diagnosis/severity.hpp"
#include "reports/html/html.hpp"
#include "reports/wording/plain.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

/// How a result looks: in a cell of the page, in one of Markdown, and in words.
struct Look {
  LibraryResult result;
  Severity severity;
  std::string_view in_page;
  std::string_view in_markdown;
  std::string_view words;
};
constexpr Look looks[] = {
    {LibraryResult::absent, Severity::fine, "", "", "not run"},
    {LibraryResult::undecided, Severity::fine, "?", "?", "undecided"},
    {LibraryResult::excludes, Severity::fine, "·", "✓", "excludes"},
    {LibraryResult::stands_still, Severity::stuck, "∞", "∞", "nobody gets the lock again"},
    {LibraryResult::two_held, Severity::doubt, "", "2", "two held"},
    {LibraryResult::update_lost, Severity::harm, "×", "×", "an update was lost"}};

const Look& look_of(const LibraryCell& cell) {
  return *std::ranges::find(looks, cell.result, &Look::result);
}

bool went_wrong(const LibraryCell& cell) {
  return cell.result > LibraryResult::excludes;
}

/// What a library is good for, by all that was tried with it.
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

bool errs(const LibraryRow& row, Answerable answerable) {
  return std::ranges::any_of(row.cells, [answerable](const LibraryCell& cell) {
    return went_wrong(cell) && cell.answerable == answerable;
  });
}

bool errs_itself(const LibraryRow& row) {
  return was_run(row) && errs(row, Answerable::library);
}

bool needs_care(const LibraryRow& row) {
  return was_run(row) && !errs_itself(row) &&
         (errs(row, Answerable::service) || errs(row, Answerable::user));
}

constexpr Tier tiers[] = {
    {"Whatever happens to the server and the network",
     "Only who stands still while the lock goes on may be mistaken: no lock can help that.",
     "may be used whatever happens to the server and the network",
     [](const LibraryRow& row) { return was_run(row) && !errs_itself(row) && !needs_care(row); }},
    {"Where the server keeps its time and its data, and work is shorter than the lease",
     "What went wrong was not the library's to prevent. A holder that stands still may be mistaken "
     "here, too.",
     "may be used where the server keeps its time and its data", needs_care},
    {"Where the work may be done twice",
     "It let two in, or nobody, where another library does not.",
     "may be used only where the work may be done twice", errs_itself},
    {"Not run", "", "could not be run", [](const LibraryRow& row) { return !was_run(row); }}};

std::string told_of(const LibraryCell& cell) {
  if (cell.told.empty()) return {};
  if (cell.told == "never") return ". Who lost the lock was never told";
  return ". Who lost the lock was told " + cell.told;
}

std::string hint_of(const LibraryColumn& column, const LibraryCell& cell) {
  std::string hint = fmt::format("{}: {}", column.heading, look_of(cell).words);
  hint += told_of(cell);
  return hint;
}

std::string cell_of(const LibraryRow& row, const LibraryColumn& column, const LibraryCell& cell) {
  const Look& look = look_of(cell);
  if (cell.result == LibraryResult::absent) return "<td></td>";
  const bool own = went_wrong(cell) && cell.answerable == Answerable::library;
  std::string text =
      fmt::format("<i class=\"cell {}\">{}{}<span class=\"unseen\">{}</span></i>",
                  name_of(look.severity), look.in_page, own ? "<sup>!</sup>" : "", look.words);
  if (went_wrong(cell)) text = fmt::format("<a href=\"#{}\">{}</a>", escaped(row.name), text);
  return fmt::format("<td title=\"{}\">{}</td>", escaped(hint_of(column, cell)), text);
}

std::string title_of(const LibraryRow& row) {
  return row.version.empty() ? row.title : row.title + " " + row.version;
}

std::string rows_of(const LibraryTable& table, const Tier& tier) {
  std::string html;
  for (const LibraryRow& row : table.rows) {
    if (!tier.has(row)) continue;
    html += fmt::format("<tr><th scope=\"row\">{}</th>", escaped(title_of(row)));
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      html += cell_of(row, table.columns[i], row.cells[i]);
    }
    html += "</tr>\n";
  }
  if (html.empty()) return "";
  return fmt::format(
      "<tbody>\n<tr class=\"tier\"><th scope=\"rowgroup\" colspan=\"{}\"><h2>{}</h2><p>{}</p></th>"
      "</tr>\n{}</tbody>\n",
      table.columns.size() + 1,
      !table.all_tried && &tier == &tiers[0] ? "In what was tried" : tier.title, tier.text, html);
}

std::string lead_of(const LibraryTable& table) {
  std::vector<std::string> parts;
  for (const Tier& tier : tiers) {
    const auto count = static_cast<std::uint64_t>(std::ranges::count_if(table.rows, tier.has));
    const bool best = !table.all_tried && &tier == &tiers[0];
    const std::string_view told =
        best ? "excluded in what was tried, which is not all" : tier.count;
    if (count > 0) parts.push_back(fmt::format("{} {}", grouped(count), told));
  }
  std::string library = table.rows.size() == 1 ? "1 library" : grouped(table.rows.size());
  if (table.rows.size() != 1) library += " libraries";
  return fmt::format("Of {}, {}.", library, listed(parts));
}

/// What went wrong in one cell, whose it was to prevent, and how to see it.
std::string story_of(const LibraryColumn& column, const LibraryCell& cell) {
  std::string html = fmt::format(
      "<tr><th scope=\"row\">{}</th><td>{}</td><td>{}{}.<br>{}: {}.", escaped(column.heading),
      tag(look_of(cell).severity, look_of(cell).words), brief_html(cell.sentence, 600),
      told_of(cell), name_of(cell.answerable), escaped(cell.remedy));
  html += fmt::format("<br><code class=\"copy\">{}</code>", escaped(cell.again));
  if (!cell.story.empty()) {
    html += fmt::format(" <a href=\"{}\">its story</a>", escaped(cell.story));
  }
  if (!cell.report.empty()) {
    html += fmt::format(", <a href=\"{}\">a report for its maintainers</a>", escaped(cell.report));
  }
  return html + "</td></tr>\n";
}

std::string about(const LibraryRow& row) {
  std::string html = fmt::format(
      "<h3 id=\"{}\">{}</h3>\n<p>{}, on {}; a lock ends with its {}. <a "
      "href=\"{}\">Source</a></p>\n",
      escaped(row.name), escaped(title_of(row)), escaped(row.language),
      row.service == "none" ? "files" : escaped(row.service), escaped(row.lifetime),
      escaped(row.source));
  if (!row.missing.empty()) {
    html += fmt::format("<p>Not run: it needs {}.</p>\n", escaped(listed(row.missing)));
  }
  return html;
}

std::string stories_of(const LibraryTable& table) {
  std::string html;
  for (const LibraryRow& row : table.rows) {
    std::string stories;
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      const LibraryCell& cell = row.cells[i];
      if (went_wrong(cell)) stories += story_of(table.columns[i], cell);
      if (cell.result != LibraryResult::undecided) continue;
      stories += fmt::format("<tr><th scope=\"row\">{}</th><td>{}</td><td>{}</td></tr>\n",
                             escaped(table.columns[i].heading), tag_undecided("undecided"),
                             brief_html(cell.sentence));
    }
    html += about(row);
    if (!stories.empty()) html += "<table class=\"words\">\n" + stories + "</table>\n";
  }
  return html;
}

std::string head_of(const LibraryTable& table) {
  std::string html;
  for (const LibraryColumn& column : table.columns) {
    html += fmt::format("<th scope=\"col\"><span>{}</span></th>", escaped(column.heading));
  }
  return html;
}

std::string summary_of(const LibraryTable& table) {
  std::uint64_t runs = 0;
  for (const LibraryRow& row : table.rows) {
    for (const LibraryCell& cell : row.cells) runs += cell.runs;
  }
  return fmt::format("{} of published libraries, unmodified.{}", counted(runs, "run"),
                     table.interrupted ? " It was interrupted: the rest was not tried." : "");
}

constexpr std::string_view page = R"(@BEGIN@<style>
@STYLE@</style>
</head>
<body>
<main>
<p class="origin"><b>Lockstep</b> <span>@SUMMARY@</span></p>
<h1>Which lock library may I use where?</h1>
<p class="lead">@LEAD@</p>
<p class="key"><span><i class="cell fine">·</i> excludes</span>
<span><i class="cell doubt"></i> two held it at once</span>
<span><i class="cell harm">×</i> an update was lost</span>
<span><i class="cell stuck">∞</i> nobody gets the lock again</span>
<span><i class="cell fine">?</i> undecided</span>
<span><b>!</b> the library could have prevented it</span></p>
<div class="scroll" tabindex="0" role="region" aria-label="Libraries by faults">
<table class="matrix">
<thead><tr><th scope="col"><span>What happens when …</span></th>@HEAD@</tr></thead>
@ROWS@</table>
</div>
<p class="small">Two clients add one to a number under the lock. Made by <code>@COMMAND@</code>;
<code>libraries.json</code> has the numbers.</p>
<h2>What happened</h2>
@STORIES@</main>
</body>
</html>
)";

std::string markdown_of(const LibraryCell& cell) {
  std::string text(look_of(cell).in_markdown);
  if (!went_wrong(cell)) return text;
  if (!cell.told.empty()) text += " " + cell.told;
  return cell.answerable == Answerable::library ? "**" + text + "**" : text;
}

}  // namespace

std::string_view name_of(LibraryResult result) {
  constexpr std::string_view names[] = {"not run",      "undecided", "excludes",
                                        "stands still", "two held",  "update lost"};
  return names[static_cast<std::size_t>(result)];
}

std::string_view name_of(Answerable answerable) {
  constexpr std::string_view names[] = {"No lock can help it", "In the hands of the server",
                                        "In the hands of its user", "In the hands of the library"};
  return names[static_cast<std::size_t>(answerable)];
}

std::string libraries_page(const LibraryTable& table) {
  std::string rows;
  for (const Tier& tier : tiers) rows += rows_of(table, tier);
  return filled(page, {{"@BEGIN@", page_begin("Which lock library may I use where?")},
                       {"@STYLE@", std::string(embedded::matrix_css)},
                       {"@SUMMARY@", escaped(summary_of(table))},
                       {"@LEAD@", escaped(lead_of(table))},
                       {"@COMMAND@", escaped(table.command)},
                       {"@HEAD@", head_of(table)},
                       {"@ROWS@", rows},
                       {"@STORIES@", stories_of(table)}});
}

std::string libraries_markdown(const LibraryTable& table) {
  std::string text = "| library |";
  std::string line = "|---|";
  for (const LibraryColumn& column : table.columns) {
    text += " " + in_markdown(column.heading) + " |";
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
