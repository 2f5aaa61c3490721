// The HTML page of a safety envelope: one sentence about the safe range, and a chart.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <optional>

#include "cli/output/envelope_files.hpp"
#include "reports/html/html.hpp"
#include "reports/text/violation_words.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep {
namespace {

constexpr int left_margin = 90;
constexpr int top_margin = 20;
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

constexpr const char* envelope_style =
    "text{font-size:13px;fill:currentColor}svg{display:block;width:100%;min-width:34rem;height:"
    "auto}"
    ".safe{fill:#8fc7a3}.unsafe{fill:url(#unsafe)}.between{fill:url(#between)}.refused{fill:#"
    "9aa0a6}"
    ".undecided{fill:url(#undecided)}pre{overflow:auto;background:var(--wash);padding:.7rem}";

// Fill patterns distinguish the areas for readers who cannot see the colors.
constexpr const char* svg_patterns =
    "<defs><pattern id=\"unsafe\" width=\"8\" height=\"8\" patternUnits=\"userSpaceOnUse\">"
    "<path d=\"M0 0h8v8h-8z\" fill=\"#c8503c\"/><path d=\"M-1 9L9 -1M-1 1L1 -1M7 9L9 7\" "
    "stroke=\"#5c150a\" stroke-width=\"1.5\"/></pattern><pattern id=\"between\" width=\"6\" "
    "height=\"6\" patternUnits=\"userSpaceOnUse\"><path d=\"M0 0h6v6h-6z\" fill=\"#e9c46a\"/>"
    "<circle cx=\"3\" cy=\"3\" r=\"1\" fill=\"#5a4200\"/></pattern><pattern id=\"undecided\" "
    "width=\"8\" height=\"8\" patternUnits=\"userSpaceOnUse\"><path d=\"M0 0h8v8h-8z\" "
    "fill=\"#c9d3e6\"/><path d=\"M0 4h8\" stroke=\"#3b4a66\" stroke-width=\"1.5\"/></pattern>"
    "</defs>\n";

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

/// "Safe where the lease is longer than the pause, by 1.2 s or more."
std::string lead_of(const EnvelopeReport& report) {
  const Envelope& envelope = report.envelope;
  const auto seen = [&](PointState state) {
    return std::ranges::any_of(envelope.columns, [&](const EnvelopeColumn& column) {
      return std::ranges::find(column.stretches, state, &Stretch::state) != column.stretches.end();
    });
  };
  const std::string what = "that " + reports::violation_in_words(report.options.property);
  const bool open = envelope.undecided() || envelope.interrupted;
  if (!seen(PointState::unsafe)) {
    if (!seen(PointState::safe)) return "Nothing is known: no point was decided.";
    if (open) return "Not decided everywhere. Where it was, it never happened " + what + ".";
    return "Safe everywhere here: it never happened " + what + ".";
  }
  if (!seen(PointState::safe)) {
    if (open) return "Not decided everywhere. Where it was, it happened " + what + ".";
    return "Safe nowhere here: everywhere it happened " + what + ".";
  }
  std::vector<Line> lines;
  for (const EnvelopeColumn& column : envelope.columns) {
    const std::vector<EnvelopeLine> found = lines_of(column);
    if (!found.empty()) lines.push_back({column.x, found.front()});
  }
  if (lines.empty()) return "Safe at some points, and at others not.";
  const std::string& x = envelope.x.name;
  const std::string& y = envelope.y.name;
  const bool above = lines.front().at.safe > lines.front().at.unsafe;
  const std::int64_t step =
      (envelope.y.high - envelope.y.low) / std::max<std::int64_t>(report.options.steps, 1);
  // A general rule is stated only if every point was decided.
  if (const auto margin = margin_of(envelope, lines, step); margin && !open) {
    return fmt::format("Safe where the {} is {} than the {}, by {} or more.", y,
                       above ? "longer" : "shorter", x, envelope.y.told(*margin));
  }
  const auto safe_range = [&](const Line& line) {
    return fmt::format("{} {}", above ? "from" : "up to", envelope.y.told(line.at.safe));
  };
  std::string text = fmt::format("With {} at {}, safe {} of {}", x,
                                 envelope.x.told(lines.front().x), safe_range(lines.front()), y);
  if (lines.size() > 1) {
    text += fmt::format("; at {}, {}", envelope.x.told(lines.back().x), safe_range(lines.back()));
  }
  return text + (open ? ". Not every point was decided." : ".");
}

}  // namespace

std::string page_of(const EnvelopeReport& report) {
  using reports::escaped;
  const Envelope& envelope = report.envelope;
  std::string page = reports::page_begin(escaped(report.base.lock) + ": safety envelope");
  page += fmt::format(
      "<style>{}</style>\n</head>\n<body>\n<main>\n<p class=\"origin\"><b>Lockstep</b> <span>{} a "
      "point"
      "</span> <span>{}</span></p>\n<h1>How much {} takes</h1>\n<p class=\"lead\">{}</p>\n",
      envelope_style, reports::counted(report.options.seeds, "run"),
      escaped(report.options.property), escaped(report.base.lock), escaped(lead_of(report)));
  for (const std::string& note : notes_on(report)) page += "<p>" + escaped(note) + "</p>\n";
  if (envelope.interrupted) page += "<p>It was interrupted: the rest was not measured.</p>\n";
  page += fmt::format(
      "<div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-label=\"The picture\">\n<svg "
      "viewBox=\"0 0 {} "
      "{}\" role=\"img\" aria-label=\"{} up, {} to the right\">\n",
      left_margin + chart_width + 40, top_margin + chart_height + 50, escaped(envelope.y.name),
      escaped(envelope.x.name));
  page += svg_patterns;
  for (std::size_t i = 0; i < envelope.columns.size(); ++i) page += bars_of(report, i);
  page += ticks_of(envelope);
  page += fmt::format(R"(<text x="{}" y="{}" text-anchor="middle">{}</text>)",
                      left_margin + chart_width / 2, top_margin + chart_height + 42,
                      escaped(envelope.x.name));
  page += fmt::format(
      "<text x=\"8\" y=\"14\">{}</text>\n</svg>\n</div>\n<p class=\"small\">Plain green: safe. "
      "Hatched red: it "
      "breaks. Lined blue: undecided. Dotted yellow: not tried, between two points. Grey: there is "
      "no such "
      "scenario.</p>\n<details><summary>Each column in words</summary>\n<pre tabindex=\"0\" "
      "role=\"region\" "
      "aria-label=\"Columns\">",
      escaped(envelope.y.name));
  for (const EnvelopeColumn& column : envelope.columns)
    page += escaped(line_of(envelope, column)) + "\n";
  return page + "</pre>\n</details>\n</main>\n</body>\n</html>\n";
}

}  // namespace lockstep
