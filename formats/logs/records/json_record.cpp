#include "formats/logs/records/json_record.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>

#include "formats/logs/records/log_line.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/syntax/flat_object.hpp"
#include "formats/syntax/json_depth.hpp"
#include "formats/syntax/lenient_json.hpp"

namespace lockstep {
namespace {

using nlohmann::json;

constexpr int deepest_field = 8;

void take_all(const json& object, const std::string& path, int depth, RecordFields& fields) {
  for (const auto& item : object.items()) {
    const std::string name = path.empty() ? item.key() : path + "." + item.key();
    const json& value = item.value();
    if (value.is_object() && depth < deepest_field) {
      take_all(value, name, depth + 1, fields);
    } else if (value.is_array()) {
      const bool texts =
          std::all_of(value.begin(), value.end(), [](const json& one) { return one.is_string(); });
      if (texts) fields.take_list(name, value.get<std::vector<std::string>>());
    } else if (value.is_string()) {
      fields.take(name, value.get_ref<const std::string&>());
    } else if (value.is_primitive() && !value.is_null()) {
      fields.take(name, value.dump());
    }
  }
}

/// "Acquired lock {LockName}" with the value of that field, as Serilog and others write templates.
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
  const auto of_container = [](const FlatField& field) { return field.name == "stream"; };
  if (read_flat_object(object.text, flat) && std::none_of(flat.begin(), flat.end(), of_container)) {
    RecordFields fields;
    for (const FlatField& field : flat) {
      if (field.value != "null") fields.take(field.name, field.value);
    }
    if (!fields.tell_something()) return std::nullopt;
    fill_template(fields.record().text, [&](const std::string& name) -> std::optional<std::string> {
      const auto field = std::find_if(flat.begin(), flat.end(),
                                      [&](const FlatField& one) { return one.name == name; });
      return field == flat.end() ? std::nullopt : std::optional(std::string(field->value));
    });
    fields.record().at = object.at;
    return read_message(std::move(fields.record()));
  }
  json parsed = json::parse(without_deep_json(object.text), nullptr, false);
  if (parsed.is_discarded() && object.text.ends_with('}')) {
    parsed = json::parse(without_deep_json(lenient_json(object.text)), nullptr, false);
  }
  if (!parsed.is_object()) return std::nullopt;
  // A container's log wraps the program's own line: {"log":"...","stream":"stdout","time":"..."}
  const auto log = parsed.find("log");
  if (log != parsed.end() && log->is_string() && parsed.contains("stream")) {
    std::string line = log->get<std::string>();
    while (line.ends_with('\n')) line.pop_back();
    LogRecord record = read_log_line(line, object.at);
    if (!record.time && parsed.contains("time") && parsed["time"].is_string()) {
      record.time = read_clock(parsed["time"].get_ref<const std::string&>());
    }
    return record;
  }
  RecordFields fields;
  take_all(parsed, {}, 0, fields);
  if (!fields.tell_something()) return std::nullopt;
  fill_template(fields.record().text, [&](const std::string& name) -> std::optional<std::string> {
    const json* of = &parsed;
    for (const char* within : {"Properties", "properties"}) {
      if (!of->contains(name) && parsed.contains(within)) of = &parsed[within];
    }
    if (!of->is_object() || !of->contains(name)) return std::nullopt;
    const json& value = (*of)[name];
    return value.is_string() ? value.get<std::string>() : value.dump();
  });
  fields.record().at = object.at;
  return read_message(std::move(fields.record()));
}

void add_json_fields(std::string_view object, LogRecord& record) {
  const json parsed = json::parse(without_deep_json(object), nullptr, false);
  if (!parsed.is_object()) return;
  RecordFields fields;
  take_all(parsed, {}, 0, fields);
  const LogRecord& told = fields.record();
  if (!record.time) record.time = told.time;
  if (!told.host.empty()) record.host = told.host;
  if (!told.who.empty()) {
    record.who = told.who;
    record.is_owner = told.is_owner;
  }
  if (!told.key.empty()) record.key = told.key;
  if (!told.key.empty()) record.more_keys = told.more_keys;
  record.failed = record.failed || told.failed;
  if (!told.name.empty()) record.name = told.name;
  if (!told.thing.empty()) record.thing = told.thing;
  if (!told.thing.empty()) record.kind_of_thing = told.kind_of_thing;
  if (told.token != 0) record.token = told.token;
  if (!told.text.empty()) record.text += " ; " + told.text;
}

}  // namespace lockstep
