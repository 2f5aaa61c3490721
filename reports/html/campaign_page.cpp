#include "reports/html/campaign_page.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "checker/property.hpp"
#include "core/sorting.hpp"
#include "findings/diagnosis/question.hpp"
#include "findings/diagnosis/severity.hpp"
#include "findings/diagnosis/warnings.hpp"
#include "formats/wording/plain.hpp"
#include "reports/html/html.hpp"
#include "reports/html/template.hpp"
#include "reports/text/violation_words.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

std::string statistics_of(const SweepSummary& sweep) {
  std::string text = fmt::format("{}, {}, {} s simulated.", counted(sweep.runs, "run"),
                                 seeds_told(sweep), to_text(WorldTime(sweep.simulated)));
  if (sweep.with_faults) {
    const bool others = sweep.overlapping_runs < sweep.runs;
    text += fmt::format(" In {}, a fault occurred while the lock was held.{}",
                        counted(sweep.overlapping_runs, "run"),
                        others ? " The other runs did not test the faults." : "");
  }
  if (!sweep.untested.empty()) text += fmt::format(" Warning: {}.", sweep.untested);
  for (const std::string& gap : sweep.gaps) text += fmt::format(" Not tested: {}.", gap);
  if (sweep.interrupted) text += " The sweep was interrupted, so only completed runs are counted.";
  for (const auto& [count, what] :
       {std::pair(sweep.failures, "stopped by an error"), std::pair(sweep.given_up, "gave up"),
        std::pair(sweep.diverged, "could not be reproduced")}) {
    if (count > 0) text += fmt::format(" {} {}.", counted(count, "run"), what);
  }
  if (sweep.given_up > 0)
    text += fmt::format(" The first to give up was {}.", sweep.first_given_up);
  if (sweep.program_errors > 0) {
    text += fmt::format(" A program failed and was restarted in {}; {}.",
                        counted(sweep.program_errors, "run"), sweep.first_program_error);
  }
  if (sweep.uncontended) text += fmt::format(" Warning: {}.", uncontended_warning);
  return text;
}

/// Returns the property's severity, or `fine` if no run violated it.
Severity severity_in_sweep(const SweepProperty& one) {
  return one.violated == 0 ? Severity::fine : severity_of(std::vector{one.property});
}

/// Prefers the worse kind of data damage, and otherwise the more frequent violation.
bool is_more_important(const SweepProperty& one, const SweepProperty& other) {
  const std::string worst = worst_harm({one.property, other.property});
  return worst.empty() ? one.violated > other.violated : worst == one.property;
}

/// Returns the most important violation of each severity, worst first.
std::vector<TemplateData> worst_violations(const SweepSummary& sweep) {
  std::vector<TemplateData> worst;
  for (const Severity severity : {Severity::harm, Severity::stuck, Severity::warning}) {
    const SweepProperty* most = nullptr;
    for (const SweepProperty& one : sweep.properties) {
      if (severity_in_sweep(one) != severity) continue;
      if (most == nullptr || is_more_important(one, *most)) most = &one;
    }
    if (most == nullptr) continue;
    worst.push_back(
        {{"count", grouped(most->violated)},
         {"badge_html", badge(severity, brief_text(describe_violation(most->property)))}});
  }
  return worst;
}

/// The lead paragraph for a sweep without violations.
struct SweepStatus {
  std::string badge_html;
  std::string details;
};

SweepStatus status_without_violations(const SweepSummary& sweep) {
  if (!sweep.untested.empty()) {
    return {inconclusive_badge("not tested"), capitalised(sweep.untested)};
  }
  const bool inconclusive = std::ranges::any_of(sweep.properties, [&](const SweepProperty& one) {
    return result_of(one, sweep) == CheckResult::unknown;
  });
  return {inconclusive ? inconclusive_badge("no violations found, but some checks are inconclusive")
                       : badge(Severity::fine, "no violations found"),
          "in " + counted(sweep.runs, "run")};
}

TemplateData row_of(const SweepProperty& one, const SweepSummary& sweep) {
  const double runs = std::max(static_cast<double>(sweep.runs), 1.0);
  const bool violated = one.violated > 0;
  std::string times = violated ? counted(one.violated, "time") : std::string("never");
  if (one.inconclusive() > 0)
    times += fmt::format(", {} inconclusive", grouped(one.inconclusive()));
  if (result_of(one, sweep) == CheckResult::not_tested) {
    times = not_tested_text(one);
  } else if (!violated && one.not_tested > 0) {
    times += fmt::format(", not tested in {}", grouped(one.not_tested));
  }
  if (violated && !one.claimed) times += " (not guaranteed)";
  const bool conclusive = violated || result_of(one, sweep) == CheckResult::pass;
  const double percent = 100 * static_cast<double>(one.violated) / runs;
  return {{"class", conclusive ? name_of(severity_in_sweep(one)) : "open"},
          {"violation", describe_violation(one.property)},
          {"property", one.property},
          {"times", times},
          {"percent", violated ? fmt::format("{:.2f}", percent) : ""},
          {"odds", violated || sweep.untested.empty() ? one.odds : ""},
          {"first_seed", one.first_seed ? std::to_string(*one.first_seed) : ""}};
}

/// Groups the properties by the question that they answer.
std::vector<TemplateData> property_groups(const SweepSummary& sweep) {
  std::vector<TemplateData> groups;
  for (const Question question : questions) {
    std::vector<TemplateData> rows;
    for (const SweepProperty& one : sweep.properties) {
      if (question_of(one.property) != question) continue;
      if (one.violated == 0 && only_measures(one.property, one.claimed)) continue;
      rows.push_back(row_of(one, sweep));
    }
    if (rows.empty()) continue;
    groups.push_back({{"title", capitalised(std::string(meaning_of(question)))}, {"rows", rows}});
  }
  return groups;
}

std::string title_of_failure(const CampaignFailure& failure) {
  if (failure.diagnosis) return failure.diagnosis->title;
  return failure.property.empty() ? "Error in the code"
                                  : capitalised(violation_label(failure.property));
}

Severity severity_of_failure(const CampaignFailure& failure) {
  return failure.diagnosis ? failure.diagnosis->severity
                           : severity_of(std::vector{failure.property});
}

/// Sorts by damage. The extra example of the worst damage, which counts no runs, comes first.
bool is_worse_failure(const CampaignFailure* one, const CampaignFailure* other) {
  const auto rank = [](const CampaignFailure& failure) {
    return std::tuple(failure.runs == 0, severity_of_failure(failure), failure.promised,
                      failure.runs);
  };
  return rank(*one) > rank(*other);
}

/// The failures that have the same title, worst first.
using FailureGroup = std::vector<const CampaignFailure*>;

std::vector<FailureGroup> group_by_cause(const std::vector<CampaignFailure>& failures) {
  FailureGroup sorted;
  for (const CampaignFailure& failure : failures) sorted.push_back(&failure);
  sort_stably(sorted, is_worse_failure);
  std::vector<FailureGroup> groups;
  for (const CampaignFailure* failure : sorted) {
    const auto known = std::ranges::find(groups, title_of_failure(*failure), [](const auto& group) {
      return title_of_failure(*group[0]);
    });
    (known == groups.end() ? groups.emplace_back() : *known).push_back(failure);
  }
  return groups;
}

TemplateData example_of(const CampaignFailure& failure) {
  std::vector<TemplateData> commands;
  for (const CampaignFailure::Command& command : failure.commands) {
    commands.push_back({{"purpose", capitalised(command.what)},
                        {"command", command.text},
                        {"page", command.page}});
  }
  return {{"clients", counted(failure.clients, "client")},
          {"faults", counted(failure.faults, "fault")},
          {"seed", failure.seed},
          {"example_timeline", failure.timeline},
          {"scenario", failure.scenario},
          {"commands", commands}};
}

TemplateData cause_row(const FailureGroup& group) {
  const CampaignFailure& worst = *group.front();
  std::uint64_t runs = 0;
  std::vector<TemplateData> examples;
  for (const CampaignFailure* failure : group) {
    runs += failure->runs;
    examples.push_back(example_of(*failure));
  }
  const std::string result = worst.diagnosis          ? worst.diagnosis->result
                             : worst.property.empty() ? worst.error
                                                      : describe_violation(worst.property);
  return {{"title", brief_text(title_of_failure(worst))},
          {"class", name_of(severity_of_failure(worst))},
          {"result", capitalised(brief_text(result))},
          {"cause", worst.diagnosis ? printable(worst.diagnosis->cause) : ""},
          {"count", runs == 0 ? "at least 1" : grouped(runs)},
          {"timeline", worst.timeline},
          {"examples", examples}};
}

/// The cause and the fix of the worst failure that has a diagnosis, as a list of at most one.
std::vector<TemplateData> main_diagnosis(const std::vector<FailureGroup>& groups) {
  for (const FailureGroup& group : groups) {
    const CampaignFailure& failure = *group.front();
    if (!failure.diagnosis) continue;
    const Diagnosis& diagnosis = *failure.diagnosis;
    return {TemplateData{{"cause", printable(diagnosis.cause)},
                         {"result", printable(diagnosis.result)},
                         {"seed", failure.seed},
                         {"timeline", failure.timeline},
                         {"fix", printable(diagnosis.fix.text)},
                         {"command", printable(diagnosis.fix.command)}}};
  }
  return {};
}

}  // namespace

std::string campaign_page(const CampaignPage& campaign) {
  const SweepSummary& sweep = campaign.sweep;
  const std::vector<FailureGroup> groups = group_by_cause(campaign.failures);
  std::vector<TemplateData> failures;
  failures.reserve(groups.size());
  for (const FailureGroup& group : groups) failures.push_back(cause_row(group));
  const SweepStatus status = status_without_violations(sweep);
  return render_page(embedded::campaign_html, sweep.what + ": sweep report", PagePolicy::nothing,
                     {{"runs", counted(sweep.runs, "run")},
                      {"drawn_faults", campaign.drawn},
                      {"name", sweep.what},
                      {"subject", sweep.subject},
                      {"worst", worst_violations(sweep)},
                      {"status_html", status.badge_html},
                      {"status_details", status.details},
                      {"statistics", statistics_of(sweep)},
                      {"diagnosis", main_diagnosis(groups)},
                      {"has_failures", !failures.empty()},
                      {"failures", failures},
                      {"groups", property_groups(sweep)}});
}

}  // namespace lockstep::reports
