#include "reports/html/prevention.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include "findings/diagnosis/diagnosis.hpp"
#include "formats/wording/sentences.hpp"
#include "reports/html/html.hpp"
#include "reports/html/template.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

std::vector<TemplateData> evidence_rows(const Diagnosis& diagnosis, const Picture& picture) {
  std::vector<TemplateData> rows;
  for (const StoryStep& step : diagnosis.evidence) {
    rows.push_back({{"time", to_text(step.at)},
                    {"node_html", picture.named(step.who)},
                    {"event_html", picture.named(step.text)},
                    {"mark", brief_text(step.mark)}});
  }
  return rows;
}

/// Returns one row for each repetition of the run without one fault, or without all faults.
std::vector<TemplateData> fault_rows(const Outcome& outcome, const Diagnosis& diagnosis,
                                     const Picture& picture) {
  const bool has_one_fault = std::ranges::count_if(outcome.counterfactuals, [](const auto& other) {
                               return !other.left_out.empty();
                             }) == 1;
  std::vector<TemplateData> rows;
  for (const Counterfactual& other : outcome.counterfactuals) {
    if (other.calm ? has_one_fault : other.left_out.empty()) continue;
    const bool is_gone = std::ranges::count(other.prevented, diagnosis.property) > 0;
    const std::string gone = other.violated.empty() ? "passes" : "has a different violation";
    rows.push_back(
        {{"fault_html", picture.named(other.calm ? "All faults" : sentence_case(other.left_out))},
         {"result_html", is_gone ? badge(severity_of(other.violated), gone)
                                 : badge(diagnosis.severity, "still fails")}});
  }
  return rows;
}

}  // namespace

std::string prevention(const Outcome& outcome, const Picture& picture, bool with_evidence) {
  const std::optional<Diagnosis> diagnosis = diagnose(outcome);
  if (!diagnosis) return "";
  const Fix& fix = diagnosis->fix;
  const std::vector<TemplateData> faults = fault_rows(outcome, *diagnosis, picture);
  return render_template(embedded::prevention_html,
                         {{"fix", brief_text(fix.text, 1000)},
                          {"verified_html", fix.verified ? badge(Severity::fine, "verified") : ""},
                          {"command", brief_text(fix.command, 1000)},
                          {"title", brief_text(diagnosis->title)},
                          {"source_help", diagnosis->source_help},
                          {"has_evidence", with_evidence},
                          {"evidence", evidence_rows(*diagnosis, picture)},
                          {"has_faults", !faults.empty()},
                          {"faults", faults}});
}

}  // namespace lockstep::reports
