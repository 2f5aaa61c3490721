#include "reports/html/recording_page.hpp"

#include "findings/diagnosis/severity.hpp"
#include "reports/html/html.hpp"
#include "reports/html/run_summary.hpp"
#include "reports/html/template.hpp"
#include "reports/html/timeline.hpp"
#include "reports/html/timeline_data.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

Status status_of(const Outcome& outcome) {
  return outcome.verdicts.empty() ? Status::unknown : outcome.verdicts.front().status;
}

std::string status_badge(Status status) {
  switch (status) {
    case Status::violated: return badge(Severity::harm, "Two holders at once");
    case Status::holds: return badge(Severity::fine, "No overlap found");
    case Status::unknown: break;
  }
  return inconclusive_badge("Inconclusive");
}

std::string recording_header(const RecordingReport& recording) {
  std::vector<std::string> notes = recording.notes;
  for (std::string& note : notes) note = brief_text(note);
  return render_template(embedded::recording_header_html,
                         {{"file_names", brief_text(recording.names)},
                          {"badge_html", status_badge(status_of(recording.outcome))},
                          {"answer", brief_text(recording.answer, 1000)},
                          {"start_time", brief_text(recording.begins)},
                          {"notes", notes}});
}

}  // namespace

std::string recording_page(const RecordingReport& recording) {
  const Outcome& outcome = recording.outcome;
  const Background background;
  const RunSummaryView view(outcome, background);
  return render_timeline(
      {.title = recording.names,
       .header_html = recording_header(recording),
       .picture_html = status_of(outcome) == Status::violated ? view.picture_section() : "",
       .text_report = recording.words,
       .data = timeline_data(
           outcome, {recording.names, recording.answer, recording.notes, recording.command}),
       .is_recording = true});
}

}  // namespace lockstep::reports
