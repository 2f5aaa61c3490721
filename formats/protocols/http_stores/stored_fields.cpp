#include "formats/protocols/http_stores/stored_fields.hpp"

#include <ranges>

#include "core/cut.hpp"
#include "formats/protocols/coordination.hpp"
#include "formats/protocols/values.hpp"
#include "formats/syntax/json_depth.hpp"
#include "formats/text/percent_encoding.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep::protocols {
namespace {

constexpr std::size_t most_leaves = 32;
constexpr std::size_t longest_leaf_path = 200;

std::optional<WallTime> time_in(std::string_view text, WallTime clock) {
  constexpr double year = 365 * 86400e3;
  constexpr std::size_t shortest_timestamp = 19;
  const auto now = static_cast<double>(clock.time_since_epoch() / 1ms);
  double number = parse_number<double>(text).value_or(0);
  if (number == 0 && text.size() >= shortest_timestamp && text[4] == '-') {
    const std::optional<Timestamp> time = parse_timestamp(text);
    if (time && time->length == text.size()) number = static_cast<double>(time->ns);
  }
  for (const double milliseconds : {number * 1e3, number, number / 1e3, number / 1e6}) {
    if (now > year && milliseconds > now - year && milliseconds < now + year)
      return WallTime(static_cast<std::int64_t>(milliseconds) * 1ms);
  }
  return std::nullopt;
}

Datum datum_of_leaf(const nlohmann::json& value) {
  if (value.is_null()) return {};
  if (value.is_boolean()) return boolean_value(value.get<bool>());
  if (value.is_number()) return number_value(value.dump());
  return string_value(cut(value.get_ref<const std::string&>(), longest_text));
}

}  // namespace

RequestTarget::RequestTarget(std::string_view target) {
  const std::size_t mark = std::min(target.find('?'), target.size());
  path = percent_decoded(target.substr(0, mark));
  for (const auto part : std::views::split(target.substr(std::min(mark + 1, target.size())), '&')) {
    const std::string pair(part.begin(), part.end());
    const std::size_t sign = pair.find('=');
    query.emplace_back(percent_decoded(pair.substr(0, sign)),
                       sign == std::string::npos ? "" : percent_decoded(pair.substr(sign + 1)));
  }
}

nlohmann::json json_in(std::string_view text) {
  nlohmann::json value = nlohmann::json::parse(without_deep_json(text), nullptr, false);
  if (value.is_discarded()) value = nullptr;
  return value;
}

const nlohmann::json& member_of(const nlohmann::json& object, std::string_view name) {
  static const nlohmann::json none;
  const auto found = object.find(name);
  return found == object.end() ? none : *found;
}

std::string string_at(const nlohmann::json& object, std::string_view name) {
  const nlohmann::json& value = member_of(object, name);
  return value.is_string() ? value.get<std::string>() : "";
}

const nlohmann::json::array_t& elements_of(const nlohmann::json& array) {
  static const nlohmann::json::array_t none;
  return array.is_array() ? array.get_ref<const nlohmann::json::array_t&>() : none;
}

const nlohmann::json::object_t& members_of(const nlohmann::json& object) {
  static const nlohmann::json::object_t none;
  return object.is_object() ? object.get_ref<const nlohmann::json::object_t&>() : none;
}

Field stored_field(std::string name, Datum value, WallTime clock) {
  const std::optional<WallTime> time = time_in(value.bytes, clock);
  return {std::move(name), std::move(value), time};
}

void add_leaves(const std::string& path, const nlohmann::json& value, WallTime clock,
                std::vector<Field>& fields) {
  if (fields.size() >= most_leaves || path.size() > longest_leaf_path) return;
  if (!value.is_structured())
    return fields.push_back(stored_field(path, datum_of_leaf(value), clock));
  for (const auto& one : value.items())
    add_leaves(path.empty() ? one.key() : path + "." + one.key(), one.value(), clock, fields);
}

std::vector<Field> fields_of_blob(const std::string& path, std::string_view bytes, WallTime clock) {
  constexpr std::size_t longest_parsed = 64 << 10;
  std::vector<Field> fields;
  if (bytes.size() <= longest_parsed) {
    if (const nlohmann::json value = json_in(bytes); value.is_object())
      add_leaves(path, value, clock, fields);
  }
  if (!fields.empty()) return fields;
  bytes = bytes.substr(0, bytes.find_last_not_of("\r\n") + 1);
  return {stored_field(path.empty() ? "body" : path, string_value(dotted_bytes(bytes)), clock)};
}

std::string assignments(const std::vector<Field>& fields, std::string_view separator) {
  std::string text;
  for (const Field& field : fields)
    append_item(text, field.name + " = " + sql_literal(field.value), separator);
  return text;
}

std::string condition_text(const DataAccess& access, bool is_shape) {
  if (access.kind == DataAccess::Kind::create) return " if absent";
  if (access.where.empty()) return "";
  if (!is_shape) return " if " + assignments(access.where, " and ");
  std::string names;
  for (const Field& field : access.where) append_item(names, field.name + " = ?", " and ");
  return " if " + names;
}

std::string values_text(const DataAccess& access) {
  return access.values.empty() ? "" : ": " + assignments(access.values);
}

void set_row(const std::vector<Field>& fields, EventResult& result) {
  if (fields.empty()) return;
  std::vector<Datum>& row = result.rows.emplace_back();
  for (const Field& field : fields) {
    result.columns.push_back(field.name);
    row.push_back(field.value);
  }
  result.text = assignments(fields);
}

void cover_prefix(DataAccess& access) {
  std::string end = access.object;
  while (end.ends_with('\xff')) end.pop_back();
  if (!end.empty()) end.back() = static_cast<char>(end.back() + 1);
  access.range_end = end.empty() ? std::string(1, '\0') : end;
}

}  // namespace lockstep::protocols
