#include "reports/html/evidence_diagram.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "reports/html/template.hpp"
#include "reports/wording/plain.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

/// This many fit on a laptop's screen, below the headline.
constexpr std::size_t most_first_rows = 10;
constexpr std::size_t lane_colors = 4;

std::string short_place_of(const SourceLine& code) {
  const std::string file =
      code.file.starts_with('/') ? code.file.substr(code.file.rfind('/') + 1) : code.file;
  return file.empty() ? "" : brief_text(fmt::format("{}:{}", file, code.line));
}

const std::string& readable_request(const StoryStep& step) {
  if (!step.detail.meaning.empty()) return step.detail.meaning;
  return step.detail.request.empty() ? step.text : step.detail.request;
}

std::string experiment_tables(const Diagnosis& diagnosis) {
  std::vector<TemplateData> window;
  window.reserve(diagnosis.window.size());
  for (const StoryStep& end : diagnosis.window) {
    window.push_back({{"end", end.mark},
                      {"statement", brief_text(readable_request(end), 400)},
                      {"place", short_place_of(end.detail.code)},
                      {"code", brief_text(end.detail.code.text, 200)}});
  }
  std::vector<TemplateData> differences;
  differences.reserve(diagnosis.differences.size());
  for (const DataDifference& one : diagnosis.differences) {
    differences.push_back({{"object", brief_text(one.object)},
                           {"expected", brief_text(one.expected, 400)},
                           {"actual", brief_text(one.actual, 400)}});
  }
  return render_template(embedded::experiment_html, {{"has_window", !window.empty()},
                                                     {"window", window},
                                                     {"has_differences", !differences.empty()},
                                                     {"differences", differences}});
}

class EvidenceDiagram {
 public:
  EvidenceDiagram(const std::vector<StoryStep>& steps, const std::vector<DataDifference>& damage)
      : steps_(steps), damage_(damage), lanes_(unit_lanes(steps)) {
    for (const bool must_decide : {true, false}) {
      for (const StoryStep& step : steps) {
        if (lock_.empty() && (!must_decide || step.importance != Importance::context))
          lock_ = step.detail.lock;
        has_data_ = has_data_ || !step.detail.object.empty();
      }
    }
    const bool has_units = !lanes_.empty();
    for (const StoryStep& step : steps) {
      const bool has_place = lane_of(step) < lanes_.size() || (has_units && middle_columns() > 0 &&
                                                               step.kind == StepKind::grant_end);
      if (!has_place) lanes_.push_back(step.who);
    }
  }

  std::string html(const std::string& experiment) const {
    const std::vector<bool> shown = first_rows();
    const bool is_whole = std::ranges::count(shown, false) == 0;
    return render_template(
        embedded::evidence_html,
        {{"experiment_html", experiment},
         {"first_html", table(shown, !is_whole)},
         {"all_html", is_whole ? "" : table(std::vector(steps_.size(), true), false)},
         {"count", steps_.size()},
         {"uncertainty", brief_text(uncertainty_of(steps_))}});
  }

 private:
  std::size_t middle_columns() const { return (lock_.empty() ? 0U : 1U) + (has_data_ ? 1U : 0U); }

  /// A step of a whole node, such as its crash, is drawn in the first lane of that node.
  std::size_t lane_of(const StoryStep& step) const {
    const auto lane = std::ranges::find_if(lanes_, [&](const std::string& one) {
      return one == actor_of(step) || (step.detail.lane.empty() && one.starts_with(step.who + "/"));
    });
    return static_cast<std::size_t>(lane - lanes_.begin());
  }

  /// The first column has the times, and the lock and the data follow the first lane.
  std::size_t column_of(std::size_t lane) const {
    return lane + 2 + (lane > 0 ? middle_columns() : 0);
  }

  static std::string color_of(std::size_t lane) {
    return fmt::format("c{}", lane < lane_colors ? lane : 9);
  }

  /// Whether it is its lane's first write to data that ended up wrong.
  bool causes_damage(const StoryStep& step) const {
    const auto first = std::ranges::find_if(steps_, [&](const StoryStep& one) {
      return one.detail.writes && one.detail.lane == step.detail.lane &&
             one.detail.object == step.detail.object;
    });
    return first != steps_.end() && &*first == &step &&
           std::ranges::count(damage_, step.detail.object, &DataDifference::object) > 0;
  }

  /// The deciding steps, and as many others as fit: first those that damage data, and then those
  /// that begin or end a hold.
  std::vector<bool> first_rows() const {
    const auto rank = [&](const StoryStep& step) {
      if (step.importance > Importance::useful) return 0;
      if (causes_damage(step)) return 1;
      if (!lock_.empty() && step.detail.lock == lock_) return 2;
      return step.importance == Importance::useful ? 3 : step.detail.writes ? 4 : 5;
    };
    std::vector<bool> shown(steps_.size());
    std::size_t count = 0;
    for (int wanted = 0; wanted <= 5; ++wanted) {
      for (std::size_t i = 0; i < steps_.size(); ++i) {
        if (rank(steps_[i]) != wanted || (wanted > 0 && count >= most_first_rows)) continue;
        shown[i] = true;
        ++count;
      }
    }
    return shown;
  }

  /// Updates the lanes that hold the lock.
  void follow_lock(const StepDetail& detail, std::vector<std::string>& holders) const {
    if (detail.lock != lock_ || lock_.empty()) return;
    std::erase_if(holders, [&](const std::string& one) {
      return one == detail.holder || detail.holder == "*";
    });
    if (detail.acquires) holders.push_back(detail.holder);
  }

  TemplateData row(std::size_t index, const std::vector<std::string>& holders, bool shows_context,
                   bool is_brief) const {
    const StoryStep& step = steps_[index];
    const StepDetail& detail = step.detail;
    const std::size_t lane = lane_of(step);
    const bool is_in_middle = lane == lanes_.size();
    const std::size_t longest = is_brief ? 150 : 2000;
    std::vector<std::string> ribbons;
    for (const std::string& holder : holders) {
      ribbons.push_back(
          color_of(static_cast<std::size_t>(std::ranges::find(lanes_, holder) - lanes_.begin())));
    }
    const SourceLine& code = detail.code;
    return {{"number", index + 1},
            {"time", to_text(step.at)},
            {"column", is_in_middle ? fmt::format("3 / span {}", middle_columns())
                                    : std::to_string(column_of(lane))},
            {"color", is_in_middle ? "c9" : color_of(lane)},
            {"indent", std::min<std::size_t>(is_in_middle ? 1 : lane * 2, 6)},
            {"is_in_middle", is_in_middle},
            {"actor", brief_text(actor_of(step))},
            {"request",
             detail.event && detail.meaning.empty() ? brief_text(detail.request, longest) : ""},
            {"text", brief_text(readable_request(step), longest)},
            {"reply", brief_text(detail.reply, is_brief ? 70 : longest)},
            {"context", shows_context ? brief_text(detail.context) : ""},
            {"mark", brief_text(step.mark)},
            {"place", short_place_of(code)},
            {"code", brief_text(code.text.empty() ? "in " + code.function : code.text, longest)},
            {"has_lock", !lock_.empty()},
            {"ribbons", ribbons},
            {"object", brief_text(detail.object, 40)},
            {"access", detail.writes ? "writes" : "reads"},
            {"data_column", 2 + middle_columns()}};
  }

  std::string table(const std::vector<bool>& shown, bool is_brief) const {
    std::vector<TemplateData> heads;
    std::string widths = "4.6rem";
    for (std::size_t i = 0; i < lanes_.size(); ++i) {
      heads.push_back(
          {{"name", brief_text(lanes_[i])}, {"column", column_of(i)}, {"color", color_of(i)}});
      widths += " minmax(0, 1fr)";
      if (i == 0)
        widths += std::string(lock_.empty() ? "" : " 5.5rem") + (has_data_ ? " 8rem" : "");
    }
    std::vector<TemplateData> rows;
    std::vector<std::string> holders;
    std::map<std::string, std::string> contexts;  // the last one that was shown in each lane
    for (std::size_t i = 0; i < steps_.size(); ++i) {
      const StepDetail& detail = steps_[i].detail;
      follow_lock(detail, holders);
      if (!shown[i]) continue;
      const bool is_new = std::exchange(contexts[detail.lane], detail.context) != detail.context;
      rows.push_back(row(i, holders, is_new, is_brief));
    }
    return render_template(embedded::lanes_html, {{"widths", widths},
                                                  {"heads", heads},
                                                  {"lock", brief_text(lock_, 40)},
                                                  {"has_data", has_data_},
                                                  {"data_column", 2 + middle_columns()},
                                                  {"rows", rows}});
  }

  const std::vector<StoryStep>& steps_;
  const std::vector<DataDifference>& damage_;
  std::vector<std::string> lanes_;
  std::string lock_;  // the one that has a lane
  bool has_data_ = false;
};

}  // namespace

std::string evidence_diagram(const Diagnosis& diagnosis) {
  return diagnosis.steps.empty() ? ""
                                 : EvidenceDiagram(diagnosis.steps, diagnosis.differences)
                                       .html(experiment_tables(diagnosis));
}

}  // namespace lockstep::reports
