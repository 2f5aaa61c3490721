#include "reports/diagnosis/diagnosis.hpp"

#include "reports/diagnosis/remedy.hpp"

namespace lockstep::reports {

std::optional<Diagnosis> diagnose(const Outcome& outcome) {
  std::optional<Story> story = first_violation(outcome);
  if (!story) return std::nullopt;
  Diagnosis diagnosis{.verdict = story->verdict,
                      .severity = severity_of(violated_by(outcome)),
                      .assumption = story->assumption,
                      .title = outcome.verdicts[story->verdict].property,
                      .result = story->headline,
                      .cause = story->why,
                      .evidence = std::move(story->steps)};
  if (story->assumption) diagnosis.fix.text = remedy_for(*story->assumption);
  return diagnosis;
}

}  // namespace lockstep::reports
