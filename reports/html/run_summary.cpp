#include "reports/html/run_summary.hpp"

#include "findings/diagnosis/diagnosis.hpp"
#include "formats/wording/sentences.hpp"
#include "reports/html/html.hpp"
#include "reports/html/template.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

/// Independent servers always have their own lanes, because their disagreement is the story.
Picture focused_picture(const Outcome& outcome, PictureFocus focus) {
  focus.server_lanes = focus.server_lanes || outcome.record.quorum > 1;
  return Picture(outcome, focus);
}

}  // namespace

RunSummaryView::RunSummaryView(const Outcome& outcome, const Background& background)
    : background_(background),
      original_{summarize(outcome),
                focused_picture(outcome,
                                background.fixed ? background.fixed_picture : background.picture)} {
  // A run that shows a known bug must not look like a success, even if fencing saved the data.
  const bool shows_bug = !background.fixed && !background.cause.empty();
  if (shows_bug && original_.summary.severity == Severity::fine) {
    original_.summary.severity = severity_of(violated_by(outcome));
  }
  if (const auto diagnosis = background.finding ? diagnose(outcome) : std::nullopt) {
    const bool is_bug = background.finding == FindingKind::bug;
    const std::string result = diagnosis->result.substr(0, diagnosis->result.find(';'));
    original_.summary = {is_bug ? Severity::harm : Severity::warning, false,
                         is_bug ? "BUG" : "RISK",
                         sentence_case(result) + ". " + original_.summary.text};
  }
  if (!background.fixed_outcome) return;
  fixed_.emplace(Run{summarize(*background.fixed_outcome),
                     focused_picture(*background.fixed_outcome, background.fixed_picture)});
  if (original_.picture.empty() || fixed_->picture.empty()) fixed_.reset();
}

std::string RunSummaryView::summary_html(std::string_view element,
                                         std::string_view css_class) const {
  const auto sentence_html = [](const Run& run) {
    return summary_badge(run.summary) + " " + run.picture.named(run.summary.text);
  };
  return render_template(embedded::headline_html,
                         {{"element", element},
                          {"class", css_class},
                          {"original_html", sentence_html(original_)},
                          {"fixed_html", fixed_ ? sentence_html(*fixed_) : ""}});
}

std::string RunSummaryView::picture_section() const {
  if (original_.picture.empty()) return "";
  return render_template(embedded::run_summary_html,
                         {{"cause", background_.fixed ? "" : background_.cause},
                          {"fix", background_.fix},
                          {"remedy", brief_text(background_.remedy)},
                          {"picture_html", original_.picture.html()},
                          {"fixed_picture_html", fixed_ ? fixed_->picture.html("fixed-") : ""},
                          {"story", background_.story},
                          {"question", brief_text(background_.question)}});
}

std::string run_summary_style() {
  return std::string(embedded::picture_css) + std::string(embedded::run_summary_css) +
         std::string(embedded::evidence_css);
}

std::string run_summary_script() {
  return std::string(embedded::step_through_js);
}

}  // namespace lockstep::reports
