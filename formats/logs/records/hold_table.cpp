// Reads an application's table with one row per hold: lock, owner, start time and end time.
#include "formats/logs/records/hold_table.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/sorting.hpp"
#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/log_kinds.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/syntax/table_rows.hpp"
#include "formats/syntax/text_lines.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

struct HoldColumns {
  std::vector<std::string> names;
  std::size_t since = 0;
  std::size_t until = 0;
  char separator = ',';
  Place at{};
};

/// Reads a header row. "start" and "end" are not accepted, because they could describe a call.
/// Expiry columns are not accepted, because an expiry is not a release.
std::optional<HoldColumns> hold_columns(const PlacedText& line) {
  const char separator = detect_separator(line.text);
  TableRows rows(line.text, separator);
  const FileResult<std::span<const Cell>> header = rows.next();
  if (!header) return std::nullopt;
  HoldColumns columns{{}, header->size(), header->size(), separator, line.at};
  for (const Cell& cell : *header) {
    const std::string name = fold_word(cell.text.substr(0, cell.text.find('(')));
    if (is_one_of(name, {"acquiredat", "acquiretime", "lockedat", "takenat", "heldfrom"})) {
      columns.since = columns.names.size();
    }
    if (is_one_of(name, {"releasedat", "releasetime", "unlockedat", "helduntil"})) {
      columns.until = columns.names.size();
    }
    columns.names.emplace_back(cell.text);
  }
  if (std::max(columns.since, columns.until) == header->size()) return std::nullopt;
  return columns;
}

/// Titles, comments and Excel's "sep=;" may precede the header.
std::optional<HoldColumns> find_header(std::string_view text) {
  constexpr std::size_t last_header_line = 30;
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) {
    if (line->at.line > last_header_line) break;
    if (std::optional<HoldColumns> columns = hold_columns(*line)) return columns;
  }
  return std::nullopt;
}

/// Also reads a spreadsheet's serial date: the days since 1899-12-30, with a fraction.
std::optional<Timestamp> parse_cell_time(std::string_view cell) {
  constexpr double days_before_1970 = 25569;
  std::string number(cell);
  std::ranges::replace(number, ',', '.');
  double days = 0;
  const auto read = std::from_chars(number.data(), number.data() + number.size(), days);
  const bool is_serial =
      read.ptr == number.data() + number.size() && days > 30'000 && days < 80'000;
  if (!is_serial) return parse_timestamp(cell);
  const std::int64_t ms = std::llround((days - days_before_1970) * 86'400'000);
  return Timestamp{.ns = ms * 1'000'000, .open = {.zoned = false}};
}

/// Whether the column describes one hold, and so cannot be part of the lock's name.
bool describes_hold(const std::string& heading, std::string_view value) {
  RecordFields fields;
  fields.take(heading, value);
  const LogRecord& known = fields.record();
  if (!known.host.empty() || !known.who.empty() || !known.text.empty() || known.token != 0) {
    return true;
  }
  const std::optional<Timestamp> time = parse_timestamp(value);
  return (time && value.find(':') != std::string_view::npos) || heading.ends_with("_at") ||
         is_per_call_field(heading + "=" + std::string(value)) ||
         is_one_of(fold_word(heading),
                   {"", "id", "row", "rowid", "no", "nr", "uuid", "holdid", "mode", "lockmode",
                    "version", "seconds", "ms", "comment", "note", "notes", "reason"});
}

/// Lists the cells that may tell apart two locks with one name: "tenant=acme, region=eu".
std::string scope_of(std::span<const Cell> row, const HoldColumns& columns,
                     const LogRecord& record) {
  std::string scope;
  for (std::size_t i = 0; i < std::min(row.size(), columns.names.size()); ++i) {
    const bool is_known = i == columns.since || i == columns.until || row[i].text == record.key ||
                          row[i].text == record.who || row[i].text == record.host;
    if (is_known || describes_hold(columns.names[i], row[i].text)) continue;
    scope += fmt::format("{}{}={}", scope.empty() ? "" : ", ", columns.names[i], row[i].text);
  }
  return scope;
}

/// Finds the row's lock and owner.
LogRecord names_in(std::span<const Cell> row, const HoldColumns& columns,
                   std::span<const UserField> user_fields, LockLog& log) {
  const std::size_t size = std::min(row.size(), columns.names.size());
  RecordFields fields;
  for (std::size_t i = 0; i < size; ++i) fields.take(columns.names[i], row[i].text);
  LogRecord& record = fields.record();
  const UserField* const missing = apply_user_fields(
      record, user_fields, [&](std::string_view name) -> std::optional<std::string_view> {
        for (std::size_t i = 0; i < size; ++i) {
          if (fold_word(columns.names[i]) == fold_word(name)) return row[i].text;
        }
        return std::nullopt;
      });
  if (missing != nullptr && log.ambiguities.empty()) {
    const std::string why = "the table has no column " + missing->name + ", which --field names";
    log.ambiguities.push_back(why);
    log.unsettled.push_back({.why = why, .everything = true});
  }
  if (record.key.empty()) record.key = record.name.empty() ? record.entity : record.name;
  return std::move(record);
}

/// Returns the row's acquisition and release. An event's time is zero if it cannot be parsed.
std::array<LockEvent, 2> parse_hold(std::span<const Cell> row, const HoldColumns& columns,
                                    std::span<const UserField> fields, LockLog& log) {
  const LogRecord record = names_in(row, columns, fields, log);
  const bool user_names_lock =
      std::ranges::count(fields, UserField::Role::lock, &UserField::role) > 0;
  const Place at = row.front().at;
  const auto event = [&](LockAct act, std::size_t column) {
    LockEvent one{.act = act,
                  .host = record.host,
                  .who = record.who,
                  .key = record.key,
                  .token = record.token,
                  .at = {at.line + columns.at.line - 1, at.column, at.byte + columns.at.byte}};
    if (act == LockAct::acquired && !user_names_lock) one.scope = scope_of(row, columns, record);
    const std::string_view cell = column < row.size() ? row[column].text : "";
    const std::optional<Timestamp> time = parse_cell_time(cell);
    if (!time && (act == LockAct::acquired || has_digit(cell)) && log.ambiguities.empty()) {
      log.ambiguities.push_back(
          fmt::format("the time \"{:.40}\" in line {} cannot be read; correct it, or describe it "
                      "with --time-format",
                      cell, one.at.line));
    }
    if (!time) return one;
    one.time = WorldTime(Duration(time->ns));
    one.open = time->open;
    if (!log.utc_offset_minutes) log.utc_offset_minutes = time->utc_offset_minutes;
    return one;
  };
  return {event(LockAct::acquired, columns.since), event(LockAct::released, columns.until)};
}

/// True for a comment, a note below the table, a row of totals, and a repeated header.
bool is_remark(std::span<const Cell> row, const HoldColumns& columns) {
  const auto has_time = [&](std::size_t column) {
    return column < row.size() && has_digit(row[column].text);
  };
  const auto filled =
      std::ranges::count_if(row, [](const Cell& cell) { return !cell.text.empty(); });
  const bool is_header = row.front().text == columns.names.front();
  return row.front().text.starts_with("# ") || filled < 2 ||
         (!has_time(columns.since) && !has_time(columns.until) &&
          (is_header || row.front().text.starts_with('#') ||
           fold_word(row.front().text) == "total"));
}

bool has_cell(std::span<const Cell> row, const HoldColumns& columns,
              std::initializer_list<std::string_view> headings,
              std::initializer_list<std::string_view> values) {
  for (std::size_t i = 0; i < std::min(row.size(), columns.names.size()); ++i) {
    if (is_one_of(fold_word(columns.names[i]), headings) &&
        is_one_of(fold_word(row[i].text), values))
      return true;
  }
  return false;
}

}  // namespace

bool is_hold_table(std::string_view text) {
  return find_header(text).has_value();
}

LockLog read_hold_table(std::string_view text) {
  return read_hold_table_with_fields(text, {});
}

LockLog read_hold_table_with_fields(std::string_view text, std::span<const UserField> fields) {
  LockLog log;
  const std::optional<HoldColumns> columns = find_header(text);
  if (!columns) return log;
  TableRows rows(text.substr(columns->at.byte), columns->separator);
  std::vector<std::array<LockEvent, 2>> holds;
  for (;;) {
    const FileResult<std::span<const Cell>> row = rows.next();
    if (!row) log.ambiguities.push_back("the table cannot be read to its end: " + row.error().text);
    if (!row || row->empty()) break;
    if (is_remark(*row, *columns)) continue;
    std::array<LockEvent, 2> hold = parse_hold(*row, *columns, fields, log);
    hold[0].shared = hold[1].shared = has_cell(
        *row, *columns, {"mode", "type", "locktype", "lockmode"}, {"shared", "share", "read", "s"});
    const bool failed = has_cell(*row, *columns, {"status", "result", "outcome"},
                                 {"timeout", "timedout", "denied", "refused", "busy", "skipped"});
    if (failed)
      log.unsettled.push_back({.key = hold[0].key,
                               .why = fmt::format("the row in line {} may be a failed attempt and "
                                                  "not an acquisition; remove such rows",
                                                  hold[0].at.line)});
    if (hold[0].time != WorldTime{}) holds.push_back(std::move(hold));
  }
  // Sort the holds first, so that a release precedes the next acquisition at the same time.
  sort_stably_by(holds, [](const auto& hold) { return std::pair(hold[0].time, hold[1].time); });
  std::map<std::string, std::pair<WorldTime, std::string>> starts;  // the last one, by lock
  for (auto& hold : holds) {
    const auto [time, owner] =
        std::exchange(starts[hold[0].key], {hold[0].time, owner_of(hold[0])});
    if (time == hold[0].time && owner != owner_of(hold[0]) && !hold[0].shared &&
        log.ambiguities.empty()) {
      log.ambiguities.push_back(
          fmt::format("the acquisition in line {} has the same time as another one, so the times "
                      "are too coarse to order them",
                      hold[0].at.line));
    }
    for (LockEvent& event : hold) {
      if (event.time != WorldTime{}) log.events.push_back(std::move(event));
    }
  }
  sort_stably_by(log.events, &LockEvent::time);
  return log;
}

}  // namespace lockstep
