#include "cli/output/envelope_files.hpp"

#include <fmt/format.h>

#include "checker/property.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

/// A column in which a line was found, the middle one of them; null when there is none.
const EnvelopeColumn* column_with_line(const Envelope& envelope) {
  std::vector<const EnvelopeColumn*> found;
  for (const EnvelopeColumn& column : envelope.columns) {
    if (!lines_of(column).empty()) found.push_back(&column);
  }
  return found.empty() ? nullptr : found[found.size() / 2];
}

std::string_view sign_of(std::optional<PointState> state) {
  if (!state) return " ~ ";
  switch (*state) {
    case PointState::safe: return " . ";
    case PointState::unsafe: return " # ";
    case PointState::undecided: return " ? ";
    case PointState::refused: return " - ";
  }
  return "";
}

std::string_view label_of(PointState state) {
  if (state == PointState::undecided) return "unknown";
  return state == PointState::refused ? "invalid" : name_of(state);
}

std::string map_of(const Envelope& envelope) {
  constexpr std::int64_t rows = 16;
  std::string text;
  for (std::int64_t row = rows; row >= 0; --row) {
    const std::int64_t y = envelope.y.at(row, rows);
    text += fmt::format("{:>12} |", row % 4 == 0 ? envelope.y.told(y) : "");
    for (const EnvelopeColumn& column : envelope.columns) {
      text += sign_of(column.at(y));
    }
    text += '\n';
  }
  text +=
      fmt::format("{:>12} +{}\n", envelope.y.name, std::string(envelope.columns.size() * 3, '-'));
  if (envelope.columns.empty()) return text;
  const std::string first = envelope.x.told(envelope.columns.front().x);
  if (envelope.columns.size() == 1) {
    return text + fmt::format("{:>13} {} at {}\n", "", envelope.x.name, first);
  }
  return text + fmt::format("{:>13} {} from {} to {}\n", "", envelope.x.name, first,
                            envelope.x.told(envelope.columns.back().x));
}

void add_axis(JsonWriter& json, const char* name, const Axis& axis) {
  json.key(name).object().field("name", axis.name).field("fault", axis.fault);
  json.field("low", axis.low).field("high", axis.high).field("low_text", axis.told(axis.low));
  json.field("high_text", axis.told(axis.high)).end();
}

}  // namespace

std::string line_of(const Envelope& envelope, const EnvelopeColumn& column) {
  const Axis& y = envelope.y;
  std::string text = fmt::format("{} {}:", envelope.x.name, envelope.x.told(column.x));
  for (const Stretch& stretch : column.stretches) {
    const bool point = stretch.from == stretch.to;
    text += fmt::format("{} {} {} {}", &stretch == column.stretches.data() ? "" : ",",
                        label_of(stretch.state), point ? "at" : "from", y.told(stretch.from));
    if (!point) text += " to " + y.told(stretch.to);
    if (stretch.state == PointState::unsafe) text += fmt::format(" (seed {})", stretch.from_seed);
    if (!stretch.why.empty()) text += " (" + stretch.why + ")";
  }
  return text;
}

std::vector<std::string> notes_on(const EnvelopeReport& report) {
  const Envelope& envelope = report.envelope;
  std::vector<std::string> notes;
  if (envelope.judged == 0 && envelope.without > 0) {
    notes.push_back(why_never_judged(report.options.property) +
                    "; run 'lockstep list properties -v'");
  } else if (envelope.undecided()) {
    notes.emplace_back("unknown points do not count as a pass; each column gives the reason");
  }
  if (envelope.failures > 0) {
    notes.push_back(fmt::format("an error stopped {}: {}",
                                counted(envelope.failures, "run"),
                                printable(envelope.first_failure)));
  }
  if (envelope.diverged > 0) {
    notes.push_back(fmt::format("{} could not be reproduced: {}",
                                counted(envelope.diverged, "run"),
                                printable(envelope.first_divergence)));
  }
  return notes;
}

std::string tell(const EnvelopeReport& report) {
  const Envelope& envelope = report.envelope;
  std::string text = fmt::format(
      "{}\n\n{}, {}{}: the worst moments and {} per point, {} in total\n"
      "  . safe   # unsafe   ? unknown   - invalid scenario   ~ between tested points\n\n",
      wrapped(lead_of(report), 0, 80), report.base.lock, report.options.property,
      report.options.counts_damage ? " and data" : "",
      counted(report.options.seeds, "run"), grouped(envelope.runs));
  text += map_of(envelope) + "\n";
  for (const EnvelopeColumn& column : envelope.columns) {
    text += "  " + line_of(envelope, column) + "\n";
  }
  const std::vector<std::string> notes = notes_on(report);
  if (!notes.empty()) text += "\n";
  for (const std::string& note : notes) text += "  " + note + "\n";
  if (envelope.interrupted) text += "interrupted: only completed columns are shown\n";
  return text;
}

std::string json_of(const EnvelopeReport& report) {
  const Envelope& envelope = report.envelope;
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "envelope");
  json.field("lock", report.base.lock).field("property", report.options.property);
  json.field("seeds", report.options.seeds).field("runs", envelope.runs);
  json.field("judged", envelope.judged).field("failures", envelope.failures);
  json.field("diverged", envelope.diverged).field("undecided", envelope.undecided());
  json.field("notes", notes_on(report));
  json.field("interrupted", envelope.interrupted);
  add_axis(json, "x", envelope.x);
  add_axis(json, "y", envelope.y);
  json.key("columns").array();
  for (const EnvelopeColumn& column : envelope.columns) {
    json.object().field("x", column.x);
    json.key("stretches").array();
    for (const Stretch& stretch : column.stretches) {
      json.object().field("state", name_of(stretch.state));
      json.field("from", stretch.from).field("to", stretch.to);
      if (stretch.state == PointState::unsafe) {
        json.field("from_seed", stretch.from_seed).field("to_seed", stretch.to_seed);
      }
      if (!stretch.why.empty()) json.field("why", stretch.why);
      json.end();
    }
    json.end().end();
  }
  json.end().end();
  return json.text() + "\n";
}

std::vector<OutputFile> files_of(const EnvelopeReport& report) {
  std::vector<OutputFile> files = {{"envelope.json", json_of(report)},
                                   {"envelope.html", page_of(report)}};
  const Envelope& envelope = report.envelope;
  if (const EnvelopeColumn* column = column_with_line(envelope)) {
    const EnvelopeLine line = lines_of(*column).front();
    const Scenario safe =
        scenario_at(report.base, envelope.x, column->x, envelope.y, line.safe, line.seed);
    files.push_back({"safe.toml", write_scenario(safe)});
    if (column->unsafe_run) files.push_back({"unsafe.toml", write_scenario(*column->unsafe_run)});
  }
  return files;
}

}  // namespace lockstep
