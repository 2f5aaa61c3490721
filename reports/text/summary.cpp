#include "reports/text/summary.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <set>

#include "checker/check_result.hpp"
#include "findings/diagnosis/diagnosis.hpp"
#include "formats/wording/plain.hpp"
#include "reports/html/html.hpp"
#include "reports/text/violation_words.hpp"

namespace lockstep::reports {
namespace {

bool ended_early(const Outcome& outcome) {
  return !outcome.failure.empty() || !outcome.gave_up.empty();
}

Summary summary_without_violation(const Outcome& outcome) {
  const Record& record = outcome.record;
  const auto open = std::ranges::find_if(outcome.verdicts, is_inconclusive);
  if (ended_early(outcome) || outcome.verdicts.empty() || open != outcome.verdicts.end()) {
    const std::string why = !outcome.failure.empty()   ? outcome.failure
                            : !outcome.gave_up.empty() ? outcome.gave_up
                            : outcome.verdicts.empty() ? "Nothing was checked."
                                                       : open->explanation;
    return {Severity::warning, true, "Inconclusive", why};
  }
  if (record.beliefs.empty()) {
    return {Severity::fine, true, "Nothing was tested", "No client ever held the lock."};
  }
  if (!tested_safety(outcome.verdicts)) {
    return {Severity::fine, true, "Nothing was tested", "No safety property was tested."};
  }
  const std::vector<std::string> untested = untested_properties(outcome.verdicts);
  const std::string ending =
      untested.empty() ? "All checks passed."
                       : "All checks that ran passed. Not tested: " + listed(untested) + ".";
  // A client that restarts is a new process with the same name.
  const std::set<std::string> clients(record.processes.begin(), record.processes.end());
  const std::uint64_t met = outcome.stats.faults_in_hold;
  const std::string faults = met > 0                 ? "under " + counted(met, "fault")
                             : record.faults.empty() ? "without faults"
                                                     : "but never during a fault";
  return {Severity::fine, false, "No violations found",
          fmt::format("{} acquired the lock {}, {}. {}", counted(clients.size(), "client"),
                      counted(record.beliefs.size(), "time"), faults, ending)};
}

}  // namespace

Summary summarize(const Outcome& outcome) {
  const std::optional<Diagnosis> diagnosis = diagnose(outcome);
  if (!diagnosis) return summary_without_violation(outcome);
  const std::string& result = diagnosis->result;
  Summary summary{diagnosis->severity, false, capitalised(result.substr(0, result.find(';'))),
                  diagnosis->cause};
  if (summary.severity != Severity::warning) return summary;
  if (ended_early(outcome)) {
    summary.text += " The run ended early, so data damage may have followed.";
  } else if (!diagnosis->protection.empty()) {
    return {Severity::fine, false, "Stale holder rejected",
            diagnosis->cause + " " + diagnosis->protection};
  }
  return summary;
}

std::string summary_badge(const Summary& summary) {
  const std::string title = brief_text(summary.title);
  return summary.undecided ? inconclusive_badge(title) : badge(summary.severity, title);
}

}  // namespace lockstep::reports
