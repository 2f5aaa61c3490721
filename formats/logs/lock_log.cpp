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
#include "formats/text/decoding.hpp"
#include "formats/syntax/text_lines.hpp"

namespace lockstep {
namespace {

constexpr std::size_t beginning_bytes = 65536;
constexpr std::size_t longest_log_line = 1 << 20;
constexpr std::size_t head_bytes = 200;
constexpr std::size_t piece_bytes = 1 << 20;  // of a long file, read at once

/// .NET's console indents a message below its head; java.util.logging puts the level before it.
bool continues_an_entry(std::string_view line) {
  return line.starts_with(' ') || line.starts_with('\t') || line.starts_with("INFO: ") ||
         line.starts_with("FINE: ") || line.starts_with("WARNING: ") ||
         line.starts_with("SEVERE: ");
}

class LogReader {
 public:
  LogReader(std::span<const LinePattern> patterns, const OwnWords& words,
            std::span<const OwnField> fields = {})
      : patterns_(patterns), words_(words), fields_(fields) {}

  void line(const PlacedText& line) {
    if (columns_ != nullptr) return row(line);
    if (line.text.size() > longest_log_line) return;
    if (line.text.starts_with("    ") && add_field(line.text)) return;
    may_go_on_ = false;
    if (last_ != nullptr) return entry(read_log_line(line.text, line.at), line.text);
    if (!patterns_.empty()) {
      for (const LinePattern& pattern : patterns_) {
        if (const std::optional<LinePattern::Told> told = pattern.read(line)) {
          add(told->event, told->east, line.text);
          return;
        }
      }
      return;
    }
    const bool below = continues_an_entry(line.text);
    if (!below) head_ = line.text.substr(0, head_bytes);
    if (!words_.empty() || !fields_.empty() || (below && may_tell_of_locks(line.text))) {
      LogRecord record = read_log_line(line.text, line.at);
      if (below && !record.time) take_head(record);
      entry(record, line.text);
      return;
    }
    if (std::optional<LineShapes::Told> told = shapes_.recall(line)) {
      if (told->event) add(std::move(*told->event), told->east, line.text);
      return;
    }
    std::optional<LockEvent> event;
    if (may_tell_of_locks(line.text)) {
      const LogRecord record = read_log_line(line.text, line.at);
      if (!record.more_keys.empty()) return entry(record, line.text);  // a shape tells one event
      event = lock_event_in(record);
      if (event) add(*event, east_of(record), record.text.empty() ? line.text : record.text);
    }
    shapes_.learn(line, event);
  }

  /// Of a long list in JSON.
  void object(const PlacedText& object) {
    left_ = left_ && object.text.size() <= longest_log_line;
    by_its_shape(object, [&] { return read_json_record(object); });
  }

  /// `cells`: of a row, whose fields don't stand in a text.
  void entry(const LogRecord& record, std::string_view text, const FieldValues& cells = {}) {
    if (fields_.empty()) return hear(record, text);
    LogRecord own = record;
    const OwnField* lacking = take_own_fields(own, fields_, [&](std::string_view name) {
      const std::optional<std::string_view> cell = cells ? cells(name) : std::nullopt;
      return cell ? cell : value_in(text.empty() ? record.text : text, name);
    });
    const std::size_t before = log_.events.size();
    hear(own, text);
    const bool takes = log_.events.size() > before && log_.events.back().act == LockAct::takes;
    if (lacking == nullptr || !takes || !log_.doubts.empty()) return;
    log_.doubts.push_back(fmt::format("\"{:.80}\" in line {} has no field {}, which --field names",
                                      record.text, record.at.line, lacking->name));
  }

  void hear(const LogRecord& record, std::string_view text) {
    if (last_ != nullptr) {
      last_->hear(record);
      return;
    }
    const std::optional<LockEvent> event =
        words_.empty() ? lock_event_in(record) : translated_event(record);
    if (!event) return;
    add(*event, east_of(record), record.text.empty() ? text : record.text);
    for (const std::string& key : record.more_keys) {
      LockEvent other = *event;
      other.key = key;
      add(std::move(other), east_of(record), record.text);
    }
  }

  LockLog& log() { return log_; }

  /// From here on lines tell nothing but that somebody was still there.
  void listen_for(LastLines& last) { last_ = &last; }

  /// From here on lines are rows of this table.
  void read_rows_of(const ExportColumns& columns) { columns_ = &columns; }

  /// Events go there, and not into the log.
  void leave_to(RegularHolds& holds) { holds_ = &holds; }
  /// False where it could not take one.
  bool are_left() const { return left_; }

 private:
  static std::optional<int> east_of(const LogRecord& record) {
    return record.time ? record.time->east : std::nullopt;
  }

  /// Calls `read` only for an entry that is like none before.
  template <class Read>
  void by_its_shape(const PlacedText& entry, Read read) {
    if (last_ == nullptr) {
      if (std::optional<LineShapes::Told> told = shapes_.recall(entry)) {
        if (told->event) add(std::move(*told->event), told->east, entry.text);
        return;
      }
    }
    const std::optional<LogRecord> record = read();
    if (!record) return;
    if (last_ != nullptr || !record->more_keys.empty()) return hear(*record, entry.text);
    const std::optional<LockEvent> event = lock_event_in(*record);
    if (event) add(*event, east_of(*record), record->text.empty() ? entry.text : record->text);
    shapes_.learn(entry, event);
  }

  /// One whose cells go on in the next line needs the table as a whole.
  void row(const PlacedText& line) {
    if (line.at.byte <= columns_->header().byte) return;
    by_its_shape(line, [&]() -> std::optional<LogRecord> {
      TableRows rows(line.text, columns_->separator());
      const FileResult<std::span<const Cell>> cells = rows.next();
      left_ = left_ && cells.has_value();
      if (!cells || cells->empty()) return std::nullopt;
      LogRecord record = read_message(std::move(columns_->read(*cells).record()));
      record.at = line.at;
      return record;
    });
  }

  /// Of a message that stands below the line with its time and its logger.
  void take_head(LogRecord& record) const {
    const LogRecord head = read_log_line(head_, record.at);
    record.time = head.time;
    if (record.host.empty()) record.host = head.host;
    if (record.who.empty()) record.who = head.who;
  }

  void add(LockEvent event, std::optional<int> east, std::string_view text) {
    if (event.time != WorldTime{} && !log_.east) log_.east = east.value_or(0);
    LineExample& example = log_.examples[event.act];
    if (++example.count == 1) {
      example.event = holds_ == nullptr ? log_.events.size() : event.at.byte;
      example.text = text.substr(0, std::min<std::size_t>(text.find('\n'), 100));
    }
    may_go_on_ = true;
    if (event.act == LockAct::takes) doubt_semaphore(event, text);
    if (holds_ == nullptr) {
      log_.events.push_back(std::move(event));
    } else {
      left_ = left_ && !may_end_in_a_lease(event.key) && holds_->add(std::move(event));
    }
  }

  /// As many may hold it as it has permits, which its lines do not tell.
  void doubt_semaphore(const LockEvent& event, std::string_view text) {
    if (text.find("emaphore") == std::string_view::npos ||
        event.key.find(" permit ") != std::string::npos || !semaphores_.insert(event.key).second) {
      return;
    }
    left_ = false;
    log_.unsettled.push_back(
        {.key = event.key,
         .why = (event.key.empty() ? "the lock" : event.key) +
                " is a semaphore, which several may hold: add --model semaphore --permits 2, or "
                "whatever it has"});
  }

  /// pino-pretty writes the fields of an entry below it: `    lock: "orders"`.
  bool add_field(std::string_view line) {
    const std::size_t begin = line.find_first_not_of(' ');
    const std::size_t sign = line.find(": ", begin);
    if (!may_go_on_ || sign == std::string_view::npos) return false;
    const std::string_view name = line.substr(begin, sign - begin);
    if (name.find_first_of(" \t.(") != std::string_view::npos) return false;
    left_ = false;
    if (log_.events.empty()) return true;
    std::string_view value = line.substr(sign + 2);
    if (value.size() > 1 && value.front() == '"' && value.back() == '"') {
      value = value.substr(1, value.size() - 2);
    }
    RecordFields fields;
    fields.take(name, value);
    const LogRecord& told = fields.record();
    LockEvent& event = log_.events.back();
    if (event.key.empty()) event.key = told.key;
    if (event.host.empty()) event.host = told.host;
    if (told.is_owner) event.who = told.who;
    return true;
  }

  std::optional<LockEvent> translated_event(LogRecord record) const {
    bool known_word = false;
    for (const auto& [own, known] : words_) {
      for (std::size_t at = 0; (at = record.text.find(own, at)) != std::string::npos;) {
        record.text.replace(at, own.size(), known);
        at += known.size();
        known_word = true;
      }
    }
    return lock_event_in(record, known_word);
  }

  std::span<const LinePattern> patterns_;
  const OwnWords& words_;
  std::span<const OwnField> fields_;
  LineShapes shapes_;
  const ExportColumns* columns_ = nullptr;
  std::string head_;  // of the last line that began an entry
  LockLog log_;
  LastLines* last_ = nullptr;
  RegularHolds* holds_ = nullptr;
  bool left_ = true;
  std::set<std::string> semaphores_;
  bool may_go_on_ = false;  // lines that follow may be of the last event
};

void read_export(std::string_view text, const ExportColumns& columns, LogReader& reader) {
  TableRows rows(text.substr(columns.header().byte), columns.separator());
  for (bool header = true;; header = false) {
    const FileResult<std::span<const Cell>> row = rows.next();
    if (!row || row->empty()) return;
    if (header) continue;
    reader.entry(read_message(std::move(columns.read(*row).record())), {},
                 [&](std::string_view name) { return columns.cell(*row, name); });
  }
}

void read_whole_log(std::string_view text, bool by_patterns, LogReader& reader) {
  const auto hear = [&](const LogRecord& entry, std::string_view fields) {
    reader.entry(entry, fields);
  };
  if (!by_patterns && read_store_answer(text, hear)) return;
  if (!by_patterns && is_json_document(text)) {
    JsonObjects objects(text);
    objects.enter_list();
    while (true) {
      const std::optional<PlacedText> object = objects.next().value_or(std::nullopt);
      if (!object) return;
      if (const auto record = read_json_record(*object)) reader.entry(*record, object->text);
    }
  }
  if (!by_patterns && are_xml_events(text)) {
    XmlEvents events(text);
    while (const auto event = events.next()) reader.entry(event->record, event->text);
    return;
  }
  if (const auto columns = by_patterns ? std::nullopt : ExportColumns::of(text)) {
    read_export(text, *columns, reader);
    return;
  }
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) reader.line(*line);
}

bool begins_as_list(std::string_view text) {
  return is_json_document(text) && text[text.find_first_not_of(" \t\r\n")] == '[' &&
         !read_store_answer(text, [](const LogRecord&, std::string_view) {});
}

/// Is this an application's log: lines of plain text, rows of a table or a list in JSON?
bool begins_as_long_log(std::string_view text) {
  const FileResult<HistoryFormat> format = detect_history(text);
  const bool history = format && begins_with_operation(*format, text);
  return !history && !readable_text(text) && log_kind_of(text) == nullptr &&
         (is_json_document(text) ? begins_as_list(text) : begins_in_lines(text));
}

/// Gives the lines of a file to a reader, from `at` on. False where the reader has enough, or where
/// lines are not as they stand there (formats/text/decoding.hpp).
bool read_lines(const std::filesystem::path& path, Place at, LogReader& reader) {
  std::ifstream in(path, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(at.byte));
  std::string text;
  std::size_t rest = 0;  // of a line that goes on
  for (bool over = false; !over;) {
    text.resize(rest + piece_bytes);
    in.read(text.data() + rest, static_cast<std::streamsize>(piece_bytes));
    over = in.gcount() == 0;
    text.resize(rest + static_cast<std::size_t>(in.gcount()));
    const std::size_t whole = over ? text.size() : text.rfind('\n') + 1;
    const std::string_view lines_here = std::string_view(text).substr(0, whole);
    if (plain_lines(lines_here) || text.size() - whole > 64 * piece_bytes) return false;
    TextLines lines(lines_here);
    std::size_t count = 0;
    while (std::optional<PlacedText> line = lines.next()) {
      count = line->at.line;
      line->at.line += at.line - 1;
      line->at.byte += at.byte;
      reader.line(*line);
    }
    if (!reader.are_left()) return false;
    at.line += count;
    at.byte += whole;
    rest = text.size() - whole;
    text.erase(0, whole);
  }
  return true;
}

/// The same for the objects of a list.
bool read_objects(const std::filesystem::path& path, Place at, LogReader& reader) {
  std::ifstream in(path, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(at.byte));
  std::string text;
  while (true) {
    const std::size_t rest = text.size();  // of an object that goes on
    text.resize(rest + piece_bytes);
    in.read(text.data() + rest, static_cast<std::streamsize>(piece_bytes));
    text.resize(rest + static_cast<std::size_t>(in.gcount()));
    JsonObjects objects(text, at);
    std::size_t whole = 0;
    FileResult<std::optional<PlacedText>> object = objects.next();
    for (; const std::optional<PlacedText> one = object.value_or(std::nullopt);
         object = objects.next()) {
      reader.object(*one);
      whole = objects.at();
      at = objects.here();
    }
    const bool plain = !plain_lines(std::string_view(text).substr(0, whole));
    if (!plain || !reader.are_left() || text.size() - whole > 2 * piece_bytes) return false;
    if (in.gcount() == 0) return object.has_value();
    text.erase(0, whole);
  }
}

}  // namespace

const LogKind* log_kind_of(std::string_view text) {
  static constexpr auto kinds = std::to_array<LogKind>({
#define LOCKSTEP_KIND(name, begins, read) {name, begins, read},
      LOCKSTEP_LOG_KINDS(LOCKSTEP_KIND)
#undef LOCKSTEP_KIND
  });
  const std::string_view beginning = text.substr(0, beginning_bytes);
  for (const LogKind& kind : kinds) {
    if (kind.begins(beginning)) return &kind;
  }
  return nullptr;
}

LockLog read_lock_log(std::string_view text, std::span<const LinePattern> patterns,
                      const OwnWords& words, std::span<const OwnField> fields) {
  const LogKind* kind = patterns.empty() ? log_kind_of(text) : nullptr;
  if (kind != nullptr) return kind->read(text);
  LogReader reader(patterns, words, fields);
  read_whole_log(text, !patterns.empty(), reader);
  LockLog log = std::move(reader.log());
  turn_if_newest_first(log);
  LastLines last(log.events);
  if (!last.are_needed()) return log;
  reader.listen_for(last);
  read_whole_log(text, !patterns.empty(), reader);
  for (LockEvent& event : last.events()) log.events.push_back(std::move(event));
  return log;
}

std::optional<LongLog> read_long_log(const std::filesystem::path& path, std::uintmax_t least) {
  std::error_code problem;
  if (!std::filesystem::is_regular_file(path, problem)) return std::nullopt;
  if (std::filesystem::file_size(path, problem) < least) return std::nullopt;
  std::string beginning(std::size_t{1} << 20, '\0');
  std::ifstream in(path, std::ios::binary);
  in.read(beginning.data(), static_cast<std::streamsize>(beginning.size()));
  beginning.resize(static_cast<std::size_t>(in.gcount()));
  if (!begins_as_long_log(beginning)) return std::nullopt;
  const OwnWords words;
  LogReader reader({}, words);
  RegularHolds holds;
  reader.leave_to(holds);
  const bool list = begins_as_list(beginning);
  const auto read_from = list ? read_objects : read_lines;
  const std::optional<ExportColumns> columns = list ? std::nullopt : ExportColumns::of(beginning);
  if (columns) reader.read_rows_of(*columns);
  if (!read_from(path, {1, 1, 0}, reader)) return std::nullopt;
  LongLog read{std::move(reader.log())};
  LockLog& log = read.log;
  std::optional<std::vector<LockEvent>> kept = holds.kept();
  if (!kept || kept->empty()) return std::nullopt;
  log.events = std::move(*kept);
  read.left_out = holds.left_out();
  for (auto& [act, example] : log.examples) {
    const auto at = std::find_if(log.events.begin(), log.events.end(), [&](const LockEvent& event) {
      return event.at.byte == example.event;
    });
    example.event = static_cast<std::size_t>(at - log.events.begin());
  }
  LastLines last(log.events);
  if (!last.are_needed()) return read;
  reader.listen_for(last);
  if (!read_from(path, last.from(), reader)) return std::nullopt;
  for (LockEvent& event : last.events()) log.events.push_back(std::move(event));
  return read;
}

}  // namespace lockstep
