#include "formats/history/jsonl.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "formats/syntax/json_writer.hpp"
#include "formats/text/blank_lines.hpp"

namespace lockstep {
namespace {

constexpr std::string_view format_name = "lockstep-history";

void write_value(JsonWriter& out, const OpValue& value) {
  if (const auto* number = std::get_if<std::int64_t>(&value.held)) {
    out.value(*number);
  } else if (const auto* text = std::get_if<std::string>(&value.held)) {
    out.value(*text);
  } else if (const auto* list = std::get_if<OpValue::List>(&value.held)) {
    out.array();
    for (const OpValue& item : *list) write_value(out, item);
    out.end();
  } else {
    out.null();
  }
}

std::string line_of(const Op& op) {
  JsonWriter out(0);
  out.object();
  out.field("index", op.index);
  out.field("time_ns", nanos(op.time));
  out.field("process", op.process);
  out.field("type", name_of(op.type));
  out.field("f", op.f);
  if (!op.key.empty()) out.field("key", op.key);
  if (op.value != OpValue{}) {
    out.key("value");
    write_value(out, op.value);
  }
  if (!op.owner.empty()) out.field("owner", op.owner);
  if (op.token != 0) out.field("token", op.token);
  if (!op.error.empty()) out.field("error", op.error);
  out.end();
  return out.text();
}

}  // namespace

std::string write_history_jsonl(const History& history) {
  std::string text = fmt::format("{{\"format\":\"{}\",\"schema_version\":{}}}\n", format_name,
                                 history_schema_version);
  for (const Op& op : history) text += line_of(op) + "\n";
  return text;
}

FileResult<void> HistoryLines::add(std::string_view text) {
  const PlacedText line{text, Place{++number_, 1, byte_}};
  byte_ += text.size() + 1;
  const std::size_t first = text.find_first_not_of(" \t\r");
  if (first == std::string_view::npos) return {};
  if (text[first] == '#' || text.substr(first).starts_with("//")) return {};  // a comment
  return add(line);
}

std::size_t HistoryLines::skip_blank_lines(std::string_view text) {
  const BlankLines blank = leading_blank_lines(text);
  number_ += blank.lines;
  byte_ += blank.bytes;
  return blank.bytes;
}

FileResult<void> HistoryLines::add(const PlacedText& object) {
  if (file_.history.empty()) {
    const FileResult<bool> header = is_history_header(object);
    if (!header) return misread(header.error());
    if (*header) {
      reader_.keep_names();
      return {};
    }
  }
  FileResult<Op> op = reader_.read(object, file_, processes_);
  if (!op) return misread(op.error());
  return append_event(file_, std::move(*op), object.at);
}

FileResult<HistoryFile> read_history_jsonl(std::string_view text) {
  HistoryLines lines;
  if (is_json_document(text)) {
    JsonObjects objects(text);
    objects.enter_list();
    while (true) {
      const FileResult<std::optional<PlacedText>> object = objects.next();
      if (!object) return misread(object.error());
      if (!object->has_value()) return std::move(lines.file());
      const FileResult<void> added = lines.add(**object);
      if (!added) return misread(added.error());
    }
  }
  // Blank lines and comments must not reserve memory.
  constexpr std::size_t shortest_operation = 32;
  const std::size_t count = std::min(static_cast<std::size_t>(std::ranges::count(text, '{')),
                                     text.size() / shortest_operation);
  lines.file().history.reserve(count + 1);
  lines.file().places.reserve(count + 1);
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    const FileResult<void> added = lines.add(text.substr(begin, end - begin));
    if (!added) return misread(added.error());
    begin = std::min(end + 1, text.size());
    begin += lines.skip_blank_lines(text.substr(begin));
  }
  return std::move(lines.file());
}

}  // namespace lockstep
