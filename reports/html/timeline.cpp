#include "reports/html/timeline.hpp"

#include <fmt/core.h>

#include <algorithm>

#include <vector>

#include "core/scenario.hpp"
#include "findings/diagnosis/failure.hpp"
#include "findings/diagnosis/warnings.hpp"
#include "findings/run_facts.hpp"
#include "formats/text/base64.hpp"
#include "formats/text/gzip.hpp"
#include "reports/html/evidence_diagram.hpp"
#include "reports/html/html.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/html/prevention.hpp"
#include "reports/html/template.hpp"
#include "reports/html/timeline_data.hpp"
#include "reports/report.hpp"
#include "reports/text/summary.hpp"
#include "reports/text/text.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

// Chart data up to this size stays uncompressed, so that people and programs can read it.
constexpr std::size_t largest_plain_data = std::size_t{256} << 10;

/// A page is read away from its command line, where "lockstep.toml" or "worker.py" says too little.
std::string page_subject(const Scenario& scenario) {
  std::string name = subject_of(scenario);
  if (!runs_deployment(scenario)) return name;
  const std::string& directory = scenario.programs.directory;
  const std::string project = directory.substr(directory.rfind('/') + 1);
  if (!project.empty() && ("/" + name).ends_with("/lockstep.toml")) name = project;
  const std::string services = fmt::to_string(fmt::join(scenario.programs.services, "+"));
  return services.empty() ? name : name + " with " + services;
}

/// Lists the source that the scenario is based on, and its lock.
std::vector<std::string> origins_of(const Outcome& outcome, const Background& background) {
  std::vector<std::string> origins;
  if (!background.source.empty()) origins.push_back(brief_text("Source: " + background.source));
  const Duration lease = lease_of(outcome);
  origins.push_back(
      brief_text(page_subject(outcome.scenario) +
                 (lease > Duration::zero() ? ", " + format_rounded(lease) + " lease" : "")));
  if (background.title.empty()) origins.push_back(fmt::format("seed {}", outcome.scenario.seed));
  return origins;
}

std::string run_header(const Outcome& outcome, const Background& background,
                       const RunSummaryView& view) {
  // If a complete run shows a violation, warnings about what it did not test are irrelevant.
  const bool complete =
      outcome.failure.empty() && outcome.gave_up.empty() && outcome.diverged.empty();
  const bool conclusive = complete && !violated_by(outcome).empty();
  std::vector<std::string> shown = conclusive ? program_warnings(outcome) : warnings(outcome);
  for (std::string& warning : shown) warning = brief_text(warning, 1000);
  return render_template(
      embedded::run_header_html,
      {{"title", background.title.empty() ? "Lockstep" : brief_text(background.title)},
       {"fixed", background.fixed},
       {"bug", background.cause},
       {"fix", background.fix},
       {"origins", origins_of(outcome, background)},
       {"headline_html", view.headline()},
       {"warnings", shown}});
}

std::string chart_script() {
  std::string script;
  for (const std::string_view file :
       {embedded::data_js, embedded::model_js, embedded::events_js, embedded::view_js,
        embedded::select_js, embedded::filter_js, embedded::keys_js, embedded::paint_js,
        embedded::paint_rows_js, embedded::paint_over_js, embedded::paint_frame_js,
        embedded::pointer_js, embedded::words_js, embedded::panels_js, embedded::main_js}) {
    script += file;
  }
  return script;
}

}  // namespace

std::string render_timeline(const TimelineContent& content) {
  const bool packed = content.data.size() > largest_plain_data;
  return render_page(embedded::page_html, brief_text(content.title), PagePolicy::run_scripts,
                     {{"style", run_summary_style() + std::string(embedded::style_css)},
                      {"header_html", content.header_html},
                      {"picture_html", content.picture_html},
                      {"prevention_html", content.prevention_html},
                      {"open", content.is_recording || content.picture_html.empty()},
                      {"recording", content.is_recording},
                      {"text_report", content.text_report},
                      {"packed", packed},
                      {"data", packed ? base64(gzipped(content.data)) : content.data},
                      {"step_through_script", run_summary_script()},
                      {"chart_script", chart_script()},
                      {"unfold_script", embedded::unfold_js}});
}

std::string timeline_page(const Outcome& outcome, const Background& background) {
  const RunSummaryView view(outcome, background);
  const std::string name =
      background.title.empty() ? page_subject(outcome.scenario) : background.title;
  // The picture of holds and counter values suits built-in locks, and workers with two holders.
  const std::optional<Diagnosis> diagnosis =
      outcome.record.events ? diagnose(outcome) : std::nullopt;
  const bool has_picture =
      !diagnosis || (outcome.record.cluster.groups.empty() && !outcome.record.resource.empty() &&
                     failure_to_explain(outcome)->incident);
  const bool has_diagram = diagnosis && (!has_picture || !unit_lanes(diagnosis->steps).empty());
  return render_timeline({.title = view.summary().title + ": " + name,
                          .header_html = run_header(outcome, background, view),
                          .picture_html = has_picture ? view.picture_section() : "",
                          .prevention_html = prevention(outcome, view.picture(), !has_diagram) +
                                             (has_diagram ? evidence_diagram(*diagnosis) : ""),
                          .text_report = run_details(outcome),
                          .data = timeline_data(outcome)});
}

Report timeline() {
  return {.name = "timeline",
          .summary = "an HTML page that shows the run and explains the violation",
          .file_name = "timeline.html",
          .write = [](const Outcome& outcome) { return timeline_page(outcome, {}); }};
}

}  // namespace lockstep::reports
