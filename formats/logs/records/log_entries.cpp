#include "formats/logs/records/log_entries.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "formats/logs/records/json_record.hpp"
#include "formats/logs/records/log_line.hpp"
#include "formats/logs/records/query_results.hpp"
#include "formats/logs/records/user_fields.hpp"
#include "formats/logs/records/xml_events.hpp"
#include "formats/syntax/text_lines.hpp"
#include "formats/text/decoding.hpp"

namespace lockstep {
namespace {

constexpr std::size_t piece_bytes = 1 << 20;
constexpr std::size_t longest_entry = 64 * piece_bytes;

using OnEntry = std::function<void(const LogEntry&)>;
/// Reads the complete entries of a piece, and returns their size. The last piece has only those.
using PieceReader = std::function<FileResult<std::size_t>(const PlacedText& piece, bool is_last)>;

FileResult<void> read_pieces(const std::string& path, const PieceReader& read) {
  std::ifstream in(path, std::ios::binary);
  std::string text;
  Place at{1, 1, 0};
  for (bool is_last = false; !is_last;) {
    const std::size_t rest = text.size();
    if (rest > longest_entry) return misread(at, "this entry is longer than 64 MiB");
    text.resize(rest + std::max(rest, piece_bytes));
    in.read(text.data() + rest, static_cast<std::streamsize>(text.size() - rest));
    if (in.bad() || !in.is_open()) return misread(at, "the file cannot be read to its end");
    text.resize(rest + static_cast<std::size_t>(in.gcount()));
    is_last = in.eof();
    const FileResult<std::size_t> size = read({text, at}, is_last);
    if (!size) return misread(size.error());
    at = PlacedText{text, at}.of(*size);
    text.erase(0, *size);
  }
  return {};
}

/// .NET's console logger indents a message below its prefix line. java.util.logging starts the
/// message line with the level.
bool continues_an_entry(std::string_view line) {
  return line.starts_with(' ') || line.starts_with('\t') || line.starts_with("INFO: ") ||
         line.starts_with("FINE: ") || line.starts_with("WARNING: ") ||
         line.starts_with("SEVERE: ");
}

std::size_t read_lines(const PlacedText& piece, bool is_last, const OnEntry& on_entry) {
  std::string_view text = piece.text;
  if (!is_last) {  // The last entry stays for the next piece, where it may continue.
    text = text.substr(0, text.rfind('\n') + 1);
    std::size_t begin = text.size();
    while (begin > 1 && (begin == text.size() || continues_an_entry(text.substr(begin)))) {
      begin = text.rfind('\n', begin - 2) + 1;
    }
    if (begin > 1) text = text.substr(0, begin);
  }
  std::string_view head;
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) {
    const bool continues = continues_an_entry(line->text);
    if (!continues) head = line->text;
    on_entry(
        {.raw = {line->text, {line->at.line + piece.at.line - 1, 1, line->at.byte + piece.at.byte}},
         .head = continues ? head : std::string_view(),
         .following = text.substr(line->at.byte + line->text.size())});
  }
  return text.size();
}

FileResult<std::size_t> read_rows(const PlacedText& piece, bool is_last,
                                  const ExportColumns& columns, const OnEntry& on_entry) {
  const std::size_t start = piece.at.byte == 0 ? columns.header().byte : 0;
  const Place first = piece.of(start);
  const std::string_view text =
      piece.text.substr(0, is_last ? piece.text.size() : piece.text.rfind('\n') + 1).substr(start);
  TableRows rows(text, columns.separator());
  for (std::size_t done = 0;; done = rows.at()) {
    const FileResult<std::span<const Cell>> row = rows.next();
    const Place at = !row ? row.error().at : row->empty() ? Place() : row->front().at;
    const Place in_file{at.line + first.line - 1, at.column, at.byte + first.byte};
    if (!row && (is_last || rows.at() < text.size())) return misread(in_file, row.error().text);
    if (!row || row->empty()) return start + (row ? text.size() : done);
    if (piece.at.byte == 0 && done == 0) continue;  // the header
    on_entry({.raw = {text.substr(at.byte, rows.at() - at.byte), in_file}, .columns = &columns});
  }
}

FileResult<std::size_t> read_objects(const PlacedText& piece, bool is_last,
                                     const OnEntry& on_entry) {
  JsonObjects objects(piece.text, piece.at);
  if (piece.at.byte == 0) objects.enter_list();
  for (std::size_t done = 0;; done = objects.at()) {
    const FileResult<std::optional<PlacedText>> object = objects.next();
    if (!object && (is_last || objects.at() < piece.text.size())) return misread(object.error());
    const std::optional<PlacedText> whole = object.value_or(std::nullopt);
    if (!whole) return done;
    on_entry({.raw = *whole, .is_object = true});
  }
}

}  // namespace

std::optional<LogRecord> LogEntry::parse(std::string_view text) const {
  if (record != nullptr) return *record;
  if (is_object) return read_json_record({text, raw.at});
  if (columns != nullptr) {
    TableRows rows(text, columns->separator());
    const FileResult<std::span<const Cell>> cells = rows.next();
    if (!cells || cells->empty()) return std::nullopt;
    return unwrap_message(std::move(columns->read(*cells).record()));
  }
  return read_log_line(text, raw.at);
}

std::optional<std::string> LogEntry::field(std::string_view name) const {
  std::optional<std::string_view> value;
  TableRows rows(raw.text, columns == nullptr ? ',' : columns->separator());
  if (columns != nullptr)
    value = columns->cell(rows.next().value_or(std::span<const Cell>()), name);
  if (!value) value = find_field_value(raw.text, name);
  return value ? std::optional<std::string>(*value) : std::nullopt;
}

std::optional<std::string> beginning_of_large_file(const std::string& path) {
  std::error_code problem;
  if (!std::filesystem::is_regular_file(path, problem)) return std::nullopt;
  if (std::filesystem::file_size(path, problem) <= piece_bytes) return std::nullopt;
  std::string beginning(piece_bytes, '\0');
  std::ifstream in(path, std::ios::binary);
  if (!in.read(beginning.data(), piece_bytes)) return std::nullopt;
  beginning.resize(beginning.find_last_of("\n ,") + 1);  // so that no character is cut in two
  return beginning;
}

bool can_be_read_in_pieces(std::string_view beginning, const std::string& path) {
  const bool is_json = is_json_document(beginning);
  if (is_json ? beginning[find_non_blank(beginning)] != '[' : !starts_like_log(beginning))
    return false;
  if (decode_text(beginning) || is_xml_event_log(beginning) ||
      read_query_results(beginning, [](auto&&...) {}))
    return false;
  return read_pieces(path,
                     [](const PlacedText& piece, bool is_last) -> FileResult<std::size_t> {
                       const std::size_t size =
                           is_last ? piece.text.size() : piece.text.find_last_of("\n ,") + 1;
                       if (normalize_lines(piece.text.substr(0, size)))
                         return misread(piece.at, "it needs decoding");
                       return size;
                     })
      .has_value();
}

FileResult<void> read_entries(const LogText& log, bool as_lines, const OnEntry& on_entry) {
  const auto on_record = [&](const LogRecord& record, std::string_view text) {
    on_entry({.raw = {text, record.at}, .record = &record});
  };
  if (!as_lines && read_query_results(log.text, on_record)) return {};
  if (!as_lines && is_xml_event_log(log.text)) {
    XmlEvents events(log.text);
    while (const auto event = events.next()) on_record(event->record, event->text);
    return {};
  }
  const bool is_json = !as_lines && is_json_document(log.text);
  const auto columns = as_lines || is_json ? std::nullopt : ExportColumns::detect(log.text);
  const PieceReader read = [&](const PlacedText& piece, bool is_last) -> FileResult<std::size_t> {
    if (is_json) return read_objects(piece, is_last, on_entry);
    if (columns) return read_rows(piece, is_last, *columns, on_entry);
    return read_lines(piece, is_last, on_entry);
  };
  if (!log.path.empty()) return read_pieces(log.path, read);
  return read({log.text, {1, 1, 0}}, true).map([](std::size_t) {});
}

}  // namespace lockstep
