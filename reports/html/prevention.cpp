#include "reports/html/prevention.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "reports/diagnosis/remedy.hpp"
#include "reports/diagnosis/severity.hpp"
#include "reports/diagnosis/story.hpp"
#include "reports/html/html.hpp"
#include "reports/html/template.hpp"
#include "reports/text/summary_without_overlap.hpp"
#include "reports/text/violation_words.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t longest = 600;

/// Describes the result of a run that violates these properties.
Remark describe_result(const std::vector<std::string>& violated) {
  const Severity severity = severity_of(violated);
  const bool permanent = std::ranges::find(violated, "deadlock-freedom") != violated.end();
  if (severity == Severity::stuck && !permanent) {
    return {Severity::warning, "they wait for each other, for a while"};
  }
  switch (severity) {
    case Severity::fine: return {severity, "nothing goes wrong"};
    case Severity::stuck: return {severity, "still stuck"};
    case Severity::harm: return {severity, "still harm"};
    case Severity::warning: break;
  }
  const bool believe = std::ranges::find(violated, "belief-exclusion") != violated.end();
  return {severity, believe ? "two believe, no harm" : "still wrong, no harm"};
}

/// Describes the result of a run with a fix. The fix may remove its bug and leave an unrelated
/// violation. If the original run damaged data, only data damage counts.
Remark describe_fix_result(const Outcome& outcome, const Counterfactual& other) {
  const bool harmed = severity_of(violated_by(outcome)) == Severity::harm;
  const bool harmless = !other.violated.empty() && severity_of(other.violated) == Severity::warning;
  if (harmed && harmless) return {Severity::fine, "no harm is done"};
  const bool prevented =
      !outcome.kept_for.empty() &&
      std::ranges::find(other.prevented, outcome.kept_for.front()) != other.prevented.end();
  if (!prevented || other.violated.empty()) return describe_result(other.violated);
  if (other.violated == std::vector<std::string>{"no-wait-cycle"})
    return describe_result(other.violated);
  const std::string worst = worst_harm(other.violated);
  return {severity_of(other.violated),
          "it does not happen, but " +
              describe_violation(worst.empty() ? other.violated.front() : worst)};
}

/// One item in the list of fixes. Either `text` or `text_html` says what to change.
struct FixItem {
  std::string text{};
  std::string text_html{};
  std::string flag{};         // the command-line flag that applies the fix
  std::string result_html{};  // the result of the same run with the fix; empty if it was not run
  std::string details_html{};

  TemplateData data() const {
    return {{"text", text},
            {"text_html", text_html},
            {"flag", flag},
            {"result_html", result_html},
            {"details_html", details_html}};
  }
};

bool removes_faults(const Counterfactual& other) {
  return !other.left_out.empty() || other.calm;
}

class Prevention {
 public:
  Prevention(const Outcome& outcome, const Picture& picture, const Story& story)
      : outcome_(outcome), picture_(picture), story_(story) {}

  std::string html() const {
    std::vector<TemplateData> fixes;
    for (const FixItem& fix : fix_items()) fixes.push_back(fix.data());
    const std::vector<TemplateData> faults = fault_rows();
    if (fixes.empty() && faults.empty()) return "";
    return render_template(embedded::prevention_html, {{"has_fixes", !fixes.empty()},
                                                       {"fixes", fixes},
                                                       {"has_faults", !faults.empty()},
                                                       {"faults", faults}});
  }

 private:
  /// Starts with the scenario's known fix or, if it has none, with the general remedy.
  std::vector<FixItem> fix_items() const {
    std::vector<FixItem> items;
    for (const Counterfactual& other : outcome_.counterfactuals) {
      if (other.fix.empty()) continue;
      const Remark result = describe_fix_result(outcome_, other);
      items.push_back({.text_html = picture_.named(other.fix + "."),
                       .result_html = badge(result.severity, "then " + result.text),
                       .details_html = picture_.named(other.sentence)});
    }
    const bool has_known_fix = !items.empty();
    if (!has_known_fix) {
      if (const auto remedy = general_remedy()) items.push_back({.text = *remedy});
    }
    const Advice* advice = story_.advice.empty() ? nullptr : &story_.advice.front();
    const std::string flag = advice == nullptr ? "" : brief_text(advice->flag);
    bool tried = false;
    for (const Counterfactual& other : outcome_.counterfactuals) {
      if (!other.fix.empty() || removes_faults(other)) continue;
      const Remark result = describe_fix_result(outcome_, other);
      if (result.severity >= Severity::stuck) continue;
      tried = true;
      items.push_back({.text = "Run it " + brief_text(other.change, longest) + ".",
                       .flag = flag,
                       .result_html = badge(result.severity, "then " + result.text),
                       .details_html = picture_.named(other.sentence)});
    }
    if (has_known_fix || tried || advice == nullptr) return items;
    items.push_back({.text = brief_text(capitalised(advice->text), longest) + ".", .flag = flag});
    return items;
  }

  std::optional<std::string> general_remedy() const {
    const LockMismatch mismatch = find_lock_mismatch(outcome_.record);
    if (!find_incident(outcome_.record, outcome_.verdicts[story_.verdict]) &&
        !mismatch.lock.empty()) {
      return fmt::format(
          "Take the same lock for the same data: whoever changes {} needs one "
          "lock that all others take for it, too.",
          brief_text(mismatch.resource));
    }
    if (!story_.assumption) return std::nullopt;
    return std::string(remedy_for(*story_.assumption));
  }

  /// Returns one row for each repetition of the run without one fault, or without all faults.
  std::vector<TemplateData> fault_rows() const {
    std::vector<TemplateData> rows;
    for (const Counterfactual& other : outcome_.counterfactuals) {
      if (!removes_faults(other)) continue;
      const Remark result = describe_result(other.violated);
      const std::string change =
          other.left_out.empty() ? other.change : "without this: " + other.left_out;
      rows.push_back({{"change_html", picture_.named(capitalised(change))},
                      {"result_html", badge(result.severity, result.text)}});
    }
    return rows;
  }

  const Outcome& outcome_;
  const Picture& picture_;
  const Story& story_;
};

}  // namespace

std::string prevention(const Outcome& outcome, const Picture& picture) {
  const std::optional<Story> story = first_violation(outcome);
  return story ? Prevention(outcome, picture, *story).html() : "";
}

}  // namespace lockstep::reports
