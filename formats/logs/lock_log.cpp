#include "formats/logs/lock_log.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <set>

#include "formats/history/detect.hpp"
#include "formats/logs/heuristics/lock_words.hpp"
#include "formats/logs/heuristics/name_boundaries.hpp"
#include "formats/logs/last_activity.hpp"
#include "formats/logs/line_shapes.hpp"
#include "formats/logs/newest_first.hpp"
#include "formats/logs/records/export_columns.hpp"
#include "formats/logs/records/json_record.hpp"
#include "formats/logs/records/log_line.hpp"
#include "formats/logs/records/query_results.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/logs/records/xml_events.hpp"
#include "formats/syntax/text_lines.hpp"
#include "formats/text/decoding.hpp"

namespace lockstep {
namespace {

constexpr std::size_t detection_bytes = 65536;
constexpr std::size_t max_line_bytes = 1 << 20;
constexpr std::size_t prefix_bytes = 200;
constexpr std::size_t chunk_bytes = 1 << 20;  // for streaming

/// .NET's console logger indents a message below its prefix line. java.util.logging starts the
/// message line with the level.
bool continues_an_entry(std::string_view line) {
  return line.starts_with(' ') || line.starts_with('\t') || line.starts_with("INFO: ") ||
         line.starts_with("FINE: ") || line.starts_with("WARNING: ") ||
         line.starts_with("SEVERE: ");
}

class LogReader {
 public:
  LogReader(std::span<const LinePattern> patterns, const WordAliases& words,
            std::span<const UserField> fields = {})
      : patterns_(patterns), words_(words), fields_(fields) {}

  void read_line(const PlacedText& line) {
    if (columns_ != nullptr) return read_row(line);
    if (line.text.size() > max_line_bytes) return;
    if (line.text.starts_with("    ") && add_field(line.text)) return;
    expect_fields_ = false;
    if (activity_ != nullptr) return read_entry(read_log_line(line.text, line.at), line.text);
    if (!patterns_.empty()) {
      for (const LinePattern& pattern : patterns_) {
        if (const std::optional<LinePattern::ParsedLine> parsed = pattern.read(line)) {
          add(parsed->event, parsed->utc_offset_minutes, line.text);
          return;
        }
      }
      return;
    }
    const bool continuation = continues_an_entry(line.text);
    if (!continuation) prefix_ = line.text.substr(0, prefix_bytes);
    if (!words_.empty() || !fields_.empty() || (continuation && may_mention_locks(line.text))) {
      LogRecord record = read_log_line(line.text, line.at);
      if (continuation && !record.time) inherit_prefix(record);
      read_entry(record, line.text);
      return;
    }
    if (std::optional<LineShapeCache::ParsedLine> parsed = shapes_.lookup(line)) {
      if (parsed->event) add(std::move(*parsed->event), parsed->utc_offset_minutes, line.text);
      return;
    }
    std::optional<LockEvent> event;
    if (may_mention_locks(line.text)) {
      const LogRecord record = read_log_line(line.text, line.at);
      // A cached shape can hold only one event.
      if (!record.more_keys.empty()) return read_entry(record, line.text);
      event = parse_lock_event(record);
      if (event) add(*event, utc_offset_of(record), record.text.empty() ? line.text : record.text);
    }
    shapes_.insert(line, event);
  }

  /// Reads one element of a large JSON array.
  void read_object(const PlacedText& object) {
    streamable_ = streamable_ && object.text.size() <= max_line_bytes;
    read_cached(object, [&] { return read_json_record(object); });
  }

  /// `cells` looks up the fields of a table row, which has no raw text to search.
  void read_entry(const LogRecord& record, std::string_view text, const FieldValues& cells = {}) {
    if (fields_.empty()) return add_record(record, text);
    LogRecord overridden = record;
    const UserField* missing = apply_user_fields(overridden, fields_, [&](std::string_view name) {
      const std::optional<std::string_view> cell = cells ? cells(name) : std::nullopt;
      return cell ? cell : find_field_value(text.empty() ? record.text : text, name);
    });
    const std::size_t before = log_.events.size();
    add_record(overridden, text);
    const bool acquired =
        log_.events.size() > before && log_.events.back().act == LockAct::acquired;
    if (missing == nullptr || !acquired || !log_.ambiguities.empty()) return;
    log_.ambiguities.push_back(
        fmt::format("\"{:.80}\" in line {} has no field {}, which --field names", record.text,
                    record.at.line, missing->name));
  }

  void add_record(const LogRecord& record, std::string_view text) {
    if (activity_ != nullptr) {
      activity_->observe(record);
      return;
    }
    const std::optional<LockEvent> event =
        words_.empty() ? parse_lock_event(record) : translated_event(record);
    if (!event) return;
    add(*event, utc_offset_of(record), record.text.empty() ? text : record.text);
    for (const std::string& key : record.more_keys) {
      LockEvent other = *event;
      other.key = key;
      add(std::move(other), utc_offset_of(record), record.text);
    }
  }

  LockLog& log() { return log_; }

  /// Starts the second pass, in which lines only show when owners were still alive.
  void track_activity(LastActivity& activity) { activity_ = &activity; }

  /// Treats all further lines as rows of this table.
  void read_rows_of(const ExportColumns& columns) { columns_ = &columns; }

  /// Sends events to the filter instead of the log.
  void stream_to(RegularHoldFilter& filter) { filter_ = &filter; }
  /// False once the reader has seen input that requires reading the whole file at once.
  bool is_streamable() const { return streamable_; }

 private:
  static std::optional<int> utc_offset_of(const LogRecord& record) {
    return record.time ? record.time->utc_offset_minutes : std::nullopt;
  }

  /// Calls `read` only if the entry's shape is not in the cache.
  template <class Read>
  void read_cached(const PlacedText& entry, Read read) {
    if (activity_ == nullptr) {
      if (std::optional<LineShapeCache::ParsedLine> parsed = shapes_.lookup(entry)) {
        if (parsed->event) add(std::move(*parsed->event), parsed->utc_offset_minutes, entry.text);
        return;
      }
    }
    const std::optional<LogRecord> record = read();
    if (!record) return;
    if (activity_ != nullptr || !record->more_keys.empty()) return add_record(*record, entry.text);
    const std::optional<LockEvent> event = parse_lock_event(*record);
    if (event)
      add(*event, utc_offset_of(*record), record->text.empty() ? entry.text : record->text);
    shapes_.insert(entry, event);
  }

  /// A row with a multi-line cell cannot be streamed.
  void read_row(const PlacedText& line) {
    if (line.at.byte <= columns_->header().byte) return;
    read_cached(line, [&]() -> std::optional<LogRecord> {
      TableRows rows(line.text, columns_->separator());
      const FileResult<std::span<const Cell>> cells = rows.next();
      streamable_ = streamable_ && cells.has_value();
      if (!cells || cells->empty()) return std::nullopt;
      LogRecord record = unwrap_message(std::move(columns_->read(*cells).record()));
      record.at = line.at;
      return record;
    });
  }

  /// A continuation line takes its time, host and thread from the line that began the entry.
  void inherit_prefix(LogRecord& record) const {
    const LogRecord prefix = read_log_line(prefix_, record.at);
    record.time = prefix.time;
    if (record.host.empty()) record.host = prefix.host;
    if (record.who.empty()) record.who = prefix.who;
  }

  void add(LockEvent event, std::optional<int> utc_offset_minutes, std::string_view text) {
    if (event.time != WorldTime{} && !log_.utc_offset_minutes)
      log_.utc_offset_minutes = utc_offset_minutes.value_or(0);
    LineExample& example = log_.examples[event.act];
    if (++example.count == 1) {
      example.event = filter_ == nullptr ? log_.events.size() : event.at.byte;
      example.text = text.substr(0, std::min<std::size_t>(text.find('\n'), 100));
    }
    expect_fields_ = true;
    if (event.act == LockAct::acquired) report_semaphore(event, text);
    if (filter_ == nullptr) {
      log_.events.push_back(std::move(event));
    } else {
      streamable_ = streamable_ && !may_end_in_a_lease(event.key) && filter_->add(std::move(event));
    }
  }

  /// A semaphore may have as many holders as permits, and the log does not give that number.
  void report_semaphore(const LockEvent& event, std::string_view text) {
    if (text.find("emaphore") == std::string_view::npos ||
        event.key.find(" permit ") != std::string::npos || !semaphores_.insert(event.key).second) {
      return;
    }
    streamable_ = false;
    log_.unsettled.push_back(
        {.key = event.key,
         .why = (event.key.empty() ? "the lock" : event.key) +
                " is a semaphore, which several may hold: add --model semaphore --permits 2, or "
                "whatever it has"});
  }

  /// pino-pretty prints an entry's fields on the following lines: `    lock: "orders"`.
  bool add_field(std::string_view line) {
    const std::size_t begin = line.find_first_not_of(' ');
    const std::size_t sign = line.find(": ", begin);
    if (!expect_fields_ || sign == std::string_view::npos) return false;
    const std::string_view name = line.substr(begin, sign - begin);
    if (name.find_first_of(" \t.(") != std::string_view::npos) return false;
    streamable_ = false;
    if (log_.events.empty()) return true;
    std::string_view value = line.substr(sign + 2);
    if (value.size() > 1 && value.front() == '"' && value.back() == '"') {
      value = value.substr(1, value.size() - 2);
    }
    RecordFields fields;
    fields.take(name, value);
    const LogRecord& record = fields.record();
    LockEvent& event = log_.events.back();
    if (event.key.empty()) event.key = record.key;
    if (event.host.empty()) event.host = record.host;
    if (record.is_owner) event.who = record.who;
    return true;
  }

  std::optional<LockEvent> translated_event(LogRecord record) const {
    bool replaced = false;
    for (const auto& [alias, replacement] : words_) {
      for (std::size_t at = 0; (at = record.text.find(alias, at)) != std::string::npos;) {
        record.text.replace(at, alias.size(), replacement);
        at += replacement.size();
        replaced = true;
      }
    }
    return parse_lock_event(record, replaced);
  }

  std::span<const LinePattern> patterns_;
  const WordAliases& words_;
  std::span<const UserField> fields_;
  LineShapeCache shapes_;
  const ExportColumns* columns_ = nullptr;
  std::string prefix_;  // of the last line that began an entry
  LockLog log_;
  LastActivity* activity_ = nullptr;
  RegularHoldFilter* filter_ = nullptr;
  bool streamable_ = true;
  std::set<std::string> semaphores_;
  bool expect_fields_ = false;  // the next lines may add fields to the last event
};

void read_export(std::string_view text, const ExportColumns& columns, LogReader& reader) {
  TableRows rows(text.substr(columns.header().byte), columns.separator());
  for (bool header = true;; header = false) {
    const FileResult<std::span<const Cell>> row = rows.next();
    if (!row || row->empty()) return;
    if (header) continue;
    reader.read_entry(unwrap_message(std::move(columns.read(*row).record())), {},
                      [&](std::string_view name) { return columns.cell(*row, name); });
  }
}

void read_whole_log(std::string_view text, bool by_patterns, LogReader& reader) {
  const auto on_entry = [&](const LogRecord& entry, std::string_view fields) {
    reader.read_entry(entry, fields);
  };
  if (!by_patterns && read_query_results(text, on_entry)) return;
  if (!by_patterns && is_json_document(text)) {
    JsonObjects objects(text);
    objects.enter_list();
    while (true) {
      const std::optional<PlacedText> object = objects.next().value_or(std::nullopt);
      if (!object) return;
      if (const auto record = read_json_record(*object)) reader.read_entry(*record, object->text);
    }
  }
  if (!by_patterns && is_xml_event_log(text)) {
    XmlEvents events(text);
    while (const auto event = events.next()) reader.read_entry(event->record, event->text);
    return;
  }
  if (const auto columns = by_patterns ? std::nullopt : ExportColumns::detect(text)) {
    read_export(text, *columns, reader);
    return;
  }
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) reader.read_line(*line);
}

bool begins_as_list(std::string_view text) {
  return is_json_document(text) && text[text.find_first_not_of(" \t\r\n")] == '[' &&
         !read_query_results(text, [](const LogRecord&, std::string_view) {});
}

/// Whether the text starts like an application log: text lines, table rows or a JSON array.
bool begins_as_long_log(std::string_view text) {
  const FileResult<HistoryFormat> format = detect_history(text);
  const bool history = format && begins_with_operation(*format, text);
  return !history && !decode_text(text) && detect_log_kind(text) == nullptr &&
         (is_json_document(text) ? begins_as_list(text) : starts_like_log(text));
}

/// Streams a file's lines to the reader, starting at `at`. Returns false if the reader cannot
/// stream them, or if they need decoding first (formats/text/decoding.hpp).
bool read_lines(const std::filesystem::path& path, Place at, LogReader& reader) {
  std::ifstream in(path, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(at.byte));
  std::string text;
  std::size_t rest = 0;  // bytes of an incomplete line
  for (bool at_end = false; !at_end;) {
    text.resize(rest + chunk_bytes);
    in.read(text.data() + rest, static_cast<std::streamsize>(chunk_bytes));
    at_end = in.gcount() == 0;
    text.resize(rest + static_cast<std::size_t>(in.gcount()));
    const std::size_t complete = at_end ? text.size() : text.rfind('\n') + 1;
    const std::string_view lines_here = std::string_view(text).substr(0, complete);
    if (normalize_lines(lines_here) || text.size() - complete > 64 * chunk_bytes) return false;
    TextLines lines(lines_here);
    std::size_t count = 0;
    while (std::optional<PlacedText> line = lines.next()) {
      count = line->at.line;
      line->at.line += at.line - 1;
      line->at.byte += at.byte;
      reader.read_line(*line);
    }
    if (!reader.is_streamable()) return false;
    at.line += count;
    at.byte += complete;
    rest = text.size() - complete;
    text.erase(0, complete);
  }
  return true;
}

/// Like read_lines, but for the objects of a JSON array.
bool read_objects(const std::filesystem::path& path, Place at, LogReader& reader) {
  std::ifstream in(path, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(at.byte));
  std::string text;
  while (true) {
    const std::size_t rest = text.size();  // bytes of an incomplete object
    text.resize(rest + chunk_bytes);
    in.read(text.data() + rest, static_cast<std::streamsize>(chunk_bytes));
    text.resize(rest + static_cast<std::size_t>(in.gcount()));
    JsonObjects objects(text, at);
    std::size_t complete = 0;
    FileResult<std::optional<PlacedText>> object = objects.next();
    for (; const std::optional<PlacedText> one = object.value_or(std::nullopt);
         object = objects.next()) {
      reader.read_object(*one);
      complete = objects.at();
      at = objects.here();
    }
    const bool plain = !normalize_lines(std::string_view(text).substr(0, complete));
    if (!plain || !reader.is_streamable() || text.size() - complete > 2 * chunk_bytes) return false;
    if (in.gcount() == 0) return object.has_value();
    text.erase(0, complete);
  }
}

}  // namespace

const LogKind* detect_log_kind(std::string_view text) {
  static constexpr auto kinds = std::to_array<LogKind>({
#define LOCKSTEP_KIND(name, detect, read) {name, detect, read},
      LOCKSTEP_LOG_KINDS(LOCKSTEP_KIND)
#undef LOCKSTEP_KIND
  });
  const std::string_view beginning = text.substr(0, detection_bytes);
  for (const LogKind& kind : kinds) {
    if (kind.detect(beginning)) return &kind;
  }
  return nullptr;
}

LockLog read_lock_log(std::string_view text, std::span<const LinePattern> patterns,
                      const WordAliases& words, std::span<const UserField> fields) {
  const LogKind* kind = patterns.empty() ? detect_log_kind(text) : nullptr;
  if (kind != nullptr) return kind->read(text);
  LogReader reader(patterns, words, fields);
  read_whole_log(text, !patterns.empty(), reader);
  LockLog log = std::move(reader.log());
  reverse_if_newest_first(log);
  LastActivity activity(log.events);
  if (!activity.has_open_holds()) return log;
  reader.track_activity(activity);
  read_whole_log(text, !patterns.empty(), reader);
  for (LockEvent& event : activity.events()) log.events.push_back(std::move(event));
  return log;
}

std::optional<LongLog> read_long_log(const std::filesystem::path& path, std::uintmax_t min_bytes) {
  std::error_code problem;
  if (!std::filesystem::is_regular_file(path, problem)) return std::nullopt;
  if (std::filesystem::file_size(path, problem) < min_bytes) return std::nullopt;
  std::string beginning(std::size_t{1} << 20, '\0');
  std::ifstream in(path, std::ios::binary);
  in.read(beginning.data(), static_cast<std::streamsize>(beginning.size()));
  beginning.resize(static_cast<std::size_t>(in.gcount()));
  if (!begins_as_long_log(beginning)) return std::nullopt;
  const WordAliases words;
  LogReader reader({}, words);
  RegularHoldFilter filter;
  reader.stream_to(filter);
  const bool list = begins_as_list(beginning);
  const auto read_from = list ? read_objects : read_lines;
  const std::optional<ExportColumns> columns =
      list ? std::nullopt : ExportColumns::detect(beginning);
  if (columns) reader.read_rows_of(*columns);
  if (!read_from(path, {1, 1, 0}, reader)) return std::nullopt;
  LongLog read{std::move(reader.log())};
  LockLog& log = read.log;
  std::optional<std::vector<LockEvent>> kept_events = filter.finish();
  if (!kept_events || kept_events->empty()) return std::nullopt;
  log.events = std::move(*kept_events);
  read.left_out = filter.left_out();
  for (auto& [act, example] : log.examples) {
    const auto at = std::ranges::find_if(
        log.events, [&](const LockEvent& event) { return event.at.byte == example.event; });
    example.event = static_cast<std::size_t>(at - log.events.begin());
  }
  LastActivity activity(log.events);
  if (!activity.has_open_holds()) return read;
  reader.track_activity(activity);
  if (!read_from(path, activity.first_open_hold(), reader)) return std::nullopt;
  for (LockEvent& event : activity.events()) log.events.push_back(std::move(event));
  return read;
}

}  // namespace lockstep
