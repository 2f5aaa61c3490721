#include "reports/text/summary.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "checker/check_result.hpp"
#include "core/violation.hpp"
#include "reports/diagnosis/timeline_lanes.hpp"
#include "reports/html/html.hpp"
#include "reports/html/picture/deadlock_cause.hpp"
#include "reports/html/picture/fault_text.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/html/picture/transfer_values.hpp"
#include "reports/text/summary_cause.hpp"
#include "reports/text/summary_effect.hpp"
#include "reports/text/summary_without_overlap.hpp"
#include "reports/text/violation_words.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

/// Returns "CAUSE, so EFFECT." Either part may be empty.
std::string joined(const std::string& cause, const std::string& effect) {
  if (cause.empty()) return (effect.starts_with("client") ? effect : capitalised(effect)) + ".";
  return sentence_case(cause) + (effect.empty() ? "." : ", so " + effect + ".");
}

class SummaryBuilder {
 public:
  explicit SummaryBuilder(const Outcome& outcome) : outcome_(outcome), record_(outcome.record) {}

  Summary build() const {
    const auto story = first_violation(outcome_);
    if (!story) return without_violation();
    const Verdict& verdict = outcome_.verdicts[story->verdict];
    const std::string worst = worst_harm(violated_by(outcome_));
    if (blocks_progress(verdict.property)) return stuck(*story, worst);
    const auto incident = find_incident(record_, verdict);
    CauseAndEffect why;
    if (incident) {
      why.cause = describe_cause(outcome_, *story, *incident);
    } else {
      why = explain_without_overlap(outcome_, *story);
    }
    if (why.effect.empty()) {
      why.effect = describe_effect(outcome_, incident ? &*incident : nullptr, why.cause);
    }
    if (!worst.empty() && !incident && was_lost_earlier(*story)) {
      return {Severity::harm, false, damage_title(worst),
              joined(why.cause, "") + " Both were inside by then, and " + why.effect + "."};
    }
    if (!worst.empty())
      return {Severity::harm, false, damage_title(worst), joined(why.cause, why.effect)};
    if (!incident) {
      return {Severity::warning, false, capitalised(describe_violation(verdict.property)),
              joined(why.cause, why.effect)};
    }
    if (!outcome_.failure.empty() || !outcome_.gave_up.empty()) {
      return {Severity::warning, false, "Two clients believed that they had the lock",
              joined(why.cause, why.effect) + " The run ended early: harm may have followed."};
    }
    if (!story->harm.empty() && is_finished_from_the_journal()) {
      return {Severity::fine, false, "Saved by the journal",
              joined(why.cause, "its write was refused") +
                  " The next holder had finished its transfer from the journal."};
    }
    if (!story->harm.empty()) {
      return {
          Severity::fine, false, "Saved by the token",
          joined(why.cause, "its write came too late") + " The data refused it: nothing is lost."};
    }
    return {Severity::warning, false, "Two clients believed that they had the lock",
            joined(why.cause, why.effect) + " This time nothing is lost."};
  }

 private:
  /// True if the lost update was written before the story's decisive event.
  bool was_lost_earlier(const Story& story) const {
    const auto late = std::ranges::find_if(record_.resource, loses_update);
    if (late == record_.resource.end() || !story.decisive) return false;
    const StoryStep& step = story.steps[*story.decisive];
    return step.source.of == Source::Of::service && step.at < late->at &&
           std::ranges::any_of(
               record_.resource,
               [&](const ResourceEvent& event) {
                 return event.access.write && event.access.accepted && event.at < step.at &&
                        event.access.resource == late->access.resource &&
                        event.access.version > late->access.based_on;
               });
  }

  /// True if a client cleared a journal entry that another client wrote.
  bool is_finished_from_the_journal() const {
    const ResourceEvent* entry = nullptr;
    for (const ResourceEvent& event : record_.resource) {
      const ResourceAccess& access = event.access;
      if (!access.write || !access.accepted || !is_journal_access(outcome_, access)) continue;
      if (access.value == 0 && entry != nullptr && entry->process != event.process) return true;
      entry = access.value == 0 ? nullptr : &event;
    }
    return false;
  }

  Summary stuck(const Story& story, const std::string& worst) const {
    const Verdict& verdict = outcome_.verdicts[story.verdict];
    const std::string besides =
        worst.empty() ? worst : " Besides, " + describe_violation(worst) + ".";
    std::string why = deadlock_cause_of(outcome_, verdict).cause;
    if (why.empty()) why = first_sentence(story.why);
    const std::string text = describe_violation(verdict.property);
    const bool cycle = verdict.breach.kind == BreachKind::wait_cycle;
    const bool permanent = verdict.property == "deadlock-freedom";
    if (cycle && !permanent && !violation_of(outcome_, "deadlock-freedom")) {
      return {Severity::stuck, false, "Clients wait for each other, for a while",
              joined(why, "") + besides};
    }
    return {Severity::stuck, false, capitalised(text),
            joined(why, cycle       ? "they are in a deadlock"
                        : permanent ? "nobody gets the lock until the run ends"
                                    : text) +
                besides};
  }

  std::string damage_title(const std::string& worst) const {
    const auto write = std::ranges::find_if(record_.resource, loses_update);
    const bool lost = worst == "no-lost-update" && write != record_.resource.end();
    const std::uint64_t count = lost ? updates_lost_by(*write) : 0;
    if (count > 1) return fmt::format("{} updates are lost", grouped(count));
    return capitalised(describe_violation(worst));
  }

  Summary without_violation() const {
    const auto open = std::ranges::find_if(outcome_.verdicts, is_inconclusive);
    const bool ended_early = !outcome_.failure.empty() || !outcome_.gave_up.empty();
    if (ended_early || outcome_.verdicts.empty() || open != outcome_.verdicts.end()) {
      const std::string why = !outcome_.failure.empty()   ? outcome_.failure
                              : !outcome_.gave_up.empty() ? outcome_.gave_up
                              : outcome_.verdicts.empty() ? "Nothing was judged."
                                                          : open->explanation;
      return {Severity::warning, true, "Not decided", why};
    }
    if (record_.beliefs.empty()) {
      return {Severity::fine, true, "Nothing was tested", "No client ever had the lock."};
    }
    if (!tested_safety(outcome_.verdicts)) {
      return {Severity::fine, true, "Nothing was tested", "No safety property was tested."};
    }
    const std::vector<std::string> untested = untested_properties(outcome_.verdicts);
    const std::string ending =
        untested.empty() ? "every check held."
                         : "every check that ran held. Not tested: " + listed(untested) + ".";
    const std::uint64_t met = outcome_.stats.faults_in_hold;
    const std::string faults = met > 0                  ? "through " + counted(met, "fault")
                               : record_.faults.empty() ? "met by no fault"
                                                        : "with no fault while one had it";
    return {
        Severity::fine, false, "Nothing went wrong",
        fmt::format("{} had the lock {}, {}, and {}", counted(record_.processes.size(), "client"),
                    counted(record_.beliefs.size(), "time"), faults, ending)};
  }

  const Outcome& outcome_;
  const Record& record_;
};

}  // namespace

Summary summarize(const Outcome& outcome) {
  return SummaryBuilder(outcome).build();
}

std::string summary_badge(const Summary& summary) {
  const std::string title = brief_text(summary.title);
  return summary.undecided ? inconclusive_badge(title) : badge(summary.severity, title);
}

}  // namespace lockstep::reports
