#include "formats/history/json_operation.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <optional>

#include "core/suggest.hpp"
#include "formats/history/jsonl.hpp"
#include "formats/syntax/json_depth.hpp"
#include "formats/syntax/lenient_json.hpp"

namespace lockstep {
namespace {

using nlohmann::json;

constexpr std::size_t longest_object = std::size_t{1} << 20;
constexpr int deepest_value = 64;

FileResult<json> parse(const PlacedText& object) {
  if (object.text.size() > longest_object) {
    return misread(object.at, fmt::format("a line of {} bytes; an operation takes at most {}",
                                          object.text.size(), longest_object));
  }
  try {
    json parsed = json::parse(without_deep_json(object.text));
    if (!parsed.is_object()) return misread(object.at, "expected a JSON object: one operation");
    return parsed;
  } catch (const json::parse_error& error) {
    json mended = json::parse(without_deep_json(lenient_json(object.text)), nullptr, false);
    if (mended.is_object()) return mended;
    const std::size_t offset =
        std::min(error.byte == 0 ? 0 : error.byte - 1, object.text.size() - 1);
    return misread(object.of(offset), "expected one whole JSON object on this line");
  } catch (const json::out_of_range&) {
    return misread(object.at, "a number on this line is too large");
  }
}

/// Where the value of a field begins, or its name. The parsed object does not keep it, and a name
/// can't look like this inside a string, where its quotes would be escaped.
Place place_of(const PlacedText& object, const std::string& name, bool value) {
  std::size_t i = object.text.find(fmt::format("\"{}\"", name));
  if (i == std::string_view::npos) return object.at;
  if (value) i = object.text.find_first_not_of(" \t\r\n:", i + name.size() + 2);
  return i == std::string_view::npos ? object.at : object.of(i);
}

std::optional<OpValue> value_from(const json& from, int depth) {
  if (from.is_null()) return OpValue{};
  if (from.is_string()) return OpValue{from.get<std::string>()};
  if (from.is_boolean()) return OpValue{std::string(from.get<bool>() ? "true" : "false")};
  if (from.is_number_integer()) {
    if (from.is_number_unsigned() && from.get<std::uint64_t>() > INT64_MAX) return std::nullopt;
    return OpValue{from.get<std::int64_t>()};
  }
  if (from.is_number()) return OpValue{from.dump()};
  if (depth == deepest_value) return std::nullopt;
  OpValue::List list;
  for (const auto& item : from.items()) {
    std::optional<OpValue> value = value_from(item.value(), depth + 1);
    if (!value) return std::nullopt;
    if (from.is_object()) {
      value = OpValue{OpValue::List{OpValue{std::string(item.key())}, std::move(*value)}};
    }
    list.push_back(std::move(*value));
  }
  return OpValue{std::move(list)};
}

/// What stands in a field that is text or a number; the items of a list by blanks.
std::string text_from(const json& from, int depth = 0) {
  if (from.is_null()) return {};
  if (from.is_string()) return from.get<std::string>();
  if (!from.is_structured() || depth == deepest_value) return from.dump();
  std::string text;
  for (const json& item : from) text += (text.empty() ? "" : " ") + text_from(item, depth + 1);
  return text;
}

/// The fields of an operation, by what they say. Lockstep's own names come before others.
struct Found {
  std::array<const std::string*, 10> names{};
  std::array<NamedField, 10> fields{};
  std::vector<std::string> others{};
};

Found fields_in(const json& object) {
  Found found;
  for (const bool own : {true, false}) {
    for (const auto& [name, value] : object.get_ref<const json::object_t&>()) {
      const std::optional<NamedField> field = field_named(name);
      if (field && field->own != own) continue;
      const auto place = field ? static_cast<std::size_t>(field->field) : 0;
      if (field && found.names[place] == nullptr) {
        found.names[place] = &name;
        found.fields[place] = *field;
      } else if (!own || field) {
        found.others.push_back(name);
      }
    }
  }
  return found;
}

FileError lacking(const PlacedText& object, const Found& found, const std::string& wanted) {
  const std::string near = nearest_name(wanted, found.others);
  return {near.empty() ? object.at : place_of(object, near, false),
          fmt::format("this operation has no field \"{}\"", wanted),
          near.empty() ? "" : fmt::format("did you mean \"{}\"?", wanted)};
}

}  // namespace

std::optional<Op> JsonOperations::read_alike(const PlacedText& object, ProcessNames& processes) {
  if (layout_.names.empty() || !read_flat_object(object.text, flat_)) return std::nullopt;
  const bool alike = std::equal(
      flat_.begin(), flat_.end(), layout_.names.begin(), layout_.names.end(),
      [](const FlatField& field, const std::string& name) { return field.name == name; });
  if (!alike) return std::nullopt;
  Op op;
  text_.gaps().clear();
  for (const auto& [named, place] : layout_.fields) {
    const FlatField& field = flat_[place];
    const bool null = field.kind == FlatField::Kind::word && field.value == "null";
    if (named.field != OpField::value) {
      if (text_.read(named, null ? std::string_view() : field.value, op, processes)) {
        return std::nullopt;
      }
    } else if (field.kind == FlatField::Kind::number) {
      op.value = OpValue{whole_number(field.value).value_or(0)};
    } else if (!null) {
      op.value = OpValue{std::string(field.value)};
    }
  }
  if (!text_.gaps().empty()) return std::nullopt;
  return op;
}

FileResult<Op> JsonOperations::read(const PlacedText& object, HistoryFile& file,
                                    ProcessNames& processes) {
  if (std::optional<Op> op = read_alike(object, processes)) {
    text_.end(file);
    return std::move(*op);
  }
  const FileResult<json> parsed = parse(object);
  if (!parsed) return misread(parsed.error());
  const Found found = fields_in(*parsed);
  for (const auto& [field, name] : {std::pair(OpField::process, "process"),
                                    std::pair(OpField::type, "type"), std::pair(OpField::f, "f")}) {
    if (found.names[static_cast<std::size_t>(field)] == nullptr) {
      return misread(lacking(object, found, name));
    }
  }
  for (const std::string& other : found.others) {
    add_note(file, fmt::format("the field \"{:.60}\" was passed over", other));
  }
  Op op;
  text_.gaps().clear();
  for (std::size_t i = 0; i < found.names.size(); ++i) {
    if (found.names[i] == nullptr) continue;
    const std::size_t open = text_.gaps().size();
    const std::string& name = *found.names[i];
    const json& value = parsed->at(name);
    if (found.fields[i].field == OpField::value) {
      std::optional<OpValue> read = value_from(value, 0);
      if (!read) {
        return misread(place_of(object, name, true),
                       "value is null, a whole number, text, or a list of these");
      }
      op.value = std::move(*read);
      continue;
    }
    const std::string text = text_from(value);
    const std::optional<std::string_view> expected =
        text_.read(found.fields[i], text, op, processes);
    for (std::size_t gap = open; gap < text_.gaps().size(); ++gap) {
      text_.gaps()[gap].at = place_of(object, name, true);
    }
    if (!expected) continue;
    const bool type = found.fields[i].field == OpField::type;
    const std::string near =
        type ? nearest_name(text, {"invoke", "ok", "fail", "info"}) : std::string();
    return misread(place_of(object, name, true),
                   fmt::format("{} is {}, not \"{:.60}\"", name, *expected, text),
                   near.empty() ? "" : fmt::format("did you mean \"{}\"?", near));
  }
  text_.end(file);
  layout_ = {};
  if (!read_flat_object(object.text, flat_)) return op;
  for (const FlatField& field : flat_) layout_.names.emplace_back(field.name);
  for (std::size_t i = 0; i < found.names.size(); ++i) {
    if (found.names[i] == nullptr) continue;
    const auto at = std::find(layout_.names.begin(), layout_.names.end(), *found.names[i]);
    layout_.fields.emplace_back(found.fields[i],
                                static_cast<std::size_t>(at - layout_.names.begin()));
  }
  return op;
}

FileResult<bool> is_history_header(const PlacedText& object) {
  if (object.text.find("\"schema_version\"") == std::string_view::npos) return false;
  const FileResult<json> parsed = parse(object);
  if (!parsed) return misread(parsed.error());
  if (!parsed->contains("schema_version")) return false;
  if (parsed->at("schema_version") == history_schema_version) return true;
  return misread(place_of(object, "schema_version", true),
                 fmt::format("this program reads schema_version {}", history_schema_version),
                 "the file was written by another version of lockstep");
}

}  // namespace lockstep
