// The HTML page of a safety envelope: one sentence about the safe range, and a chart.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <optional>

#include "cli/output/envelope_files.hpp"
#include "cli_pages.hpp"
#include "formats/wording/plain.hpp"
#include "reports/html/template.hpp"
#include "reports/text/violation_words.hpp"

namespace lockstep {
namespace {

constexpr int left_margin = 90;
constexpr int top_margin = 36;
constexpr int chart_width = 800;
constexpr int chart_height = 480;

/// Draws a column as one rectangle for each stretch, with a tooltip.
std::string bars_of(const EnvelopeReport& report, std::size_t index) {
  const Envelope& envelope = report.envelope;
  const EnvelopeColumn& column = envelope.columns[index];
  const Axis& axis = envelope.y;
  const double width =
      static_cast<double>(chart_width) / static_cast<double>(report.options.columns);
  const double x = left_margin + width * static_cast<double>(index);
  const auto height_of = [&](std::int64_t y) {
    return chart_height * static_cast<double>(y - axis.low) /
           static_cast<double>(axis.high - axis.low);
  };
  const auto bar = [&](std::string_view css_class, double from, double to) {
    return fmt::format(R"(<rect class="{}" x="{:.2f}" y="{:.2f}" width="{:.2f}" height="{:.2f}"/>)",
                       css_class, x, top_margin + chart_height - to, width, to - from);
  };
  std::string text = "<g><title>" + reports::escaped(line_of(envelope, column)) + "</title>" +
                     bar("between", 0, chart_height);
  for (const Stretch& stretch : column.stretches) {
    // A single point is drawn two units high, so that it is visible.
    const double from = std::max(0.0, height_of(stretch.from) - 1);
    const double to = std::min<double>(chart_height, height_of(stretch.to) + 1);
    text += bar(name_of(stretch.state), from, to);
  }
  return text + "</g>\n";
}

std::string ticks_of(const Envelope& envelope) {
  std::string text;
  for (int i = 0; i <= 4; ++i) {
    text += fmt::format(R"(<text x="{}" y="{}" text-anchor="end">{}</text>)", left_margin - 8,
                        top_margin + chart_height - chart_height * i / 4 + 4,
                        envelope.y.told(envelope.y.at(i, 4)));
    text += fmt::format(R"(<text x="{}" y="{}" text-anchor="middle">{}</text>)",
                        left_margin + chart_width * i / 4, top_margin + chart_height + 20,
                        envelope.x.told(envelope.x.at(i, 4)));
    text += '\n';
  }
  return text;
}

struct Line {
  std::int64_t x = 0;
  EnvelopeLine at;
};

/// The largest distance between x and the safe side of the boundary. Returns nothing unless the
/// boundary runs close to the diagonal y = x, as it does for a pause and a lease.
std::optional<std::int64_t> margin_of(const Envelope& envelope, const std::vector<Line>& lines,
                                      std::int64_t step) {
  constexpr std::int64_t steps_apart = 4;
  std::int64_t least = std::numeric_limits<std::int64_t>::max();
  std::int64_t most = 0;
  for (const Line& line : lines) {
    if (envelope.x.told(line.x) != envelope.y.told(line.x)) return std::nullopt;  // different units
    const std::int64_t apart = std::abs(line.at.safe - line.x);
    least = std::min(least, apart);
    most = std::max(most, apart);
  }
  const bool beside = most - least <= steps_apart * step && most <= 2 * steps_apart * step;
  return beside ? std::optional(most) : std::nullopt;
}

}  // namespace

std::string lead_of(const EnvelopeReport& report) {
  const Envelope& envelope = report.envelope;
  const auto seen = [&](PointState state) {
    return std::ranges::any_of(envelope.columns, [&](const EnvelopeColumn& column) {
      return std::ranges::find(column.stretches, state, &Stretch::state) != column.stretches.end();
    });
  };
  const std::string what = reports::describe_violation(report.options.property) +
                           (report.options.counts_damage ? ", or data is damaged" : "");
  const bool open = envelope.undecided() || envelope.interrupted;
  if (!seen(PointState::unsafe)) {
    if (!seen(PointState::safe)) return "The result is unknown at every point.";
    if (open) return "Some points are unknown. No violations were found at the others.";
    return "Safe at every tested point: there is no run in which " + what + ".";
  }
  if (!seen(PointState::safe)) {
    if (open) return "Some points are unknown. At all others, " + what + ".";
    return "Unsafe at every tested point: " + what + ".";
  }
  std::vector<Line> lines;
  for (const EnvelopeColumn& column : envelope.columns) {
    const std::vector<EnvelopeLine> found = lines_of(column);
    if (!found.empty()) lines.push_back({column.x, found.front()});
  }
  if (lines.empty()) return "Safe at some points, and unsafe at others.";
  const std::string x = envelope.x.name;
  const std::string y = envelope.y.name;
  const bool above = lines.front().at.safe > lines.front().at.unsafe;
  const std::int64_t step =
      (envelope.y.high - envelope.y.low) / std::max<std::int64_t>(report.options.steps, 1);
  // A general rule is stated only if every point was decided.
  if (const auto margin = margin_of(envelope, lines, step); margin && !open) {
    return fmt::format("Safe in the tested runs if the {} is {} than the {}, by {} or more.", y,
                       above ? "longer" : "shorter", x, envelope.y.told(*margin));
  }
  const auto safe_range = [&](const Line& line) {
    return fmt::format("{} {}", above ? "at least" : "at most", envelope.y.told(line.at.safe));
  };
  std::string text = fmt::format("In the tested runs, if {} is {}, {} must be {}", x,
                                 envelope.x.told(lines.front().x), y, safe_range(lines.front()));
  if (lines.size() > 1) {
    text += fmt::format(". If it is {}, {} must be {}", envelope.x.told(lines.back().x), y,
                        safe_range(lines.back()));
  }
  return text + (open ? ". Some points are unknown." : ".");
}

std::string page_of(const EnvelopeReport& report) {
  const Envelope& envelope = report.envelope;
  std::string chart;
  std::vector<std::string> columns;
  for (std::size_t i = 0; i < envelope.columns.size(); ++i) {
    chart += bars_of(report, i);
    columns.push_back(line_of(envelope, envelope.columns[i]));
  }
  return reports::render_page(page_files::envelope_html, report.base.lock + ": safety envelope",
                              reports::PagePolicy::nothing,
                              {{"runs", counted(report.options.seeds, "run")},
                               {"property", report.options.property},
                               {"lock", report.base.lock},
                               {"lead", lead_of(report)},
                               {"notes", notes_on(report)},
                               {"interrupted", envelope.interrupted},
                               {"width", left_margin + chart_width + 40},
                               {"height", top_margin + chart_height + 50},
                               {"x", envelope.x.name},
                               {"y", envelope.y.name},
                               {"chart", chart + ticks_of(envelope)},
                               {"x_label_left", left_margin + chart_width / 2},
                               {"x_label_top", top_margin + chart_height + 42},
                               {"columns", columns}});
}

}  // namespace lockstep
