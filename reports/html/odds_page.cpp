#include "reports/html/odds_page.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <optional>

#include "formats/wording/plain.hpp"
#include "reports/html/html.hpp"
#include "reports/html/template.hpp"
#include "reports/text/violation_words.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

constexpr int plot_left = 56;
constexpr int plot_right = 24;
constexpr int top = 30;
constexpr int wide = 860;
constexpr int high = 240;
constexpr int ticks = 4;

std::string shown(const std::string& text) {
  return escaped(printable(text));
}

/// Some of the points, drawn over the time from the first to the last of them.
class Chart {
 public:
  Chart(const OddsPage& odds, std::size_t first, std::size_t last)
      : odds_(odds), first_(first), last_(last) {}

  std::string draw() const {
    std::string svg =
        fmt::format("<svg viewBox=\"0 0 {} {}\" role=\"img\" aria-label=\"{}\">\n",
                    plot_left + wide + plot_right, top + high + 46, escaped(described()));
    svg += grid() + band() + mark_of_jump() + "<path class=\"chance\" d=\"";
    for (std::size_t i = first_; i <= last_; ++i) {
      svg += fmt::format("{}{:.1f} {:.1f} ", i == first_ ? "M" : "L", x(i), y(share(i)));
    }
    svg += "\"/>\n";
    for (std::size_t i = first_; i <= last_; ++i) svg += point(i);
    return svg + "</svg>\n";
  }

 private:
  WorldTime at(std::size_t i) const { return odds_.points[i].at; }
  double share(std::size_t i) const { return odds_.points[i].share(); }
  double x(std::size_t i) const {
    const double whole =
        static_cast<double>(std::max<std::int64_t>((at(last_) - at(first_)).count(), 1));
    return plot_left + wide * static_cast<double>((at(i) - at(first_)).count()) / whole;
  }
  static double y(double share) { return top + high * (1 - share); }
  bool has_jump() const { return odds_.jump > first_ && odds_.jump <= last_; }

  /// What somebody who does not see it is told; the table below has each point.
  std::string described() const {
    std::string text = fmt::format("Chance that {} is violated, from {} s to {} s.", odds_.property,
                                   to_text(at(first_)), to_text(at(last_)));
    if (!has_jump()) return text;
    return text + fmt::format(" It rises from {} to {} at {} s: {}.",
                              odds_.points[odds_.jump - 1].chance, odds_.points[odds_.jump].chance,
                              to_text(at(odds_.jump)), printable(odds_.points[odds_.jump].event));
  }

  std::string grid() const {
    std::string svg;
    for (int i = 0; i <= ticks; ++i) {
      const double height = y(static_cast<double>(i) / ticks);
      svg += fmt::format(
          "<line class=\"grid\" x1=\"{0}\" x2=\"{1}\" y1=\"{2:.1f}\" y2=\"{2:.1f}\"/>"
          "<text x=\"{3}\" y=\"{4:.1f}\" text-anchor=\"end\">{5}%</text>\n",
          plot_left, plot_left + wide, height, plot_left - 8, height + 4, 100 * i / ticks);
      const WorldTime time = at(first_) + (at(last_) - at(first_)) / ticks * i;
      svg += fmt::format("<text x=\"{}\" y=\"{}\" text-anchor=\"{}\">{} s</text>\n",
                         plot_left + wide * i / ticks, top + high + 20,
                         i == 0       ? "start"
                         : i == ticks ? "end"
                                      : "middle",
                         to_text(time));
    }
    return svg +
           fmt::format("<text x=\"{}\" y=\"{}\" text-anchor=\"middle\">simulated time</text>\n",
                       plot_left + wide / 2, top + high + 40);
  }

  /// The intervals, from point to point.
  std::string band() const {
    std::string there;
    std::string back;
    for (std::size_t i = first_; i <= last_; ++i) {
      const OddsPoint& one = odds_.points[i];
      there += fmt::format("{:.1f},{:.1f} ", x(i), y(one.high));
      back = fmt::format("{:.1f},{:.1f} ", x(i), y(one.low)) + back;
    }
    return "<polygon class=\"doubt\" points=\"" + there + back + "\"/>\n";
  }

  std::string mark_of_jump() const {
    if (!has_jump()) return {};
    const double place = x(odds_.jump);
    const bool near_end = place > plot_left + wide * 0.5;
    std::string event = odds_.points[odds_.jump].event;
    constexpr std::size_t most = 70;
    if (event.size() > most) event = event.substr(0, most) + "...";
    return fmt::format(
        "<line class=\"at-jump\" x1=\"{0:.1f}\" x2=\"{0:.1f}\" y1=\"{1}\" y2=\"{2}\"/>"
        "<text class=\"of-jump\" x=\"{0:.1f}\" y=\"{3}\" text-anchor=\"{4}\">\u25c6 {5} s: {6}"
        "</text>\n",
        place, top - 8, top + high, top - 14, near_end ? "end" : "start", to_text(at(odds_.jump)),
        shown(event));
  }

  std::string point(std::size_t i) const {
    const OddsPoint& one = odds_.points[i];
    const double across = x(i);
    const double up = y(one.share());
    std::string svg = fmt::format(
        "<g><title>{0} s, {1}: {2}</title><path class=\"interval\" d=\"M{3:.1f} {4:.1f}V{5:.1f}"
        "m-4 0h8M{6:.1f} {4:.1f}h8\"/>",
        to_text(one.at), shown(one.event), escaped(one.chance), across, y(one.low), y(one.high),
        across - 4);
    if (i + 1 == odds_.points.size() && !odds_.interrupted) {
      svg += fmt::format("<path class=\"violated\" d=\"M{0:.1f} {1:.1f}l12 12m0 -12l-12 12\"/>",
                         across - 6, up - 6);
    } else if (i > 0 && i == odds_.jump) {
      svg += fmt::format("<path class=\"jump\" d=\"M{:.1f} {:.1f}l8 8l-8 8l-8 -8z\"/>", across,
                         up - 8);
    } else {
      svg +=
          fmt::format("<circle class=\"point\" cx=\"{:.1f}\" cy=\"{:.1f}\" r=\"4\"/>", across, up);
    }
    return svg + "</g>\n";
  }

  const OddsPage& odds_;
  std::size_t first_;
  std::size_t last_;
};

/// The lead paragraph. If the chance jumps, the event is shown in bold between the two texts.
struct OddsLead {
  std::string before;
  std::optional<std::string> event{};
  std::string after{};
};

OddsLead lead_of(const OddsPage& odds) {
  if (odds.points.empty()) return {"The analysis was interrupted before its first measurement."};
  if (odds.jump == 0 && odds.interrupted) {
    return {
        "The analysis was interrupted before it found an event that made the failure more likely."};
  }
  if (odds.jump == 0) {
    return {fmt::format("No event made the failure more likely. Its chance was {} from the start.",
                        odds.points.front().chance)};
  }
  const OddsPoint& before = odds.points[odds.jump - 1];
  const OddsPoint& after = odds.points[odds.jump];
  const bool sure = before.high < after.low;
  const char* change = odds.interrupted ? "So far, the chance of a failure rose most"
                       : sure           ? "The failure became likely"
                                        : "The chance of a failure rose most";
  const char* caveat = sure ? ""
                            : " The confidence intervals overlap, so this may be noise. Increase "
                              "--futures to find out.";
  return {fmt::format("{} at {} s: ", change, to_text(after.at)), printable(after.event),
          fmt::format(". The chance was {} before this event and {} after it.{}", before.chance,
                      after.chance, caveat)};
}

std::string how_of(const OddsPage& odds) {
  std::string text = fmt::format(
      "From just after each event, Lockstep ran {}. A continuation repeats the run up to that "
      "event, and then makes new random choices and injects no more faults. The chart shows how "
      "many of them violate {}.",
      counted(odds.futures, "alternative continuation"), odds.property);
  if (odds.interrupted) text += " The analysis was interrupted, so the results are incomplete.";
  return text;
}

/// All of it, and what lies around the jump, where the instants stand too close in the whole.
std::vector<TemplateData> charts_of(const OddsPage& odds) {
  if (odds.points.size() < 2) return {};
  const std::size_t last = odds.points.size() - 1;
  std::vector<TemplateData> charts;
  charts.push_back({{"title", "The whole run"}, {"svg", Chart(odds, 0, last).draw()}});
  if (odds.jump == 0) return charts;
  const auto length = [&](std::size_t a, std::size_t b) {
    return odds.points[b].at - odds.points[a].at;
  };
  constexpr std::size_t most = 4;
  for (std::size_t around = most; around > 0; --around) {
    const std::size_t from = odds.jump > around ? odds.jump - around : 0;
    const std::size_t to = std::min(odds.jump + around, last);
    if (length(from, to) * 3 < length(0, last)) {
      charts.push_back(
          {{"title", "Around the largest increase"}, {"svg", Chart(odds, from, to).draw()}});
      break;
    }
  }
  return charts;
}

std::vector<TemplateData> odds_rows(const OddsPage& odds) {
  std::vector<TemplateData> rows;
  for (std::size_t i = 0; i < odds.points.size(); ++i) {
    const OddsPoint& one = odds.points[i];
    const bool rise = i > 0 && i == odds.jump;
    const bool end = i + 1 == odds.points.size() && !odds.interrupted;
    rows.push_back({{"rise", rise},
                    {"mark", rise  ? "\u25c6 largest increase"
                             : end ? "\u2715 violated"
                                   : ""},
                    {"time", to_text(one.at)},
                    {"event", printable(one.event)},
                    {"violated", end ? "" : grouped(one.violated)},
                    {"futures", end ? "" : grouped(one.futures)},
                    {"chance", end ? "already violated" : one.chance}});
  }
  return rows;
}

}  // namespace

std::string odds_page(const OddsPage& odds) {
  const std::string name =
      "When it became inevitable that " + brief_text(describe_violation(odds.property));
  const std::string lock = brief_text(odds.lock);
  const OddsLead lead = lead_of(odds);
  return render_page(embedded::odds_html, name + ": " + lock, PagePolicy::nothing,
                     {{"lock", lock},
                      {"seed", odds.seed},
                      {"name", name},
                      {"lead", lead.before},
                      {"has_jump", lead.event.has_value()},
                      {"jump_event", lead.event.value_or("")},
                      {"after_jump", lead.after},
                      {"method", how_of(odds)},
                      {"charts", charts_of(odds)},
                      {"rows", odds_rows(odds)},
                      {"timeline", odds.timeline},
                      {"scenario", odds.scenario}});
}

}  // namespace lockstep::reports
