#include "formats/logs/records/json_record.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>

#include "formats/logs/records/log_line.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/logs/records/wrappers.hpp"
#include "formats/syntax/flat_object.hpp"
#include "formats/syntax/json_depth.hpp"
#include "formats/syntax/lenient_json.hpp"

namespace lockstep {
namespace {

using nlohmann::json;

constexpr int max_field_depth = 8;

void collect_fields(const json& object, const std::string& path, int depth, RecordFields& fields) {
  for (const auto& item : object.items()) {
    const std::string name = path.empty() ? item.key() : path + "." + item.key();
    const json& value = item.value();
    if (value.is_object() && depth < max_field_depth) {
      collect_fields(value, name, depth + 1, fields);
    } else if (value.is_array()) {
      const bool all_strings =
          std::ranges::all_of(value, [](const json& one) { return one.is_string(); });
      if (all_strings) fields.take_list(name, value.get<std::vector<std::string>>());
    } else if (value.is_string()) {
      fields.take(name, value.get_ref<const std::string&>());
    } else if (value.is_primitive() && !value.is_null()) {
      fields.take(name, value.dump());
    }
  }
}

/// Substitutes field values into a Serilog-style template, such as "Acquired lock {LockName}".
template <typename Value>
void fill_template(std::string& text, const Value& value_of) {
  for (std::size_t open = text.find('{'); open != std::string::npos; open = text.find('{', open)) {
    const std::size_t close = text.find('}', open);
    if (close == std::string::npos) return;
    const std::optional<std::string> value = value_of(text.substr(open + 1, close - open - 1));
    if (value) text.replace(open, close - open + 1, *value);
    open += value ? value->size() : 1;
  }
}

}  // namespace

std::optional<LogRecord> read_json_record(const PlacedText& object) {
  std::vector<FlatField> flat;
  const auto is_container_field = [](const FlatField& field) { return field.name == "stream"; };
  if (read_flat_object(object.text, flat) && std::ranges::none_of(flat, is_container_field)) {
    RecordFields fields;
    for (const FlatField& field : flat) {
      if (field.value != "null") fields.take(field.name, field.value);
    }
    if (!fields.has_message_or_lock()) return std::nullopt;
    fill_template(fields.record().text, [&](const std::string& name) -> std::optional<std::string> {
      const auto field =
          std::ranges::find_if(flat, [&](const FlatField& one) { return one.name == name; });
      return field == flat.end() ? std::nullopt : std::optional(std::string(field->value));
    });
    fields.record().at = object.at;
    return unwrap_message(std::move(fields.record()));
  }
  json parsed = json::parse(without_deep_json(object.text), nullptr, false);
  if (parsed.is_discarded() && object.text.ends_with('}')) {
    parsed = json::parse(without_deep_json(lenient_json(object.text)), nullptr, false);
  }
  if (!parsed.is_object()) return std::nullopt;
  // Container runtimes wrap the program's line: {"log":"...","stream":"stdout","time":"..."}
  const auto log = parsed.find("log");
  if (log != parsed.end() && log->is_string() && parsed.contains("stream")) {
    std::string line = log->get<std::string>();
    while (line.ends_with('\n')) line.pop_back();
    LogRecord record = read_log_line(line, object.at);
    if (parsed.contains("time") && parsed["time"].is_string()) {
      add_wrapper_time(record, parse_timestamp(parsed["time"].get_ref<const std::string&>()));
    }
    if (record.line.empty()) record.line = std::move(line);
    return record;
  }
  RecordFields fields;
  collect_fields(parsed, {}, 0, fields);
  if (!fields.has_message_or_lock()) return std::nullopt;
  fill_template(fields.record().text, [&](const std::string& name) -> std::optional<std::string> {
    const json* scope = &parsed;
    for (const char* within : {"Properties", "properties"}) {
      if (!scope->contains(name) && parsed.contains(within)) scope = &parsed[within];
    }
    if (!scope->is_object() || !scope->contains(name)) return std::nullopt;
    const json& value = (*scope)[name];
    return value.is_string() ? value.get<std::string>() : value.dump();
  });
  fields.record().at = object.at;
  return unwrap_message(std::move(fields.record()));
}

void add_json_fields(std::string_view object, LogRecord& record) {
  const json parsed = json::parse(without_deep_json(object), nullptr, false);
  if (!parsed.is_object()) return;
  RecordFields fields;
  collect_fields(parsed, {}, 0, fields);
  const LogRecord& extra = fields.record();
  if (!record.time) record.time = extra.time;
  if (!extra.host.empty()) record.host = extra.host;
  if (!extra.who.empty()) {
    record.who = extra.who;
    record.is_owner = extra.is_owner;
  }
  if (!extra.key.empty()) record.key = extra.key;
  if (!extra.key.empty()) record.more_keys = extra.more_keys;
  if (!extra.process.empty()) record.process = extra.process;
  record.names_lock = record.names_lock || extra.names_lock;
  record.failed = record.failed || extra.failed;
  if (!extra.name.empty()) record.name = extra.name;
  if (!extra.entity.empty()) record.entity = extra.entity;
  if (!extra.entity.empty()) record.entity_field = extra.entity_field;
  if (extra.token != 0) record.token = extra.token;
  if (!extra.text.empty()) record.text += " ; " + extra.text;
}

}  // namespace lockstep
