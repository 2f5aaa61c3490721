// Reads snapshots of PostgreSQL's pg_locks view: psql output, printed once or repeatedly with
// \watch, or CSV. A snapshot lists the holders at one instant
// (postgresql.org/docs/current/view-pg-locks.html).
#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "formats/logs/log_kinds.hpp"
#include "formats/syntax/table_rows.hpp"
#include "formats/syntax/text_lines.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {
namespace {

using Row = std::map<std::string, std::string, std::less<>>;

std::string cell(const Row& row, std::string_view name) {
  const auto found = row.find(name);
  return found == row.end() ? std::string() : found->second;
}

/// Advisory locks are named by their numbers, and other locks by their relation or row. Returns an
/// empty name for the lock that every transaction holds on itself.
std::string lock_name_of(const Row& row) {
  const std::string objid = cell(row, "objid");
  if (cell(row, "locktype") == "advisory" || !objid.empty()) {
    const std::string classid = cell(row, "classid");
    return classid.empty() || classid == "0" ? objid : classid + "," + objid;
  }
  std::string name;
  for (const char* part : {"relation", "page", "tuple"}) {
    const std::string value = cell(row, part);
    if (!value.empty()) name += (name.empty() ? "" : ",") + value;
  }
  return name;
}

/// Locks in all other modes can have several holders.
bool is_exclusive(const Row& row) {
  const std::string mode = cell(row, "mode");
  return mode.empty() || mode == "ExclusiveLock" || mode == "AccessExclusiveLock";
}

/// Compares consecutive snapshots. A new row is an acquisition, and a missing row is a release.
class SnapshotDiffer {
 public:
  explicit SnapshotDiffer(LockLog& log) : log_(log) {}

  void begin() {
    end();
    open_ = true;
  }
  /// Sets the time of the rows that follow.
  void set_time(const Timestamp& clock) {
    now_ = WorldTime(Duration(clock.ns));
    log_.utc_offset_minutes = clock.utc_offset_minutes.value_or(0);
  }
  void add_row(const Row& row, Place at) {
    if (const auto clock = parse_timestamp(cell(row, row.contains("now") ? "now" : "ts"))) {
      // Several snapshots may share one header.
      if (has_rows_ && WorldTime(Duration(clock->ns)) != now_) begin();
      set_time(*clock);
    }
    has_rows_ = true;
    const std::string granted = cell(row, "granted");
    const bool holds = granted == "t" || granted == "true";
    if (!holds || !is_exclusive(row) || lock_name_of(row).empty()) return;
    LockEvent event{.act = LockAct::acquired,
                    .time = now_,
                    .who = "session " + cell(row, "pid"),
                    .key = lock_name_of(row),
                    .at = at};
    seen_.insert_or_assign({event.who, event.key}, std::move(event));
  }
  void end() {
    if (!open_) return;
    for (auto& [name, event] : held_) {
      if (seen_.count(name) != 0) continue;
      event.act = LockAct::released;
      event.time = now_;
      log_.events.push_back(event);
    }
    for (const auto& [name, event] : seen_) {
      if (held_.count(name) == 0) log_.events.push_back(event);
    }
    held_ = std::exchange(seen_, {});
    open_ = has_rows_ = false;
  }

 private:
  using Held = std::map<std::pair<std::string, std::string>, LockEvent>;

  LockLog& log_;
  WorldTime now_{};
  Held held_;
  Held seen_;
  bool open_ = false;
  bool has_rows_ = false;
};

bool is_header(std::string_view line) {
  const auto has = [&](std::string_view name) { return line.find(name) != std::string_view::npos; };
  return has("granted") && has("pid") && (has("locktype") || has("objid"));
}

std::vector<std::string> cells_of(std::string_view line, char separator) {
  TableRows rows(line, separator);
  std::vector<std::string> cells;
  const FileResult<std::span<const Cell>> row = rows.next();
  if (!row) return cells;
  for (const Cell& one : *row) cells.emplace_back(one.text);
  return cells;
}

/// Reads tables, and the records of psql's expanded display, which has one line per column.
class ViewReader {
 public:
  explicit ViewReader(LockLog& log) : snapshots_(log) {}

  void read(const PlacedText& line) {
    const std::string_view text = line.text;
    if (is_header(text)) {
      separator_ = detect_separator(text);
      names_ = cells_of(text, separator_);
      return snapshots_.begin();
    }
    const std::vector<std::string> cells = cells_of(text, separator_);
    if (text.starts_with("-[ RECORD ")) {
      end_record();
      if (text.starts_with("-[ RECORD 1 ]")) snapshots_.begin();
      record_at_ = line.at;
    } else if (record_at_ && cells.size() == 2) {
      record_[cells[0]] = cells[1];
    } else if (!names_.empty() && cells.size() == names_.size()) {
      Row row;
      for (std::size_t i = 0; i < cells.size(); ++i) row[names_[i]] = cells[i];
      snapshots_.add_row(row, line.at);
    } else if (text.starts_with("(0 rows)")) {
      end_record();
      snapshots_.begin();
    } else if (const auto clock = parse_timestamp(
                   text.substr(std::min(text.find_first_not_of(' '), text.size())))) {
      end();  // this line is the title of the next snapshot
      snapshots_.set_time(*clock);
    }
  }

  void end() {
    end_record();
    snapshots_.end();
  }

 private:
  void end_record() {
    if (record_at_) snapshots_.add_row(std::exchange(record_, {}), *record_at_);
    record_at_.reset();
  }

  SnapshotDiffer snapshots_;
  std::vector<std::string> names_;
  char separator_ = '|';
  Row record_;
  std::optional<Place> record_at_;
};

}  // namespace

bool is_postgres_locks(std::string_view beginning) {
  if (beginning.find("-[ RECORD 1 ]") != std::string_view::npos) return is_header(beginning);
  TextLines lines(beginning);
  for (int i = 0; i < 20; ++i) {
    const std::optional<PlacedText> line = lines.next();
    if (!line) return false;
    if (is_header(line->text)) return true;
  }
  return false;
}

LockLog read_postgres_locks(std::string_view text) {
  LockLog log;
  ViewReader reader(log);
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) reader.read(*line);
  reader.end();
  return log;
}

}  // namespace lockstep
