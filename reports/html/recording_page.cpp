// The page of a run, without what a recording does not have: a scenario, a seed, a remedy.
#include "reports/html/recording_page.hpp"

#include <fmt/core.h>

#include <stdexcept>

#include "formats/text/gzip.hpp"
#include "reports/diagnosis/severity.hpp"
#include "reports/html/html.hpp"
#include "reports/html/run_summary.hpp"
#include "reports/html/timeline.hpp"
#include "reports/html/timeline_data.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t largest_plain_data = std::size_t{256} << 10;

Status status_of(const Outcome& outcome) {
  return outcome.verdicts.empty() ? Status::unknown : outcome.verdicts.front().status;
}

std::string head_of(const RecordingTold& told) {
  std::string html = "<header>\n<p class=\"origin\"><b>Lockstep</b> <span>" +
                     brief_html(told.names) + "</span></p>\n<h1>";
  switch (status_of(told.outcome)) {
    case Status::violated: html += tag(Severity::harm, "Two held at once"); break;
    case Status::holds: html += tag(Severity::fine, "No two held at once"); break;
    case Status::unknown: html += tag_undecided("Undecided"); break;
  }
  html += "</h1>\n<p>" + brief_html(told.answer, 1000) + "</p>\n";
  if (!told.begins.empty()) {
    html += "<p class=\"small\">0 s below is " + brief_html(told.begins) + ".</p>\n";
  }
  for (const std::string& note : told.notes) {
    html += "<p class=\"small\">" + brief_html(note) + "</p>\n";
  }
  return html + "</header>\n";
}

/// The same page with these words in the place of others, which it must have.
std::string page_with(std::string page,
                      const std::vector<std::pair<std::string_view, std::string_view>>& changes) {
  for (const auto& [from, to] : changes) {
    const std::size_t at = page.find(from);
    if (at == std::string::npos) throw std::logic_error("page.html lacks " + std::string(from));
    page.replace(at, from.size(), to);
  }
  return page;
}

}  // namespace

std::string recording_page(const RecordingTold& told) {
  std::string data =
      timeline_data(told.outcome, {told.names, told.answer, told.notes, told.command});
  const bool large = data.size() > largest_plain_data;
  if (large) data = base64(gzipped(data));
  const Background background;
  const RunSummaryView tale(told.outcome, background);
  const std::string drawn =
      status_of(told.outcome) == Status::violated ? tale.drawn() : std::string();
  const std::string page = page_with(
      std::string(embedded::page_html),
      {{"    <button type=\"button\" data-do=\"download\">Download scenario</button>\n", ""},
       {"Replay with the downloaded scenario:", "Judged by"},
       {"<details id=\"everything\"@OPEN@>", "<details id=\"everything\" open>"}});
  return filled(page, {{"@BEGIN@", page_begin(brief_html(told.names), PageMay::run_scripts)},
                       {"@STYLE@", run_summary_style() + std::string(embedded::style_css)},
                       {"@HEAD@", head_of(told)},
                       {"@TALE@", drawn},
                       {"@PREVENTION@", ""},
                       {"@WORDS@", escaped(told.words)},
                       {"@PACKED@", large ? " data-packed=\"gzip\"" : ""},
                       {"@DATA@", std::move(data)},
                       {"@TELL@", run_summary_script()},
                       {"@SCRIPT@", chart_script()},
                       {"@UNFOLD@", std::string(embedded::unfold_js)}});
}

}  // namespace lockstep::reports
