#include "formats/history/edn.hpp"

#include <fmt/core.h>

#include <optional>

#include "formats/history/independent_keys.hpp"
#include "formats/text/suggest.hpp"
#include "formats/text/utf8.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {
namespace {

std::string edn_string(std::string_view text) {
  std::string out = "\"";
  for (const char c : valid_utf8(text)) {
    switch (c) {
      case '"': out += "\\\""; break;
      case '\\': out += "\\\\"; break;
      case '\n': out += "\\n"; break;
      case '\r': out += "\\r"; break;
      case '\t': out += "\\t"; break;
      default: out += c;
    }
  }
  return out + "\"";
}

/// As a keyword where the text can be one; else in quotes.
std::string keyword(std::string_view text) {
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-';
  };
  bool plain = !text.empty();
  for (const char c : text) plain = plain && fits(c);
  return plain ? ":" + std::string(text) : edn_string(text);
}

}  // namespace

std::string edn_text(const OpValue& value) {
  if (const auto* number = std::get_if<std::int64_t>(&value.held)) return std::to_string(*number);
  if (const auto* text = std::get_if<std::string>(&value.held)) return edn_string(*text);
  const auto* list = std::get_if<OpValue::List>(&value.held);
  if (list == nullptr) return "nil";
  std::string out = "[";
  for (const OpValue& item : *list) out += (out.size() > 1 ? " " : "") + edn_text(item);
  return out + "]";
}

namespace {

std::string map_of(const Op& op) {
  std::string out =
      fmt::format("{{:index {}, :time {}, :process {}, :type :{}, :f {}", op.index, nanos(op.time),
                  op.process == nemesis_process ? ":nemesis" : std::to_string(op.process),
                  name_of(op.type), keyword(op.f));
  if (!op.key.empty()) out += ", :key " + edn_string(op.key);
  out += ", :value " + edn_text(op.value);
  if (!op.owner.empty()) out += ", :owner " + edn_string(op.owner);
  if (op.token != 0) out += fmt::format(", :token {}", op.token);
  if (!op.error.empty()) out += ", :error " + keyword(op.error);
  return out + "}";
}

}  // namespace

OpValue value_of(const Edn& edn) {
  if (std::holds_alternative<Edn::Nil>(edn.held)) return {};
  if (const auto* number = std::get_if<std::int64_t>(&edn.held)) return OpValue{*number};
  OpValue::List list;
  if (const auto* sequence = std::get_if<Edn::Sequence>(&edn.held)) {
    for (const Edn& item : sequence->items) list.push_back(value_of(item));
    return OpValue{std::move(list)};
  }
  if (const auto* map = std::get_if<Edn::Map>(&edn.held)) {
    for (std::size_t i = 0; i < map->entries.size(); i += 2) {
      const OpValue key = value_of(map->entries[i]);
      list.push_back(OpValue{OpValue::List{key, value_of(map->entries[i + 1])}});
    }
    return OpValue{std::move(list)};
  }
  return OpValue{to_text(edn)};
}

std::optional<OpType> type_named(std::string_view name) {
  for (const OpType known : {OpType::invoke, OpType::ok, OpType::fail, OpType::info}) {
    if (name == name_of(known)) return known;
  }
  return std::nullopt;
}

namespace {

/// Nil is no text at all.
std::string text_from(const Edn& edn) {
  return std::holds_alternative<Edn::Nil>(edn.held) ? std::string() : to_text(edn);
}

/// The name of a key or an owner. A collection keeps its brackets and quotes, so that ["a b"] and
/// ["a" "b"] differ.
std::string name_from(const Edn& edn) {
  const bool is_collection =
      std::holds_alternative<Edn::Sequence>(edn.held) || std::holds_alternative<Edn::Map>(edn.held);
  return is_collection ? edn_text(value_of(edn)) : text_from(edn);
}

std::optional<FileError> read_type(const Edn& edn, OpType& out) {
  const std::string name = text_from(edn);
  if (const std::optional<OpType> known = type_named(name)) {
    out = *known;
    return std::nullopt;
  }
  const std::string near = nearest_name(name, {"invoke", "ok", "fail", "info"});
  return FileError{edn.at,
                   fmt::format(":type must be :invoke, :ok, :fail or :info, not \"{:.60}\"", name),
                   near.empty() ? "" : fmt::format("did you mean :{}?", near)};
}

std::optional<FileError> read_process(const Edn& edn, Op& op, ProcessNames& processes) {
  if (const auto* number = std::get_if<std::int64_t>(&edn.held)) {
    op.process = *number == nemesis_process ? *number : processes.of(*number);
    return std::nullopt;
  }
  const bool named = std::holds_alternative<Edn::Keyword>(edn.held) ||
                     std::holds_alternative<std::string>(edn.held);
  const std::string name = named ? text_from(edn) : std::string();
  if (name.empty()) {
    return FileError{edn.at, "expected :process to be an integer, a name or :nemesis"};
  }
  op.process = processes.of(name);
  if (op.process != nemesis_process && op.owner.empty()) op.owner = name;
  return std::nullopt;
}

std::optional<FileError> read_integer(const Edn& edn, std::string_view name, std::int64_t& out) {
  if (const auto* number = std::get_if<std::int64_t>(&edn.held)) {
    out = *number;
    return std::nullopt;
  }
  if (std::holds_alternative<Edn::Nil>(edn.held)) return std::nullopt;
  return FileError{edn.at, fmt::format("expected :{} to be an integer", name)};
}

/// A whole number, or a date with its time.
std::optional<FileError> read_time(const Edn& edn, Op& op, std::optional<int>& utc_offset_minutes) {
  if (const auto* text = std::get_if<std::string>(&edn.held)) {
    const std::optional<Timestamp> clock = parse_timestamp(*text);
    if (!clock || clock->length != text->size()) {
      return FileError{edn.at, "expected :time to be an integer or a timestamp with a date"};
    }
    op.time = WorldTime(Duration(clock->ns));
    utc_offset_minutes = clock->utc_offset_minutes.value_or(0);
    return std::nullopt;
  }
  std::int64_t number = 0;
  std::optional<FileError> error = read_integer(edn, "time", number);
  op.time = WorldTime(Duration(number));
  return error;
}

struct Seen {
  ProcessNames& processes;
  std::optional<int>& utc_offset_minutes;
  bool process = false;
  bool type = false;
  bool f = false;
};

std::optional<FileError> read_field(const std::string& name, const Edn& edn, Op& op, Seen& seen) {
  std::int64_t number = 0;
  std::optional<FileError> error;
  if (name == "process") {
    seen.process = true;
    return read_process(edn, op, seen.processes);
  }
  if (name == "type") {
    seen.type = true;
    return read_type(edn, op.type);
  }
  if (name == "f") {
    seen.f = true;
    op.f = text_from(edn);
  } else if (name == "time") {
    error = read_time(edn, op, seen.utc_offset_minutes);
  } else if (name == "index") {
    error = read_integer(edn, name, op.index);
  } else if (name == "token") {
    error = read_integer(edn, name, number);
    if (!error && number < 0) error = FileError{edn.at, "expected :token to be 0 or more"};
    op.token = static_cast<std::uint64_t>(number);
  } else if (name == "value") {
    op.value = value_of(edn);
  } else if (name == "key") {
    op.key = name_from(edn);
  } else if (name == "owner") {
    op.owner = name_from(edn);
  } else if (name == "error") {
    op.error = text_from(edn);
  }
  return error;
}

std::optional<FileError> lacking(const Seen& seen, Place at) {
  for (const auto& [there, name] : {std::pair(seen.process, ":process"),
                                    std::pair(seen.type, ":type"), std::pair(seen.f, ":f")}) {
    if (!there) return FileError{at, fmt::format("this operation has no {}", name)};
  }
  return std::nullopt;
}

FileResult<Op> op_from(const Edn& edn, EdnKeys keys, Seen seen) {
  const auto* map = std::get_if<Edn::Map>(&edn.held);
  if (map == nullptr) {
    return misread(edn.at, "expected an operation: a map such as {:process 0, :type :invoke, ...}");
  }
  Op op;
  for (std::size_t i = 0; i < map->entries.size(); i += 2) {
    const auto* name = std::get_if<Edn::Keyword>(&map->entries[i].held);
    if (name == nullptr) continue;
    if (std::optional<FileError> error = read_field(name->name, map->entries[i + 1], op, seen)) {
      return misread(std::move(*error));
    }
  }
  std::optional<FileError> error = lacking(seen, edn.at);
  if (!error && keys == EdnKeys::independent && !split_key(op)) error = missing_key_error(edn.at);
  if (error) return misread(std::move(*error));
  return op;
}

}  // namespace

std::string write_history_edn(const History& history) {
  std::string text = "[";
  for (const Op& op : history) text += (text.size() > 1 ? "\n " : "") + map_of(op);
  return text + "]\n";
}

FileResult<HistoryFile> read_history_edn(std::string_view text, EdnKeys keys,
                                         ProcessNames* processes) {
  HistoryFile file;
  ProcessNames own;
  EdnReader reader(text);
  const FileResult<bool> inside = reader.enter();
  if (!inside) return misread(inside.error());
  while (true) {
    FileResult<std::optional<Edn>> edn = *inside ? reader.next_item() : reader.next();
    if (!edn) return misread(edn.error());
    if (!edn->has_value()) break;
    FileResult<Op> op =
        op_from(**edn, keys, {processes == nullptr ? own : *processes, file.utc_offset_minutes});
    if (!op) return misread(op.error());
    const FileResult<void> added = append_event(file, std::move(*op), (*edn)->at);
    if (!added) return misread(added.error());
  }
  if (!*inside) return file;
  const FileResult<std::optional<Edn>> more = reader.next();
  if (!more) return misread(more.error());
  if (more->has_value())
    return misread((*more)->at, "unexpected text after the end of the history");
  return file;
}

}  // namespace lockstep
