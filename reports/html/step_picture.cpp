#include "reports/html/step_picture.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "findings/diagnosis/code_excerpts.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t lane_colors = 4;
constexpr std::size_t most_narrow_step_lanes = 5;

void add_once(std::vector<std::string>& names, const std::string& name) {
  if (!name.empty() && std::ranges::count(names, name) == 0) names.push_back(name);
}

/// "app-1/b" is a unit of work on the node app-1.
bool is_on_node(const std::string& lane, const std::string& node) {
  return lane == node || lane.starts_with(node + "/");
}

bool is_actor(const StoryStep& step) {
  return !step.detail.lane.empty() || step.kind == StepKind::acquired;
}

/// The first word of a request labels its arrow.
std::string command_of_step(const StoryStep& step) {
  const std::string& request = step.detail.request;
  return brief_text(request.substr(0, request.find_first_of(" (")), 10);
}

std::string mark_badge(const StoryStep& step) {
  if (step.mark.empty()) return "";
  const bool is_damage = step.mark.ends_with(" lost") && step.mark != "reply lost";
  return badge(is_damage ? Severity::harm : Severity::warning, brief_text(step.mark, 40));
}

}  // namespace

StepPicture::StepPicture(const Diagnosis& diagnosis, std::vector<bool> shown)
    : diagnosis_(diagnosis), shown_(std::move(shown)) {
  const std::vector<StoryStep>& steps = diagnosis.steps;
  for (const bool must_decide : {true, false}) {
    for (const StoryStep& step : steps) {
      if (must_decide && step.importance == Importance::context) continue;
      if (lock_.empty()) lock_ = step.detail.lock;
      if (is_actor(step)) add_once(actors_, actor_of(step));
    }
  }
  std::vector<std::string> servers;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (shown_[i] && is_actor(steps[i])) add_once(lanes_, actor_of(steps[i]));
  }
  for (std::size_t i = 0; i < steps.size(); ++i) {
    for (const std::string& node : {steps[i].who, steps[i].detail.server}) {
      if (shown_[i] && node != "network" && lane_named(node) == lanes_.size())
        add_once(servers, node);
    }
  }
  lanes_.insert(lanes_.begin() + (lanes_.empty() ? 0 : 1), servers.begin(), servers.end());
}

/// A step of a whole node, such as its crash, is drawn in the first lane of that node.
std::size_t StepPicture::lane_named(const std::string& name) const {
  auto lane = std::ranges::find(lanes_, name);
  if (lane == lanes_.end())
    lane =
        std::ranges::find_if(lanes_, [&](const std::string& one) { return is_on_node(one, name); });
  return static_cast<std::size_t>(lane - lanes_.begin());
}

std::string StepPicture::color_of(const std::string& actor) const {
  const auto number = static_cast<std::size_t>(std::ranges::find(actors_, actor) - actors_.begin());
  return fmt::format("c{}", number < std::min(lane_colors, actors_.size()) ? number : 9);
}

std::string StepPicture::named(std::string_view text) const {
  std::string html;
  while (!text.empty()) {
    std::size_t at = text.size();
    std::string_view name;
    for (const std::string& actor : actors_) {
      const std::size_t found = text.find(actor);
      if (found > at || (found == at && actor.size() < name.size())) continue;
      at = found;
      name = actor;
    }
    html += brief_html(text.substr(0, at), 2000);
    if (!name.empty()) {
      html += fmt::format("<span class=\"who {}\">{}</span>", color_of(std::string(name)),
                          brief_html(name));
    }
    text.remove_prefix(at + name.size());
  }
  return html;
}

void StepPicture::follow_holds(const StoryStep& step, Holds& holds) const {
  const StepDetail& detail = step.detail;
  if (lock_.empty() || detail.lock != lock_) return;
  for (std::size_t lane = 0; lane < lanes_.size(); ++lane) {
    if (lanes_[lane] != detail.holder && detail.holder != "*") continue;
    // A hold that another node ends goes on in its holder's view.
    const bool is_own = lanes_[lane] == actor_of(step);
    if (detail.acquires) {
      holds[lane] = Hold::valid;
    } else if (holds[lane] != Hold::none) {
      holds[lane] = is_own ? Hold::none : Hold::lost;
    }
  }
}

std::vector<TemplateData> StepPicture::ribbons(const Holds& before, const Holds& after) const {
  std::vector<TemplateData> lanes;
  for (std::size_t i = 0; i < lanes_.size(); ++i) {
    const auto classes = [&](Hold hold, bool begins, bool ends) {
      if (hold == Hold::none) return std::string();
      return fmt::format("on {}{}{}{}", color_of(lanes_[i]), hold == Hold::lost ? " mistaken" : "",
                         begins ? " begins" : "", ends ? " ends" : "");
    };
    const bool begins = before[i] == Hold::none && after[i] != Hold::none;
    lanes.push_back({{"column", i + 1},
                     {"above", classes(before[i], false, after[i] == Hold::none)},
                     {"below", classes(after[i], begins, false)},
                     {"begins", begins}});
  }
  return lanes;
}

TemplateData StepPicture::row(const StoryStep& step, bool is_brief) const {
  const StepDetail& detail = step.detail;
  const std::size_t longest = is_brief ? 150 : 2000;
  const std::size_t from = lane_named(actor_of(step));
  const std::size_t to = detail.server.empty() ? lanes_.size() : lane_named(detail.server);
  const bool is_request = !detail.request.empty() && step.kind == StepKind::sent;
  const bool is_script = diagnosis_.has_lock_history && !detail.meaning.empty();
  const bool shows_request = is_request && (detail.meaning.empty() || !is_brief);
  const SourceLine& sender = diagnosis_.has_lock_history ? sender_line_of(step) : detail.code;
  const bool has_caller = !is_brief && !detail.code.file.empty() && sender != detail.code;
  const bool has_words = is_request || detail.request.empty();
  const std::string& words = !detail.meaning.empty() && !is_script ? detail.meaning
                             : has_words                           ? step.text
                                                                   : detail.request;
  return {{"time", to_text(step.at)},
          {"has_arrow", to < lanes_.size() && from < lanes_.size() && from != to},
          {"arrow_columns", fmt::format("{}/{}", std::min(from, to) + 1, std::max(from, to) + 2)},
          {"points_left", to < from},
          {"command", command_of_step(step)},
          {"is_fault", step.kind == StepKind::fault && from < lanes_.size()},
          {"actor_column", from + 1},
          {"actor_html", named(actor_of(step))},
          {"text_html", shows_request ? "" : named(brief_text(words, longest))},
          {"request", shows_request ? brief_text(detail.request, longest) : ""},
          {"receiver_html", shows_request && detail.message ? named(detail.server) : ""},
          {"reply", shows_request ? brief_text(detail.reply, is_brief ? 70 : longest) : ""},
          {"times", detail.times > 1 ? counted(detail.times, "time") : ""},
          {"mark_html", mark_badge(step)},
          {"context", is_brief ? "" : brief_text(detail.context)},
          {"place", sender.file.empty() ? "" : brief_text(place_of(sender))},
          {"caller", has_caller ? brief_text(place_of(detail.code)) : ""}};
}

std::string StepPicture::html(bool is_brief) const {
  const std::vector<StoryStep>& steps = diagnosis_.steps;
  std::vector<const StoryStep*> drawn;
  std::vector<Holds> states{Holds(lanes_.size())};  // before the first row, and after each
  Holds holds = states.front();
  for (std::size_t i = 0; i < steps.size(); ++i) {
    follow_holds(steps[i], holds);
    if (!shown_[i]) continue;
    drawn.push_back(&steps[i]);
    states.push_back(holds);
  }
  std::vector<TemplateData> rows;
  for (std::size_t i = 0; i < drawn.size(); ++i) {
    TemplateData& data = rows.emplace_back(row(*drawn[i], is_brief));
    data.insert(data.end(), {{"number", i + 1}, {"lanes", ribbons(states[i], states[i + 1])}});
  }
  std::vector<TemplateData> heads;
  for (const std::string& lane : lanes_)
    heads.push_back({{"name", brief_text(lane, 24)}, {"column", heads.size() + 1}});
  return render_template(embedded::steps_html, {{"count", lanes_.size()},
                                                {"is_wide", lanes_.size() > most_narrow_step_lanes},
                                                {"heads", heads},
                                                {"rows", rows}});
}

}  // namespace lockstep::reports
