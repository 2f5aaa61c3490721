// The report "timeline".
#include "reports/html/timeline.hpp"

#include <fmt/core.h>

#include <utility>

#include "formats/text/gzip.hpp"
#include "reports/diagnosis/story.hpp"
#include "reports/diagnosis/warnings.hpp"
#include "reports/html/html.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/html/prevention.hpp"
#include "reports/html/timeline_data.hpp"
#include "reports/report.hpp"
#include "reports/text/summary.hpp"
#include "reports/text/text.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

// Below this a page stays readable by people and by other programs.
constexpr std::size_t largest_plain_data = std::size_t{256} << 10;

/// Which lock that was, and where its story comes from.
std::string origin_line(const Outcome& outcome, const Background& background) {
  const std::string title = background.title.empty() ? "Lockstep" : brief_html(background.title);
  std::string line = "<b>" + title + (background.fixed ? ", with its fix" : "") + "</b>";
  const auto add = [&line](const std::string& text) {
    line += " <span>" + brief_html(text) + "</span>";
  };
  if (!background.bug.empty()) add("Bug " + background.bug);
  if (!background.source.empty()) add("After " + background.source);
  const Duration lease = lease_of(outcome);
  add(outcome.scenario.lock +
      (lease > Duration::zero() ? ", lease of " + spoken(lease) : std::string()));
  if (background.title.empty()) add(fmt::format("seed {}", outcome.scenario.seed));
  return "<p class=\"origin\">" + line + "</p>\n";
}

/// What came of the run, and why, and why that may say little.
std::string head_of(const Outcome& outcome, const Background& background,
                    const RunSummaryView& tale) {
  std::string html = "<header>\n" + origin_line(outcome, background);
  html += tale.headline();
  // Where a whole run shows a violation, what else it did not test is beside the point.
  const bool whole = outcome.failure.empty() && outcome.gave_up.empty() && outcome.diverged.empty();
  const bool violated = !violated_by(outcome).empty();
  for (const std::string& warning :
       whole&& violated ? program_warnings(outcome) : warnings(outcome)) {
    html += "<p class=\"small\">⚠ " + brief_html(warning, 1000) + "</p>\n";
  }
  return html + "</header>\n";
}

/// The table of what would have helped needs no trace, which may be vast.
std::string prevention_of(const Outcome& outcome, const Picture& picture) {
  Outcome told;
  told.scenario = outcome.scenario;
  told.record = outcome.record;
  told.verdicts = outcome.verdicts;
  told.kept_for = outcome.kept_for;
  told.counterfactuals = outcome.counterfactuals;
  return prevention(told, picture);
}

}  // namespace

std::string chart_script() {
  std::string script;
  for (const std::string_view file :
       {embedded::data_js, embedded::model_js, embedded::events_js, embedded::view_js,
        embedded::select_js, embedded::filter_js, embedded::keys_js, embedded::paint_js,
        embedded::paint_rows_js, embedded::paint_over_js, embedded::paint_frame_js,
        embedded::pointer_js, embedded::words_js, embedded::panels_js, embedded::beside_js,
        embedded::main_js}) {
    script += file;
  }
  return script;
}

std::string timeline_page(const Outcome& outcome, const Background& background) {
  std::string data = timeline_data(outcome);
  const bool large = data.size() > largest_plain_data;
  if (large) data = base64(gzipped(data));
  const RunSummaryView tale(outcome, background);
  const std::string drawn = tale.drawn();
  const std::string& name = background.title.empty() ? outcome.scenario.lock : background.title;
  return filled(
      embedded::page_html,
      {{"@BEGIN@", page_begin(brief_html(tale.upshot().title + ": " + name), PageMay::run_scripts)},
       {"@STYLE@", run_summary_style() + std::string(embedded::style_css)},
       {"@HEAD@", head_of(outcome, background, tale)},
       {"@OPEN@", drawn.empty() ? " open" : ""},
       {"@TALE@", drawn},
       {"@PREVENTION@", prevention_of(outcome, tale.picture())},
       {"@WORDS@", escaped(tell(outcome, {}))},
       {"@PACKED@", large ? " data-packed=\"gzip\"" : ""},
       {"@DATA@", std::move(data)},
       {"@TELL@", run_summary_script()},
       {"@SCRIPT@", chart_script()},
       {"@UNFOLD@", std::string(embedded::unfold_js)}});
}

Report timeline() {
  return {.name = "timeline",
          .summary = "one page that shows the run and marks the violation, for a browser",
          .file_name = "timeline.html",
          .write = [](const Outcome& outcome) { return timeline_page(outcome, {}); }};
}

}  // namespace lockstep::reports
