// Pieces that are whole go to the readers of files, behind what makes each a file of its own.
#include "formats/history/stream.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "formats/history/csv.hpp"
#include "formats/history/log.hpp"
#include "formats/import/event_gaps.hpp"
#include "formats/text/code_pages.hpp"
#include "formats/text/decoding.hpp"
#include "formats/text/gzip.hpp"

namespace lockstep {
namespace {

std::size_t lines_in(std::string_view text) {
  return static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n'));
}

/// Where that line begins, counted from 1; 0 where there is no such line.
std::size_t begin_of_line(std::string_view text, std::size_t line) {
  std::size_t begin = 0;
  for (; line > 1 && begin < text.size(); --line) {
    begin = std::min(text.find('\n', begin), text.size() - 1) + 1;
  }
  return line == 1 ? begin : 0;
}

/// The first line that is not blank, if it has come to its end.
bool has_a_line(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n\f,");
  return first != std::string_view::npos && text.find('\n', first) != std::string_view::npos;
}

/// The heading of a CSV with its end, and with what stands above it: blank lines, a title.
std::string header_of(std::string_view text) {
  CsvCuts cuts(history_csv_separator(text));
  for (std::size_t i = history_csv_heading(text); i < text.size(); ++i) {
    if (cuts.cuts_behind(text[i])) return std::string(text.substr(0, i + 1));
  }
  return std::string(text) + "\n";
}

}  // namespace

FileResult<void> HistoryStream::add(std::string_view piece) {
  rest_ += piece;
  if (!format_) {
    if (!has_a_line(rest_)) return {};
    const FileResult<void> begun = begin();
    if (!begun) return begun;
  }
  if (*format_ == HistoryFormat::json) {
    if (!normalize_lines(piece)) return take_objects();
    return misread(next_, "this text cannot be read incrementally");
  }
  const std::string_view fresh = std::string_view(rest_).substr(scanned_);
  const std::size_t cut = std::visit([&](auto& cuts) { return cuts.last_in(fresh); }, cuts_);
  const std::size_t whole = cut == 0 ? 0 : scanned_ + cut;
  scanned_ = rest_.size();
  return whole == 0 ? FileResult<void>() : take(whole, false);
}

FileResult<void> HistoryStream::end() {
  if (rest_.find_first_not_of(" \t\r\n") == std::string::npos && !enclosed_) return {};
  if (!format_) {
    const FileResult<void> begun = begin();
    if (!begun) return begun;
  }
  if (*format_ == HistoryFormat::json) {
    return misread(next_, "this object has no closing '}'");
  }
  return take(rest_.size(), true);
}

FileResult<void> HistoryStream::begin() {
  if (rest_.starts_with("\xEF\xBB\xBF")) rest_.erase(0, 3);
  if (!is_gzip(rest_) && decode_text(rest_) != normalize_lines(rest_)) {
    return misread(Place{0, 0, 0}, "--follow does not support this encoding or line ending",
                   "write UTF-8 with lines that end in \\n, or remove --follow");
  }
  if (is_gzip(rest_)) {
    return misread(Place{0, 0, 0}, "--follow does not support compressed files",
                   "decompress the file in a pipe: gunzip -c history.edn.gz | lockstep check "
                   "--follow --model owner-mutex -");
  }
  const FileResult<HistoryFormat> format = detect_history(rest_);
  if (!format) return misread(format.error());
  format_ = *format;
  switch (*format) {
    case HistoryFormat::jsonl:
    case HistoryFormat::log: return {};
    case HistoryFormat::csv: cuts_ = CsvCuts(history_csv_separator(rest_)); return {};
    case HistoryFormat::edn: break;
    case HistoryFormat::json:
      if (documents_) return {};
      return misread(Place{0, 0, 0}, "--follow does not support a single JSON document",
                     "write one object per line, or remove --follow");
    case HistoryFormat::proto:
      return misread(Place{0, 0, 0}, "--follow does not support Protocol Buffers",
                     "write JSON Lines, EDN or CSV, or remove --follow");
  }
  EdnReader reader(rest_);
  enclosed_ = reader.enter().value_or(false);
  cuts_ = EdnCuts(enclosed_);
  return {};
}

FileResult<void> HistoryStream::take(std::size_t size, bool over) {
  std::string text = rest_.substr(0, size);
  if (!detect_code_page(text).empty()) {
    return misread(Place{line_ + 1, 1, byte_}, "--follow does not support this code page",
                   "write UTF-8, or remove --follow");
  }
  if (std::optional<std::string> plain = normalize_lines(text)) text = std::move(*plain);
  rest_.erase(0, size);
  scanned_ -= std::min(scanned_, size);
  return *format_ == HistoryFormat::jsonl ? take_lines(text) : take_others(text, over);
}

FileResult<void> HistoryStream::take_lines(std::string_view text) {
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    const FileResult<void> added = lines_.add(text.substr(begin, end - begin));
    if (!added) return added;
    if (!file().gaps.empty()) return misread(unresolved_gap_error(file().gaps.front()));
    begin = std::min(end + 1, text.size());
    begin += lines_.skip_blank_lines(text.substr(begin));
  }
  return {};
}

/// All objects that are whole.
FileResult<void> HistoryStream::take_objects() {
  constexpr std::size_t longest = std::size_t{8} << 20;
  JsonObjects objects(rest_, next_);
  std::size_t taken = 0;
  while (true) {
    const FileResult<std::optional<PlacedText>> object = objects.next();
    if (!object && objects.at() < rest_.size()) return misread(object.error());
    if (!object) break;  // it goes on
    taken = objects.at();
    next_ = objects.here();
    if (!object->has_value()) break;
    if (const FileResult<void> added = lines_.add(**object); !added) return added;
    if (!file().gaps.empty()) return misread(unresolved_gap_error(file().gaps.front()));
  }
  rest_.erase(0, taken);
  if (rest_.size() < longest) return {};
  return misread(next_, "this object is too large to read incrementally");
}

FileResult<void> HistoryStream::take_others(std::string_view text, bool over) {
  FileResult<void> taken = take_whole(text, over);
  if (taken || taken.error().at.line <= line_) return taken;
  const std::size_t begun = begin_of_line(text, taken.error().at.line - line_);
  if (begun > 0 && begun < text.size()) {
    static_cast<void>(take_whole(text.substr(0, begun), false));
  }
  return taken;
}

FileResult<void> HistoryStream::take_whole(std::string_view text, bool over) {
  const auto* edn = std::get_if<EdnCuts>(&cuts_);
  const bool open = enclosed_ && !over && !edn->closed();
  const std::string whole = before_ + std::string(text) + (open ? "]" : "");
  FileResult<HistoryFile> read_now = read(whole);
  const std::size_t lines_before = lines_in(before_);
  const auto moved = [&](Place at) {
    if (at == whole_file || at.line == 0) return at;
    return Place{at.line + line_ - lines_before, at.column, at.byte + byte_ - before_.size()};
  };
  if (!read_now) {
    FileError error = read_now.error();
    error.at = moved(error.at);
    return misread(std::move(error));
  }
  if (!read_now->gaps.empty()) {
    FileError error = unresolved_gap_error(read_now->gaps.front());
    error.at = moved(error.at);
    return misread(std::move(error));
  }
  if (read_now->utc_offset_minutes) file().utc_offset_minutes = read_now->utc_offset_minutes;
  for (std::string& note : read_now->notes) add_note(file(), std::move(note));
  for (std::size_t i = 0; i < read_now->history.size(); ++i) {
    Op& op = file().history.emplace_back(std::move(read_now->history[i]));
    op.index = static_cast<std::int64_t>(file().history.size()) - 1;
    file().places.push_back(moved(read_now->places[i]));
  }
  if (*format_ == HistoryFormat::csv) before_ = header_of(whole);
  if (enclosed_) before_ = edn->closed() ? "[]\n" : "[\n";
  line_ += lines_in(text);
  byte_ += text.size();
  return {};
}

FileResult<HistoryFile> HistoryStream::read(const std::string& text) {
  switch (*format_) {
    case HistoryFormat::edn: return read_history_edn(text, keys_, &processes_);
    case HistoryFormat::csv: return read_history_csv(text, &processes_);
    default: return read_history_log(text);
  }
}

}  // namespace lockstep
