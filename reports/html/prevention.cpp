#include "reports/html/prevention.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <string_view>

#include "reports/diagnosis/remedy.hpp"
#include "reports/diagnosis/severity.hpp"
#include "reports/diagnosis/story.hpp"
#include "reports/html/html.hpp"
#include "reports/text/summary_without_overlap.hpp"
#include "reports/text/violation_words.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t longest = 600;

/// What became of a run that violates these.
Remark came_of(const std::vector<std::string>& violated) {
  const Severity severity = severity_of(violated);
  const bool for_good = std::ranges::find(violated, "deadlock-freedom") != violated.end();
  if (severity == Severity::stuck && !for_good) {
    return {Severity::doubt, "they wait for each other, for a while"};
  }
  switch (severity) {
    case Severity::fine: return {severity, "nothing goes wrong"};
    case Severity::stuck: return {severity, "still stuck"};
    case Severity::harm: return {severity, "still harm"};
    case Severity::doubt: break;
  }
  const bool believe = std::ranges::find(violated, "belief-exclusion") != violated.end();
  return {severity, believe ? "two believe, no harm" : "still wrong, no harm"};
}

/// What a fix is for is gone, though the run may have another trouble that was never its own. Where
/// something was lost, all that counts is whether it still is.
Remark came_of_fix(const Outcome& outcome, const Counterfactual& other) {
  const bool harmed = severity_of(violated_by(outcome)) == Severity::harm;
  const bool mends = !other.violated.empty() && severity_of(other.violated) == Severity::doubt;
  if (harmed && mends) return {Severity::fine, "no harm is done"};
  const bool prevented =
      !outcome.kept_for.empty() &&
      std::ranges::find(other.prevented, outcome.kept_for.front()) != other.prevented.end();
  if (!prevented || other.violated.empty()) return came_of(other.violated);
  if (other.violated == std::vector<std::string>{"no-wait-cycle"}) return came_of(other.violated);
  const std::string worst = worst_harm(other.violated);
  return {severity_of(other.violated),
          "it does not happen, but " +
              violation_in_words(worst.empty() ? other.violated.front() : worst)};
}

/// What to change, and what came of the same run with it; `came` is empty where nobody tried.
std::string item(const std::string& what, const std::string& came, const std::string& more) {
  return fmt::format("<li>{}{}{}{}{}</li>\n", what, came.empty() ? "" : " ", came,
                     more.empty() ? "" : " ", more);
}

bool is_of_faults(const Counterfactual& other) {
  return !other.left_out.empty() || other.calm;
}

class Prevention {
 public:
  Prevention(const Outcome& outcome, const Picture& picture, const Story& story)
      : outcome_(outcome), picture_(picture), story_(story) {}

  std::string html() const {
    const std::string list = fixes();
    const std::string faults = without_faults();
    if (list.empty() && faults.empty()) return "";
    std::string html = "<section id=\"prevention\" aria-labelledby=\"prevented\">\n";
    const std::string_view id = " id=\"prevented\"";
    if (!list.empty()) {
      html +=
          fmt::format("<h2{}>How to prevent it</h2>\n<ul class=\"fixes\">\n{}</ul>\n", id, list);
    }
    if (!faults.empty()) {
      html += fmt::format("<h3{}>Which faults it took</h3>\n{}", list.empty() ? id : "", faults);
    }
    return html + "</section>\n";
  }

 private:
  /// The fix that is known of it comes first; where there is none, what mends such an assumption.
  std::string fixes() const {
    std::string list;
    for (const Counterfactual& other : outcome_.counterfactuals) {
      if (other.fix.empty()) continue;
      const Remark came = came_of_fix(outcome_, other);
      list += item(picture_.named(other.fix + "."), tag(came.severity, "then " + came.text),
                   picture_.named(other.sentence));
    }
    const bool known = !list.empty();
    if (!known) list = general();
    const Advice* advice = story_.advice.empty() ? nullptr : &story_.advice.front();
    const std::string flag = advice == nullptr || advice->flag.empty()
                                 ? ""
                                 : " To try it, add <code>" + brief_html(advice->flag) + "</code>.";
    bool tried = false;
    for (const Counterfactual& other : outcome_.counterfactuals) {
      if (!other.fix.empty() || is_of_faults(other)) continue;
      const Remark came = came_of_fix(outcome_, other);
      if (came.severity >= Severity::stuck) continue;
      tried = true;
      list += item("Run it " + brief_html(other.change, longest) + "." + flag,
                   tag(came.severity, "then " + came.text), picture_.named(other.sentence));
    }
    if (known || tried || advice == nullptr) return list;
    return list + item(brief_html(capitalised(advice->text), longest) + "." + flag, "", "");
  }

  std::string general() const {
    const Estranged two = estranged_by_locks(outcome_.record);
    if (!find_incident(outcome_.record, outcome_.verdicts[story_.verdict]) && !two.lock.empty()) {
      return item(fmt::format("Take the same lock for the same data: whoever changes {} needs one "
                              "lock that all others take for it, too.",
                              brief_html(two.resource)),
                  "", "");
    }
    if (!story_.assumption) return "";
    return item(std::string(remedy_for(*story_.assumption)), "", "");
  }

  /// The same run without one fault, or without any.
  std::string without_faults() const {
    std::string rows;
    for (const Counterfactual& other : outcome_.counterfactuals) {
      if (!is_of_faults(other)) continue;
      const Remark came = came_of(other.violated);
      const std::string what =
          other.left_out.empty() ? other.change : "without this: " + other.left_out;
      rows += fmt::format("<tr><th scope=\"row\">{}</th><td>{}</td></tr>\n",
                          picture_.named(capitalised(what)), tag(came.severity, came.text));
    }
    if (rows.empty()) return "";
    return "<table class=\"words\">\n<thead><tr><th scope=\"col\">the same run</th><th "
           "scope=\"col\">came of it</th></tr></thead>\n<tbody>\n" +
           rows + "</tbody>\n</table>\n";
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
