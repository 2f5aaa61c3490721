// Reads an application's table with one row per hold: lock, owner, start time and end time.
#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "core/sorting.hpp"
#include "formats/logs/heuristics/log_tokens.hpp"
#include "formats/logs/lock_log.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/syntax/table_rows.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

struct HoldColumns {
  std::vector<std::string> names;
  std::size_t since = 0;
  std::size_t until = 0;
};

TableRows rows_of_holds(std::string_view text) {
  return TableRows(text, detect_separator(text.substr(0, text.find('\n'))));
}

/// Reads the header row. "start" and "end" are not accepted, because they could describe a call.
/// Expiry columns are not accepted, because an expiry is not a release.
std::optional<HoldColumns> hold_columns(TableRows& rows) {
  const FileResult<std::span<const Cell>> header = rows.next();
  if (!header) return std::nullopt;
  HoldColumns columns{{}, header->size(), header->size()};
  for (const Cell& cell : *header) {
    const std::string name = fold_word(cell.text);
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

/// Returns the row's acquisition and release. An event's time is zero if it cannot be parsed.
std::array<LockEvent, 2> parse_hold(std::span<const Cell> row, const HoldColumns& columns,
                                    LockLog& log) {
  RecordFields fields;
  for (std::size_t i = 0; i < std::min(row.size(), columns.names.size()); ++i) {
    fields.take(columns.names[i], row[i].text);
  }
  const LogRecord& record = fields.record();
  const auto event = [&](LockAct act, std::size_t column) {
    LockEvent one{.act = act,
                  .host = record.host,
                  .who = record.who,
                  .key = record.key,
                  .token = record.token,
                  .at = row.front().at};
    if (one.key.empty()) one.key = record.name.empty() ? record.entity : record.name;
    const auto time = column < row.size() ? parse_timestamp(row[column].text) : std::nullopt;
    if (!time) return one;
    one.time = WorldTime(Duration(time->ns));
    one.open = time->open;
    if (!log.utc_offset_minutes) log.utc_offset_minutes = time->utc_offset_minutes.value_or(0);
    return one;
  };
  return {event(LockAct::acquired, columns.since), event(LockAct::released, columns.until)};
}

}  // namespace

bool is_hold_table(std::string_view text) {
  TableRows rows = rows_of_holds(text);
  return hold_columns(rows).has_value();
}

LockLog read_hold_table(std::string_view text) {
  LockLog log;
  TableRows rows = rows_of_holds(text);
  const std::optional<HoldColumns> columns = hold_columns(rows);
  if (!columns) return log;
  std::vector<std::array<LockEvent, 2>> holds;
  bool complete = true;
  for (;;) {
    const FileResult<std::span<const Cell>> row = rows.next();
    complete = complete && row.has_value();
    if (!row || row->empty()) break;
    if (std::ranges::all_of(*row, [](const Cell& cell) { return cell.text.empty(); })) continue;
    std::array<LockEvent, 2> hold = parse_hold(*row, *columns, log);
    const bool timed = hold[0].time != WorldTime{};
    complete = complete && timed;
    if (timed) holds.push_back(std::move(hold));
  }
  if (!complete)
    log.ambiguities.emplace_back("not every row of the table tells when its hold began");
  // Sort the holds first, so that a release precedes the next acquisition at the same time.
  sort_stably_by(holds, [](const auto& hold) { return std::pair(hold[0].time, hold[1].time); });
  for (auto& hold : holds) {
    for (LockEvent& event : hold) {
      if (event.time != WorldTime{}) log.events.push_back(std::move(event));
    }
  }
  sort_stably_by(log.events, &LockEvent::time);
  return log;
}

}  // namespace lockstep
