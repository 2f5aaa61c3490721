#include "formats/history/json_operation.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <optional>

#include "formats/history/jsonl.hpp"
#include "formats/syntax/lenient_json.hpp"
#include "formats/text/suggest.hpp"

namespace lockstep {
namespace {

using JsonKind = PlacedJson::Kind;

constexpr std::size_t max_object_bytes = std::size_t{1} << 20;
constexpr int max_value_depth = 64;

FileResult<PlacedJson> parse(const PlacedText& object) {
  if (object.text.size() > max_object_bytes) {
    return misread(object.at,
                   fmt::format("this line has {} bytes, but the limit for an operation is {}",
                               object.text.size(), max_object_bytes));
  }
  FileResult<PlacedJson> parsed = read_lenient_json(object.text, object.at);
  if (!parsed) return misread(parsed.error().at, "expected one complete JSON object on this line");
  if (parsed->kind != JsonKind::table)
    return misread(object.at, "expected an operation as a JSON object");
  return parsed;
}

std::optional<OpValue> value_from(const PlacedJson& from, int depth) {
  if (from.kind == JsonKind::null) return OpValue{};
  if (from.kind == JsonKind::whole) return OpValue{from.whole};
  if (from.kind != JsonKind::list && from.kind != JsonKind::table) return OpValue{from.text};
  if (depth == max_value_depth) return std::nullopt;
  OpValue::List list;
  for (const PlacedJson& item : from.items) {
    std::optional<OpValue> value = value_from(item, depth + 1);
    if (!value) return std::nullopt;
    list.push_back(std::move(*value));
  }
  for (const auto& [name, field] : from.members()) {
    std::optional<OpValue> value = value_from(*field, depth + 1);
    if (!value) return std::nullopt;
    list.push_back(OpValue{OpValue::List{OpValue{std::string(name)}, std::move(*value)}});
  }
  return OpValue{std::move(list)};
}

/// Converts a value to text. The items of a list are separated by spaces.
std::string text_from(const PlacedJson& from) {
  std::string text = from.text;
  for (const PlacedJson& item : from.items) text += (text.empty() ? "" : " ") + text_from(item);
  for (const auto& [name, field] : from.members())
    text += (text.empty() ? "" : " ") + text_from(*field);
  return text;
}

/// Whether the value has a number of which parsing may have dropped digits.
bool has_rounded_number(const PlacedJson& value) {
  constexpr double largest_exact = 9e15;
  return std::ranges::any_of(value.items, has_rounded_number) ||
         std::ranges::any_of(value.fields, has_rounded_number,
                             &std::pair<std::string, PlacedJson>::second) ||
         (std::abs(value.number) > largest_exact &&
          value.text.find_first_of(".e") != value.text.npos);
}

/// The text of a process, a key or an owner. Different values have different texts.
std::string name_from(const PlacedJson& from) {
  if (from.kind == JsonKind::list || from.kind == JsonKind::table) return from.canonical();
  const bool is_whole = from.kind == JsonKind::fraction && from.text.ends_with(".0");
  return is_whole ? std::to_string(static_cast<std::int64_t>(from.number)) : from.text;
}

FileError missing_field_error(const PlacedText& source, const std::vector<std::string>& unknown,
                              const std::string& wanted) {
  const std::string near = nearest_name(wanted, unknown);
  const std::size_t name = source.text.find(fmt::format("\"{}\"", near));
  return {near.empty() || name == std::string_view::npos ? source.at : source.of(name),
          fmt::format("this operation has no field \"{}\"", wanted),
          near.empty() ? "" : fmt::format("did you mean \"{}\"?", wanted)};
}

/// The fast path for an integer under its canonical name. Returns false for any other field.
bool set_integer_field(NamedField named, const PlacedJson& value, Op& op, ProcessNames& processes) {
  if (value.kind != JsonKind::whole || !named.own) return false;
  if (named.field == OpField::process) {
    op.process = processes.of(value.whole);
  } else if (named.field == OpField::time && named.unit == 1) {
    op.time = WorldTime(Duration(value.whole));
  } else if (named.field == OpField::index) {
    op.index = value.whole;
  } else {
    return false;
  }
  return true;
}

}  // namespace

FileResult<JsonOpReader::Layout> JsonOpReader::layout_of(const PlacedText& source,
                                                         const PlacedJson& object,
                                                         HistoryFile& file) {
  Layout layout;
  std::map<std::string_view, std::size_t> positions;
  for (const auto& [name, value] : object.fields) {
    positions[name] = layout.names.size();
    layout.names.push_back(name);
  }
  std::vector<std::string> unknown;
  for (const bool own : {true, false}) {  // a canonical name wins over an alias
    for (const auto& [name, position] : positions) {
      const std::optional<NamedField> named = field_named(name);
      if (named ? named->own != own : own) continue;
      if (named && !layout.known[static_cast<std::size_t>(named->field)]) {
        layout.known[static_cast<std::size_t>(named->field)] = KnownField{*named, position};
      } else {
        unknown.emplace_back(name);
      }
    }
  }
  for (const auto& [field, name] : {std::pair(OpField::process, "process"),
                                    std::pair(OpField::type, "type"), std::pair(OpField::f, "f")}) {
    if (!layout.known[static_cast<std::size_t>(field)])
      return misread(missing_field_error(source, unknown, name));
  }
  for (const std::string& other : unknown)
    add_note(file, fmt::format("the field \"{:.60}\" was ignored", other));
  return layout;
}

FileResult<void> JsonOpReader::read_field(NamedField named, const std::string& name,
                                          const PlacedJson& value, Op& op,
                                          ProcessNames& processes) {
  const OpField field = named.field;
  if (field == OpField::value) {
    std::optional<OpValue> read = value_from(value, 0);
    if (!read)
      return misread(value.at, "value must be null, an integer, a string, or a list of these");
    op.value = std::move(*read);
    return {};
  }
  const bool is_name =
      field == OpField::process || field == OpField::key || field == OpField::owner;
  if (is_name && has_rounded_number(value)) {
    return misread(value.at, fmt::format("the number in {} has too many digits", name),
                   "write it as a string");
  }
  const std::string text = is_name ? name_from(value) : text_from(value);
  const std::size_t first_gap = text_.gaps().size();
  const std::optional<std::string_view> expected = text_.read(named, text, op, processes);
  for (std::size_t gap = first_gap; gap < text_.gaps().size(); ++gap)
    text_.gaps()[gap].at = value.at;
  if (!expected) return {};
  const std::string near =
      field == OpField::type ? nearest_name(text, {"invoke", "ok", "fail", "info"}) : std::string();
  return misread(value.at, fmt::format("{} must be {}, not \"{:.60}\"", name, *expected, text),
                 near.empty() ? "" : fmt::format("did you mean \"{}\"?", near));
}

FileResult<Op> JsonOpReader::read(const PlacedText& object, HistoryFile& file,
                                  ProcessNames& processes) {
  const FileResult<PlacedJson> parsed = parse(object);
  if (!parsed) return misread(parsed.error());
  const auto name_of_field = &std::pair<std::string, PlacedJson>::first;
  if (!layout_ || !std::ranges::equal(parsed->fields, layout_->names, {}, name_of_field)) {
    FileResult<Layout> layout = layout_of(object, *parsed, file);
    if (!layout) return misread(layout.error());
    layout_ = std::move(*layout);
  }
  Op op;
  text_.gaps().clear();
  for (const std::optional<KnownField>& known : layout_->known) {
    if (!known) continue;
    const auto& [name, value] = parsed->fields[known->position];
    if (set_integer_field(known->named, value, op, processes)) continue;
    const FileResult<void> read = read_field(known->named, name, value, op, processes);
    if (!read) return misread(read.error());
  }
  text_.end(file);
  return op;
}

FileResult<bool> is_history_header(const PlacedText& object) {
  if (object.text.find("\"schema_version\"") == std::string_view::npos) return false;
  const FileResult<PlacedJson> parsed = parse(object);
  if (!parsed) return misread(parsed.error());
  const PlacedJson* const version = parsed->find("schema_version");
  if (version == nullptr) return false;
  if (version->number == history_schema_version) return true;
  return misread(version->at,
                 fmt::format("this version of Lockstep supports only schema_version {}",
                             history_schema_version),
                 "use the version of Lockstep that wrote the file");
}

}  // namespace lockstep
