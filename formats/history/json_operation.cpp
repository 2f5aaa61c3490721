#include "formats/history/json_operation.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>
#include <optional>

#include "formats/history/jsonl.hpp"
#include "formats/syntax/json_depth.hpp"
#include "formats/syntax/lenient_json.hpp"
#include "formats/text/suggest.hpp"

namespace lockstep {
namespace {

using nlohmann::json;

constexpr std::size_t max_object_bytes = std::size_t{1} << 20;
constexpr int max_value_depth = 64;

FileResult<json> parse(const PlacedText& object) {
  if (object.text.size() > max_object_bytes) {
    return misread(object.at,
                   fmt::format("this line has {} bytes, but the limit for an operation is {}",
                               object.text.size(), max_object_bytes));
  }
  try {
    json parsed = json::parse(without_deep_json(object.text));
    if (!parsed.is_object()) return misread(object.at, "expected an operation as a JSON object");
    return parsed;
  } catch (const json::parse_error& error) {
    json repaired = json::parse(without_deep_json(lenient_json(object.text)), nullptr, false);
    if (repaired.is_object()) return repaired;
    const std::size_t offset =
        std::min(error.byte == 0 ? 0 : error.byte - 1, object.text.size() - 1);
    return misread(object.of(offset), "expected one complete JSON object on this line");
  } catch (const json::out_of_range&) {
    return misread(object.at, "a number on this line is too large");
  }
}

/// Finds a field's value, or its name, in the text, because the parsed object has no positions. The
/// quoted name cannot occur inside a string, where its quotes would be escaped.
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
  if (depth == max_value_depth) return std::nullopt;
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

/// Converts a value to text. The items of a list are separated by spaces.
std::string text_from(const json& from, int depth = 0) {
  if (from.is_null()) return {};
  if (from.is_string()) return from.get<std::string>();
  if (!from.is_structured() || depth == max_value_depth) return from.dump();
  std::string text;
  for (const json& item : from) text += (text.empty() ? "" : " ") + text_from(item, depth + 1);
  return text;
}

/// Whether the value has a number of which parsing may have dropped digits.
bool has_rounded_number(const json& value) {
  constexpr double largest_exact = 9e15;
  if (value.is_structured()) return std::ranges::any_of(value, has_rounded_number);
  return value.is_number_float() && std::abs(value.get<double>()) > largest_exact;
}

/// The text of a process, a key or an owner. Different values have different texts.
std::string name_from(const json& from) {
  if (from.is_structured()) return from.dump();
  const bool is_whole =
      from.is_number_float() && std::trunc(from.get<double>()) == from.get<double>();
  return is_whole ? std::to_string(from.get<std::int64_t>()) : text_from(from);
}

/// The known fields of an object, indexed by OpField. A canonical name wins over an alias.
struct ObjectFields {
  std::array<const std::string*, 10> names{};
  std::array<NamedField, 10> fields{};
  std::vector<std::string> unknown{};
};

ObjectFields classify_fields(const json& object) {
  ObjectFields found;
  for (const bool own : {true, false}) {
    for (const auto& [name, value] : object.get_ref<const json::object_t&>()) {
      const std::optional<NamedField> field = field_named(name);
      if (field && field->own != own) continue;
      const auto place = field ? static_cast<std::size_t>(field->field) : 0;
      if (field && found.names[place] == nullptr) {
        found.names[place] = &name;
        found.fields[place] = *field;
      } else if (!own || field) {
        found.unknown.push_back(name);
      }
    }
  }
  return found;
}

FileError missing_field_error(const PlacedText& object, const ObjectFields& found,
                              const std::string& wanted) {
  const std::string near = nearest_name(wanted, found.unknown);
  return {near.empty() ? object.at : place_of(object, near, false),
          fmt::format("this operation has no field \"{}\"", wanted),
          near.empty() ? "" : fmt::format("did you mean \"{}\"?", wanted)};
}

/// Sets a field that has its canonical name and JSON type. Returns false for any other field.
bool set_canonical_field(const FlatField& field, Op& op) {
  const std::string_view name = field.name;
  if (field.kind == FlatField::Kind::number) {
    if (name == "time_ns") {
      op.time = WorldTime(Duration(field.number));
    } else if (name == "process") {
      op.process = field.number;
    } else if (name == "value") {
      op.value.held = field.number;
    } else if (name == "token" && field.number >= 0) {
      op.token = static_cast<std::uint64_t>(field.number);
    } else if (name == "index") {
      op.index = field.number;
    } else {
      return false;
    }
    return true;
  }
  if (field.kind != FlatField::Kind::text) {
    return field.kind == FlatField::Kind::null && name == "value";
  }
  if (name == "type") {
    for (const OpType type : {OpType::ok, OpType::invoke, OpType::info, OpType::fail}) {
      op.type = type;
      if (field.value == name_of(type)) return true;
    }
    return false;
  }
  std::string* text = name == "f"       ? &op.f
                      : name == "key"   ? &op.key
                      : name == "owner" ? &op.owner
                      : name == "error" ? &op.error
                      : name == "value" ? &op.value.held.emplace<std::string>()
                                        : nullptr;
  if (text != nullptr) *text = field.value;
  return text != nullptr;
}

}  // namespace

bool JsonOpReader::read_canonical(Op& op) const {
  int required = 0;
  for (const FlatField& field : flat_) {
    if (!set_canonical_field(field, op)) return false;
    if (field.name == "process" || field.name == "type") ++required;
  }
  return required == 2 && !op.f.empty() && (text_.keeps_names() || is_clean_name(op.f));
}

std::optional<Op> JsonOpReader::read_with_layout(ProcessNames& processes) {
  const bool alike = std::equal(
      flat_.begin(), flat_.end(), layout_.names.begin(), layout_.names.end(),
      [](const FlatField& field, const std::string& name) { return field.name == name; });
  if (!alike) return std::nullopt;
  Op op;
  text_.gaps().clear();
  for (const auto& [named, place] : layout_.fields) {
    const FlatField& field = flat_[place];
    const bool null = field.kind == FlatField::Kind::null;
    if (named.field != OpField::value) {
      if (text_.read(named, null ? std::string_view() : field.value, op, processes)) {
        return std::nullopt;
      }
    } else if (field.kind == FlatField::Kind::number) {
      op.value = OpValue{field.number};
    } else if (!null) {
      op.value = OpValue{std::string(field.value)};
    }
  }
  if (!text_.gaps().empty()) return std::nullopt;
  return op;
}

FileResult<Op> JsonOpReader::read(const PlacedText& object, HistoryFile& file,
                                  ProcessNames& processes) {
  if (!read_flat_object(object.text, flat_)) {
    flat_.clear();
  } else if (Op op; read_canonical(op)) {
    op.process = processes.of(op.process);
    return op;
  } else if (std::optional<Op> same_layout = read_with_layout(processes)) {
    text_.end(file);
    return std::move(*same_layout);
  }
  return read_general(object, file, processes);
}

FileResult<Op> JsonOpReader::read_general(const PlacedText& object, HistoryFile& file,
                                          ProcessNames& processes) {
  const FileResult<json> parsed = parse(object);
  if (!parsed) return misread(parsed.error());
  const ObjectFields found = classify_fields(*parsed);
  for (const auto& [field, name] : {std::pair(OpField::process, "process"),
                                    std::pair(OpField::type, "type"), std::pair(OpField::f, "f")}) {
    if (found.names[static_cast<std::size_t>(field)] == nullptr) {
      return misread(missing_field_error(object, found, name));
    }
  }
  for (const std::string& other : found.unknown) {
    add_note(file, fmt::format("the field \"{:.60}\" was ignored", other));
  }
  Op op;
  text_.gaps().clear();
  for (std::size_t i = 0; i < found.names.size(); ++i) {
    if (found.names[i] == nullptr) continue;
    const std::size_t first_gap = text_.gaps().size();
    const std::string& name = *found.names[i];
    const json& value = parsed->at(name);
    if (found.fields[i].field == OpField::value) {
      std::optional<OpValue> read = value_from(value, 0);
      if (!read) {
        return misread(place_of(object, name, true),
                       "value must be null, an integer, a string, or a list of these");
      }
      op.value = std::move(*read);
      continue;
    }
    const OpField field = found.fields[i].field;
    const bool is_name =
        field == OpField::process || field == OpField::key || field == OpField::owner;
    if (is_name && has_rounded_number(value)) {
      return misread(place_of(object, name, true),
                     fmt::format("the number in {} has too many digits", name),
                     "write it as a string");
    }
    const std::string text = is_name ? name_from(value) : text_from(value);
    const std::optional<std::string_view> expected =
        text_.read(found.fields[i], text, op, processes);
    for (std::size_t gap = first_gap; gap < text_.gaps().size(); ++gap) {
      text_.gaps()[gap].at = place_of(object, name, true);
    }
    if (!expected) continue;
    const bool type = field == OpField::type;
    const std::string near =
        type ? nearest_name(text, {"invoke", "ok", "fail", "info"}) : std::string();
    return misread(place_of(object, name, true),
                   fmt::format("{} must be {}, not \"{:.60}\"", name, *expected, text),
                   near.empty() ? "" : fmt::format("did you mean \"{}\"?", near));
  }
  text_.end(file);
  layout_ = {};
  if (flat_.empty()) return op;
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
                 fmt::format("this version of Lockstep supports only schema_version {}",
                             history_schema_version),
                 "use the version of Lockstep that wrote the file");
}

}  // namespace lockstep
