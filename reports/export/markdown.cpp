// The report "markdown": what a pull request is told of a run, or of many checks.
#include <fmt/core.h>

#include <algorithm>

#include "checker/check_result.hpp"
#include "findings/diagnosis/diagnosis.hpp"
#include "findings/diagnosis/warnings.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/wording/plain.hpp"
#include "reports/report.hpp"
#include "reports/text/summary.hpp"
#include "reports/text/text.hpp"

namespace lockstep::reports {
namespace {

/// A block of code that nothing in it can end.
std::string fenced(const std::string& language, std::string_view text) {
  std::size_t longest = 2;
  std::size_t run = 0;
  for (const char c : text) {
    run = c == '`' ? run + 1 : 0;
    longest = std::max(longest, run);
  }
  const std::string fence(longest + 1, '`');
  return fmt::format("{}{}\n{}{}\n", fence, language, text, fence);
}

std::string_view mark_of(const Verdict& verdict) {
  if (verdict.status == Status::violated && !verdict.claimed) return unguaranteed_failure;
  return label_of(check_result(verdict));
}

std::string headline_without_violation(const Outcome& outcome) {
  const Summary result = summarize(outcome);
  return result.undecided ? result.title : "no violations found";
}

std::string verdicts_table(const Outcome& outcome) {
  std::string text = "| | property | |\n|---|---|---|\n";
  for (const Verdict& verdict : outcome.verdicts) {
    text += fmt::format("| {} | {} | {} |\n", mark_of(verdict), in_markdown(verdict.property),
                        in_markdown(verdict.explanation));
  }
  return text;
}

std::string diagnosis_markdown(const Diagnosis& diagnosis) {
  std::string text = fmt::format("**{}**\n\n**Cause:** {}\n\n", in_markdown(diagnosis.result),
                                 in_markdown(diagnosis.cause));
  text += "| s | node | event | |\n|--:|---|---|---|\n";
  for (const StoryStep& step : diagnosis.evidence) {
    text += fmt::format("| {} | {} | {} | {} |\n", to_text(step.at), in_markdown(step.who),
                        in_markdown(step.text), in_markdown(step.mark));
  }
  const Fix& fix = diagnosis.fix;
  if (!fix.text.empty()) text += "\n**Fix:** " + in_markdown(fix.text) + "\n";
  if (!fix.command.empty()) text += "\n" + fenced("sh", printable(fix.command) + "\n");
  return text + "\n";
}

std::string summary_of(const Outcome& outcome) {
  const Scenario& scenario = outcome.scenario;
  std::string text = fmt::format("### lockstep: {}, seed {}\n\n", in_markdown(subject_of(scenario)),
                                 scenario.seed);
  const auto diagnosis = diagnose(outcome);
  text += diagnosis ? diagnosis_markdown(*diagnosis)
                    : "**" + in_markdown(headline_without_violation(outcome)) + "**\n\n";
  text += verdicts_table(outcome);
  text += markdown_warnings(warnings(outcome));
  text += "\n<details><summary>Reproduce</summary>\n\n";
  text += "Save this as `scenario.toml`, then run `lockstep run scenario.toml -o out/again`.\n\n";
  return text + fenced("toml", write_scenario(scenario)) + "\n</details>\n";
}

}  // namespace

Report markdown() {
  return {.name = "markdown",
          .summary = "a summary for a pull request",
          .file_name = "summary.md",
          .write = summary_of,
          .on_request = true,
          .write_checks = step_summary};
}

}  // namespace lockstep::reports
