#include "formats/logs/servers/postgres_entries.hpp"

#include <optional>
#include <utility>

#include "core/sorting.hpp"
#include "formats/logs/records/log_line.hpp"
#include "formats/syntax/placed_json.hpp"
#include "formats/syntax/table_rows.hpp"
#include "formats/syntax/text_lines.hpp"

namespace lockstep {
namespace {

using Entries = std::vector<PostgresEntry>;

/// The fields of a csvlog or jsonlog entry. `detail` becomes a separate entry, as in the plain log.
struct EntryFields {
  std::string_view time, process, database, severity, message, detail;
};

void add_fields(Entries& entries, const EntryFields& fields, Place at) {
  const std::optional<Timestamp> time = parse_timestamp(fields.time);
  if (!time) return;
  const auto add = [&](std::string_view severity, std::string_view text) {
    entries.push_back({*time, std::string(fields.process), std::string(fields.database),
                       std::string(severity).append(":  ").append(text), at});
  };
  add(fields.severity, fields.message);
  if (!fields.detail.empty()) add("DETAIL", fields.detail);
}

/// Returns false if the log is not a csvlog, which has no header and at least 23 columns.
bool read_csvlog(std::string_view log, Entries& entries) {
  constexpr std::size_t min_columns = 23;
  TableRows rows(log);
  for (auto row = rows.next(); row && row->size() >= min_columns; row = rows.next()) {
    const std::span<const Cell> cell = *row;
    add_fields(
        entries,
        {cell[0].text, cell[3].text, cell[2].text, cell[11].text, cell[13].text, cell[14].text},
        cell[0].at);
  }
  return !entries.empty();
}

/// Returns false if the line is not a jsonlog entry.
bool read_jsonlog(const PlacedText& line, Entries& entries) {
  if (!line.text.starts_with("{\"timestamp\"")) return false;
  const FileResult<PlacedJson> object = read_placed_json(line.text);
  if (!object || object->find("pid") == nullptr) return false;
  const auto text = [&](std::string_view name) { return std::string_view((*object)[name].text); };
  add_fields(entries,
             {text("timestamp"), text("pid"), text("dbname"), text("error_severity"),
              text("message"), text("detail")},
             line.at);
  return true;
}

/// The process ID (%p) is in the first brackets that contain only a number. Later brackets contain
/// line counters.
std::string_view find_pid(std::string_view prefix) {
  for (std::size_t at = 0; (at = prefix.find('[', at)) != std::string_view::npos;) {
    const std::size_t end = prefix.find_first_not_of("0123456789", ++at);
    if (end > at && end < prefix.size() && prefix[end] == ']') return prefix.substr(at, end - at);
  }
  return {};
}

/// Returns "erp" for "job@erp" and for "db=erp,user=job".
std::string_view find_database(std::string_view prefix) {
  for (const std::string_view marker : {"db=", "database=", "@"}) {
    const std::size_t at = prefix.find(marker);
    if (at == std::string_view::npos) continue;
    const std::string_view name = prefix.substr(at + marker.size());
    const std::string_view whole = name.substr(0, name.find_first_of(" ,;:]"));
    if (!whole.empty() && whole[0] != '[') return whole;
  }
  return {};
}

void read_plain(const PlacedText& line, Entries& entries) {
  if (line.text.starts_with('\t') && !entries.empty()) {  // a continuation line
    entries.back().text.append("\n").append(line.text);
    return;
  }
  const LogRecord record = read_log_line(line.text, line.at);
  if (!record.time) return;
  const std::string_view prefix = line.text.substr(0, line.text.find(":  "));
  const std::string_view process = find_pid(prefix);
  entries.push_back({*record.time, process.empty() ? record.who : std::string(process),
                     std::string(find_database(prefix)), std::string(line.text), line.at});
}

}  // namespace

std::vector<PostgresEntry> postgres_entries(std::string_view log) {
  Entries entries;
  if (!read_csvlog(log, entries)) {
    TextLines lines(log);
    while (const std::optional<PlacedText> line = lines.next()) {
      if (!read_jsonlog(*line, entries)) read_plain(*line, entries);
    }
  }
  const auto time_of = [](const PostgresEntry& entry) { return entry.time.ns; };
  sort_stably_by(entries, time_of);
  return entries;
}

}  // namespace lockstep
