#include "reports/html/campaign_page.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "checker/property.hpp"
#include "reports/diagnosis/question.hpp"
#include "reports/diagnosis/severity.hpp"
#include "reports/diagnosis/warnings.hpp"
#include "reports/html/html.hpp"
#include "reports/html/template.hpp"
#include "reports/text/violation_words.hpp"
#include "reports/wording/plain.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

std::string statistics_of(const SweepSummary& sweep) {
  std::string text = fmt::format("{}, {}, {} s simulated.", counted(sweep.runs, "run"),
                                 seeds_told(sweep), to_text(WorldTime(sweep.simulated)));
  if (sweep.with_faults) {
    const bool others = sweep.overlapping_runs < sweep.runs;
    text += fmt::format(" In {} a fault met a hold{}.", counted(sweep.overlapping_runs, "run"),
                        others ? "; the others say little of the faults" : "");
  }
  if (!sweep.untested.empty()) text += fmt::format(" Warning: {}.", sweep.untested);
  for (const std::string& gap : sweep.gaps) text += fmt::format(" Not tested: {}.", gap);
  if (sweep.interrupted) text += " It was interrupted: this is what was complete.";
  for (const auto& [count, what] :
       {std::pair(sweep.failures, "ended by a bug"), std::pair(sweep.given_up, "given up"),
        std::pair(sweep.diverged, "another run the second time")}) {
    if (count > 0) text += fmt::format(" {}: {}.", counted(count, "run"), what);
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
  return {inconclusive ? inconclusive_badge("nothing seen, and not all decided")
                       : badge(Severity::fine, "nothing went wrong"),
          "in " + counted(sweep.runs, "run")};
}

TemplateData row_of(const SweepProperty& one, const SweepSummary& sweep) {
  const double runs = std::max(static_cast<double>(sweep.runs), 1.0);
  const bool violated = one.violated > 0;
  std::string times = violated ? counted(one.violated, "time") : std::string("never");
  if (one.inconclusive() > 0) times += fmt::format(", {} undecided", grouped(one.inconclusive()));
  if (result_of(one, sweep) == CheckResult::not_tested) {
    times = not_tested_text(one);
  } else if (!violated && one.not_tested > 0) {
    times += fmt::format(", not tested in {}", grouped(one.not_tested));
  }
  if (violated && !one.claimed) times += " (not promised)";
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

struct PatternText {
  std::string title;
  std::string steps{};
};

/// Formats a pattern key, such as "belief-exclusion: pause>expiry>grant", for display.
PatternText format_pattern(const std::string& pattern) {
  const std::size_t colon = pattern.find(": ");
  if (colon == std::string::npos) return {pattern};
  PatternText text{capitalised(describe_violation(pattern.substr(0, colon)))};
  for (const char c : pattern.substr(colon + 2)) text.steps += c == '>' ? " → " : std::string(1, c);
  return text;
}

TemplateData failure_of(const CampaignFailure& failure) {
  std::vector<TemplateData> commands;
  for (const CampaignFailure::Command& command : failure.commands) {
    commands.push_back({{"purpose", capitalised(command.what)},
                        {"command", command.text},
                        {"page", command.page}});
  }
  const PatternText pattern = format_pattern(failure.pattern);
  return {{"title", pattern.title},
          {"steps", pattern.steps},
          {"promised", failure.promised},
          {"runs", counted(failure.runs, "run")},
          {"clients", counted(failure.clients, "client")},
          {"faults", counted(failure.faults, "fault")},
          {"seed", failure.seed},
          {"timeline", failure.timeline},
          {"scenario", failure.scenario},
          {"has_commands", !commands.empty()},
          {"commands", commands}};
}

}  // namespace

std::string campaign_page(const CampaignPage& campaign) {
  const SweepSummary& sweep = campaign.sweep;
  const std::size_t ways = campaign.failures.size();
  const std::string count = ways == 0 ? "Nothing to show"
                            : ways == 1
                                ? "One way in which it went wrong"
                                : fmt::format("{} ways in which it went wrong", grouped(ways));
  std::vector<TemplateData> failures;
  for (const CampaignFailure& failure : campaign.failures) failures.push_back(failure_of(failure));
  const SweepStatus status = status_without_violations(sweep);
  return render_page(embedded::campaign_html, sweep.what + ": campaign", PagePolicy::nothing,
                     {{"runs", counted(sweep.runs, "run")},
                      {"drawn_faults", campaign.drawn},
                      {"name", sweep.what},
                      {"worst", worst_violations(sweep)},
                      {"status_html", status.badge_html},
                      {"status_details", status.details},
                      {"statistics", statistics_of(sweep)},
                      {"failures_heading", count},
                      {"has_failures", !failures.empty()},
                      {"failures", failures},
                      {"groups", property_groups(sweep)}});
}

}  // namespace lockstep::reports
