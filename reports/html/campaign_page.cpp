#include "reports/html/campaign_page.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "checker/property.hpp"
#include "reports/diagnosis/question.hpp"
#include "reports/diagnosis/severity.hpp"
#include "reports/diagnosis/warnings.hpp"
#include "reports/html/html.hpp"
#include "reports/text/violation_words.hpp"
#include "reports/wording/plain.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

std::string head_of(const SweepSummary& sweep) {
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

/// How bad what was violated is; nothing was: how it stands.
Severity severity_in_sweep(const SweepProperty& one) {
  return one.violated == 0 ? Severity::fine : severity_of(std::vector{one.property});
}

/// Of two harms the worse one, of anything else what was seen more often.
bool tells_more(const SweepProperty& one, const SweepProperty& other) {
  const std::string worst = worst_harm({one.property, other.property});
  return worst.empty() ? one.violated > other.violated : worst == one.property;
}

/// The worst that was seen, and one thing of each degree.
std::string lead_of(const SweepSummary& sweep) {
  std::string lead;
  for (const Severity severity : {Severity::harm, Severity::stuck, Severity::doubt}) {
    const SweepProperty* most = nullptr;
    for (const SweepProperty& one : sweep.properties) {
      if (severity_in_sweep(one) != severity) continue;
      if (most == nullptr || tells_more(one, *most)) most = &one;
    }
    if (most == nullptr) continue;
    lead += fmt::format("In {} of {}, {}. ", grouped(most->violated), counted(sweep.runs, "run"),
                        tag(severity, brief_html(violation_in_words(most->property))));
  }
  if (!lead.empty()) return lead;
  if (!sweep.untested.empty()) {
    return tag_undecided("not tested") + " " + escaped(capitalised(sweep.untested)) + ".";
  }
  const bool open = std::ranges::any_of(sweep.properties, [&](const SweepProperty& one) {
    return result_of(one, sweep) == CheckResult::unknown;
  });
  const std::string runs = fmt::format(" in {}.", counted(sweep.runs, "run"));
  return open ? tag_undecided("nothing seen, and not all decided") + runs
              : tag(Severity::fine, "nothing went wrong") + runs;
}

std::string row_of(const SweepProperty& one, const SweepSummary& sweep) {
  const double runs = std::max(static_cast<double>(sweep.runs), 1.0);
  const bool violated = one.violated > 0;
  std::string times = violated ? counted(one.violated, "time") : std::string("never");
  if (one.inconclusive() > 0) times += fmt::format(", {} undecided", grouped(one.inconclusive()));
  if (result_of(one, sweep) == CheckResult::not_tested) {
    times = escaped(not_tested_text(one));
  } else if (!violated && one.not_tested > 0) {
    times += fmt::format(", not tested in {}", grouped(one.not_tested));
  }
  if (violated && !one.claimed) times += " (not promised)";
  const std::string share =
      violated ? fmt::format("<span class=\"share\"><span style=\"width:{:.2f}%\"></span></span> ",
                             100 * static_cast<double>(one.violated) / runs)
               : std::string();
  return fmt::format(
      "<tr class=\"{}\"><th scope=\"row\">{} <code class=\"small\">{}</code></th><td>{}</td>"
      "<td>{}{}</td><td>{}</td></tr>\n",
      violated || result_of(one, sweep) == CheckResult::pass ? name_of(severity_in_sweep(one))
                                                             : "open",
      escaped(violation_in_words(one.property)), escaped(one.property), times, share,
      escaped(violated || sweep.untested.empty() ? one.odds : ""),
      one.first_seed ? fmt::format("seed {}", *one.first_seed) : "");
}

std::string rows_of(const SweepSummary& sweep) {
  std::string rows;
  for (const Question question : questions) {
    bool first = true;
    for (const SweepProperty& one : sweep.properties) {
      if (question_of(one.property) != question) continue;
      if (one.violated == 0 && only_measures(one.property, one.claimed)) continue;
      if (std::exchange(first, false)) {
        rows +=
            fmt::format("<tr class=\"group\"><th colspan=\"4\" scope=\"rowgroup\">{}</th></tr>\n",
                        capitalised(std::string(meaning_of(question))));
      }
      rows += row_of(one, sweep);
    }
  }
  return rows;
}

/// "belief-exclusion: pause>expiry>grant" as a heading, and what led to it.
std::string title_of(const std::string& pattern) {
  const std::size_t colon = pattern.find(": ");
  if (colon == std::string::npos) return escaped(pattern);
  std::string steps = escaped(pattern.substr(colon + 2));
  for (std::size_t at = 0; (at = steps.find("&gt;", at)) != std::string::npos;) {
    steps.replace(at, 4, " → ");
  }
  return fmt::format("{}</h3>\n<p>{}",
                     capitalised(escaped(violation_in_words(pattern.substr(0, colon)))), steps);
}

std::string failure_of(const CampaignFailure& one) {
  std::string html = fmt::format(
      "<li>\n<h3>{}{}</p>\n<p class=\"small\">{}; the smallest has {} and {}, seed {}.",
      title_of(one.pattern), one.promised ? "" : " (not promised)", counted(one.runs, "run"),
      counted(one.clients, "client"), counted(one.faults, "fault"), one.seed);
  if (!one.timeline.empty()) {
    html += fmt::format(" <a href=\"{}\">See what happened</a>.", escaped(one.timeline));
  }
  if (!one.scenario.empty()) {
    html += fmt::format(" <a href=\"{0}\">{0}</a> runs it again.", escaped(one.scenario));
  }
  html += "</p>\n";
  if (one.commands.empty()) return html + "</li>\n";
  html +=
      "<details><summary>Look closer</summary>\n<p>In a shell in the folder of this page:</p>\n";
  for (const CampaignFailure::Command& command : one.commands) {
    html += fmt::format("<p>{}: <code class=\"copy\">{}</code> makes <code>{}</code>.</p>\n",
                        escaped(capitalised(command.what)), escaped(command.text),
                        escaped(command.page));
  }
  return html + "</details>\n</li>\n";
}

std::string failures_of(const CampaignPage& campaign) {
  if (campaign.failures.empty()) return "<p>No run was kept.</p>";
  std::string html =
      "<p>Runs that went wrong in the same way count as one: by what was violated, and what led to "
      "it.</p>\n<ol class=\"ways\">\n";
  for (const CampaignFailure& one : campaign.failures) html += failure_of(one);
  return html + "</ol>";
}

}  // namespace

std::string campaign_page(const CampaignPage& campaign) {
  const SweepSummary& sweep = campaign.sweep;
  const std::size_t ways = campaign.failures.size();
  const std::string count = ways == 0 ? "Nothing to show"
                            : ways == 1
                                ? "One way in which it went wrong"
                                : fmt::format("{} ways in which it went wrong", grouped(ways));
  return filled(embedded::campaign_html,
                {{"@BEGIN@", page_begin(escaped(sweep.what) + ": campaign")},
                 {"@RUNS@", counted(sweep.runs, "run")},
                 {"@DRAWN@", escaped(campaign.drawn)},
                 {"@NAME@", escaped(sweep.what)},
                 {"@LEAD@", lead_of(sweep)},
                 {"@HEAD@", escaped(head_of(sweep))},
                 {"@COUNT@", count},
                 {"@FAILURES@", failures_of(campaign)},
                 {"@ROWS@", rows_of(sweep)}});
}

}  // namespace lockstep::reports
