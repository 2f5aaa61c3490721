// A table with a row for each hold, as applications keep one: lock, owner, since when, until when.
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
  return TableRows(text, separator_of(text.substr(0, text.find('\n'))));
}

/// Reads the headings. "start" and "end" may as well be those of a call, and an expiry is no
/// release.
std::optional<HoldColumns> hold_columns(TableRows& rows) {
  const FileResult<std::span<const Cell>> header = rows.next();
  if (!header) return std::nullopt;
  HoldColumns columns{{}, header->size(), header->size()};
  for (const Cell& cell : *header) {
    const std::string name = plain_word(cell.text);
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

/// Its two events; one whose time can't be read has none.
std::array<LockEvent, 2> hold_in(std::span<const Cell> row, const HoldColumns& columns,
                                 LockLog& log) {
  RecordFields fields;
  for (std::size_t i = 0; i < std::min(row.size(), columns.names.size()); ++i) {
    fields.take(columns.names[i], row[i].text);
  }
  const LogRecord& told = fields.record();
  const auto event = [&](LockAct act, std::size_t column) {
    LockEvent one{.act = act,
                  .host = told.host,
                  .who = told.who,
                  .key = told.key,
                  .token = told.token,
                  .at = row.front().at};
    if (one.key.empty()) one.key = told.name.empty() ? told.thing : told.name;
    const auto time = column < row.size() ? read_clock(row[column].text) : std::nullopt;
    if (!time) return one;
    one.time = WorldTime(Duration(time->ns));
    one.open = time->open;
    if (!log.east) log.east = time->east.value_or(0);
    return one;
  };
  return {event(LockAct::takes, columns.since), event(LockAct::lets_go, columns.until)};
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
  bool whole = true;
  for (;;) {
    const FileResult<std::span<const Cell>> row = rows.next();
    whole = whole && row.has_value();
    if (!row || row->empty()) break;
    if (std::ranges::all_of(*row, [](const Cell& cell) { return cell.text.empty(); })) continue;
    std::array<LockEvent, 2> hold = hold_in(*row, *columns, log);
    const bool timed = hold[0].time != WorldTime{};
    whole = whole && timed;
    if (timed) holds.push_back(std::move(hold));
  }
  if (!whole) log.doubts.emplace_back("not every row of the table tells when its hold began");
  // By their beginnings first, so that a hold which ends as the next begins is over by then.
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
