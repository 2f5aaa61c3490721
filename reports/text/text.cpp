#include "reports/text/text.hpp"

#include "findings/diagnosis/warnings.hpp"
#include "findings/run_facts.hpp"
#include "reports/assess/test_renderers.hpp"
#include "reports/report.hpp"
#include "reports/text/diagnosis_text.hpp"

namespace lockstep::reports {

std::string run_details(const Outcome& outcome) {
  const std::optional<Diagnosis> diagnosis = diagnose(outcome);
  return paragraphs({diagnosis ? diagnosis_text(*diagnosis, false) : "",
                     all_checks(checks_of(outcome, {}), false), fact_lines(facts_of(outcome), {}),
                     warning_lines(warnings(outcome), {})});
}

std::string tell_story(const Outcome& outcome) {
  const std::optional<Diagnosis> diagnosis = diagnose(outcome);
  if (!diagnosis) return "";
  return paragraphs({cause_text(*diagnosis, false), evidence_text(diagnosis->evidence, false)});
}

Report text() {
  return {.name = "text",
          .summary = "the result, its cause and all checks, as plain text",
          .file_name = "report.txt",
          .write_result = [](const Outcome&, const TestReport& result) {
            return test_text(result, {});
          }};
}

}  // namespace lockstep::reports
