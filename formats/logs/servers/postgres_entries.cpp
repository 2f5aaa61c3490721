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

/// What csvlog and jsonlog have in fields. Their detail is an entry of its own in the plain log.
struct EntryFields {
  std::string_view time, process, database, severity, message, detail;
};

void add_fields(Entries& entries, const EntryFields& fields, Place at) {
  const std::optional<ClockText> time = read_clock(fields.time);
  if (!time) return;
  const auto add = [&](std::string_view severity, std::string_view text) {
    entries.push_back({*time, std::string(fields.process), std::string(fields.database),
                       std::string(severity).append(":  ").append(text), at});
  };
  add(fields.severity, fields.message);
  if (!fields.detail.empty()) add("DETAIL", fields.detail);
}

/// False where it is not csvlog, which has no heading, and 23 columns or more.
bool read_csvlog(std::string_view log, Entries& entries) {
  constexpr std::size_t fewest_columns = 23;
  TableRows rows(log);
  for (auto row = rows.next(); row && row->size() >= fewest_columns; row = rows.next()) {
    const std::span<const Cell> cell = *row;
    add_fields(
        entries,
        {cell[0].text, cell[3].text, cell[2].text, cell[11].text, cell[13].text, cell[14].text},
        cell[0].at);
  }
  return !entries.empty();
}

/// False where the line is not of jsonlog.
bool read_jsonlog(const PlacedText& line, Entries& entries) {
  if (!line.text.starts_with("{\"timestamp\"")) return false;
  const FileResult<PlacedJson> object = read_placed_json(line.text);
  const PlacedJson* pid = object ? object->find("pid") : nullptr;
  if (pid == nullptr) return false;
  const auto text = [&](std::string_view name) {
    const PlacedJson* field = object->find(name);
    return field == nullptr ? std::string_view() : std::string_view(field->text);
  };
  const std::string process = std::to_string(pid->whole);
  add_fields(entries,
             {text("timestamp"), process, text("dbname"), text("error_severity"), text("message"),
              text("detail")},
             line.at);
  return true;
}

/// %p stands in the first brackets that have a number alone. Those behind it count its lines.
std::string_view process_in(std::string_view head) {
  for (std::size_t at = 0; (at = head.find('[', at)) != std::string_view::npos;) {
    const std::size_t end = head.find_first_not_of("0123456789", ++at);
    if (end > at && end < head.size() && head[end] == ']') return head.substr(at, end - at);
  }
  return {};
}

/// Of "job@erp" and "db=erp,user=job".
std::string_view database_in(std::string_view head) {
  for (const std::string_view sign : {"db=", "database=", "@"}) {
    const std::size_t at = head.find(sign);
    if (at == std::string_view::npos) continue;
    const std::string_view name = head.substr(at + sign.size());
    const std::string_view whole = name.substr(0, name.find_first_of(" ,;:]"));
    if (!whole.empty() && whole[0] != '[') return whole;
  }
  return {};
}

void read_plain(const PlacedText& line, Entries& entries) {
  if (line.text.starts_with('\t') && !entries.empty()) {  // a further line of a statement
    entries.back().text.append("\n").append(line.text);
    return;
  }
  const LogRecord record = read_log_line(line.text, line.at);
  if (!record.time) return;
  const std::string_view head = line.text.substr(0, line.text.find(":  "));
  const std::string_view process = process_in(head);
  entries.push_back({*record.time, process.empty() ? record.who : std::string(process),
                     std::string(database_in(head)), std::string(line.text), line.at});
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
