#include "reports/html/evidence_diagram.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <climits>
#include <utility>

#include "findings/diagnosis/code_excerpts.hpp"
#include "reports/html/step_picture.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

/// This many fit on a laptop's screen, below the headline.
constexpr std::size_t most_first_rows = 10;

/// Whether it is its lane's first write to data that ended up wrong.
bool causes_damage(const StoryStep& step, const Diagnosis& diagnosis) {
  const auto first = std::ranges::find_if(diagnosis.steps, [&](const StoryStep& one) {
    return one.detail.writes && one.detail.lane == step.detail.lane &&
           one.detail.object == step.detail.object;
  });
  return first != diagnosis.steps.end() && &*first == &step &&
         std::ranges::count(diagnosis.differences, step.detail.object, &DataDifference::object) > 0;
}

/// The deciding steps, and as many others as fit: first those that damage data, and then those
/// that begin or end a hold.
std::vector<bool> first_rows(const Diagnosis& diagnosis) {
  constexpr int last_rank = 5;
  const std::vector<StoryStep>& steps = diagnosis.steps;
  const auto rank = [&](const StoryStep& step) {
    if (step.importance > Importance::useful) return 0;
    if (causes_damage(step, diagnosis)) return 1;
    if (!step.detail.lock.empty()) return 2;
    return step.importance == Importance::useful ? 3 : step.detail.writes ? 4 : last_rank;
  };
  std::vector<bool> shown(steps.size());
  std::size_t count = 0;
  for (int wanted = 0; wanted <= last_rank; ++wanted) {
    for (std::size_t i = 0; i < steps.size(); ++i) {
      if (rank(steps[i]) != wanted || (wanted > 0 && count >= most_first_rows)) continue;
      shown[i] = true;
      ++count;
    }
  }
  return shown;
}

/// Only the first place gets all its neighbours. Their common indentation is left out.
std::vector<TemplateData> listing_of(const SourceLine& code, bool is_first) {
  const int reach = is_first ? INT_MAX : 1;
  std::vector<std::pair<int, std::string>> lines;
  std::size_t indent = std::string::npos;
  for (int number = code.first_surrounding; const std::string& text : code.surrounding) {
    if (std::abs(number++ - code.line) > reach) continue;
    lines.emplace_back(number - 1, text);
    indent = std::min(indent, text.find_first_not_of(" \t"));
  }
  if (lines.empty() && !code.text.empty()) lines.emplace_back(code.line, code.text);
  std::vector<TemplateData> rows;
  for (auto& [number, text] : lines) {
    if (!code.surrounding.empty()) text.erase(0, indent);
    for (std::size_t tab = text.find('\t'); tab != std::string::npos; tab = text.find('\t'))
      text.replace(tab, 1, "  ");
    rows.push_back(
        {{"number", number}, {"text", brief_text(text)}, {"is_meant", number == code.line}});
  }
  return rows;
}

std::string caption_of(const StoryStep& step, const Diagnosis& diagnosis) {
  if (step.detail.code_rank > 0) return brief_text(actor_of(step) + ": " + step.text, 90);
  return diagnosis.window.empty() ? "" : fmt::format("The window {} here.", step.mark);
}

}  // namespace

std::string step_pictures(const Diagnosis& diagnosis) {
  if (diagnosis.steps.empty()) return "";
  const std::vector<bool> shown = first_rows(diagnosis);
  const bool has_more = std::ranges::count(shown, false) > 0 ||
                        std::ranges::any_of(diagnosis.steps, [](const StoryStep& step) {
                          return !step.detail.request.empty();
                        });
  const StepPicture whole(diagnosis, std::vector(shown.size(), true));
  return render_template(embedded::evidence_html,
                         {{"first_html", StepPicture(diagnosis, shown).html(true)},
                          {"all_html", has_more ? whole.html(false) : ""},
                          {"count", shown.size()},
                          {"uncertainty", brief_text(uncertainty_of(diagnosis.steps))}});
}

std::string with_lane_colors(const Diagnosis& diagnosis, std::string_view text) {
  return StepPicture(diagnosis, std::vector(diagnosis.steps.size(), true)).named(text);
}

std::string code_and_data(const Diagnosis& diagnosis) {
  std::vector<TemplateData> excerpts;
  for (const auto& [step, line, callers] : code_excerpts(diagnosis)) {
    if (line.file.empty()) continue;
    const std::vector<TemplateData> lines = listing_of(line, excerpts.empty());
    std::vector<TemplateData> calls;
    calls.reserve(callers.size());
    for (const SourceLine& caller : callers) {
      calls.push_back({{"caller", brief_text(place_of(caller))},
                       {"caller_text", brief_text(caller.text, 120)}});
    }
    excerpts.push_back({{"place", brief_text(place_of(line))},
                        {"caption", caption_of(*step, diagnosis)},
                        {"has_lines", !lines.empty()},
                        {"lines", lines},
                        {"callers", calls}});
  }
  std::vector<TemplateData> differences;
  differences.reserve(diagnosis.differences.size());
  for (const DataDifference& one : diagnosis.differences) {
    differences.push_back({{"object", brief_text(one.object)},
                           {"expected", brief_text(one.expected, 400)},
                           {"actual", brief_text(one.actual, 400)}});
  }
  return render_template(embedded::code_html,
                         {{"excerpts", excerpts},
                          {"help", excerpts.empty() ? brief_text(diagnosis.source_help) : ""},
                          {"has_differences", !differences.empty()},
                          {"differences", differences}});
}

std::string evidence_diagram(const Diagnosis& diagnosis) {
  if (diagnosis.steps.empty()) return "";
  return fmt::format(
      "<section class=\"evidence\" aria-label=\"Evidence\">\n<div class=\"beside\">{}</div>\n"
      "<div>{}</div>\n</section>\n",
      code_and_data(diagnosis), step_pictures(diagnosis));
}

}  // namespace lockstep::reports
