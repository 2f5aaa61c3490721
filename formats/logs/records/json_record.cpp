#include "formats/logs/records/json_record.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <string>

#include "formats/logs/records/log_line.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/logs/records/wrappers.hpp"
#include "formats/syntax/lenient_json.hpp"

namespace lockstep {
namespace {

constexpr int max_field_depth = 8;

bool is_json_string(const PlacedJson& value) {
  return value.kind == PlacedJson::Kind::text;
}

void collect_fields(const PlacedJson& object, const std::string& path, int depth,
                    RecordFields& fields) {
  const auto last_values = object.members();  // loggers repeat a field to override it
  for (const auto& [key, value] : object.fields) {
    if (last_values.at(key) != &value) continue;
    const std::string name = path.empty() ? key : fmt::format("{}.{}", path, key);
    if (value.kind == PlacedJson::Kind::table) {
      if (depth < max_field_depth) collect_fields(value, name, depth + 1, fields);
    } else if (value.kind == PlacedJson::Kind::list) {
      std::vector<std::string> texts;
      for (const PlacedJson& item : value.items) texts.push_back(item.text);
      if (std::ranges::all_of(value.items, is_json_string)) fields.take_list(name, texts);
    } else if (value.kind != PlacedJson::Kind::null && value.text != "null") {
      fields.take(name, value.text);
    }
  }
}

/// Substitutes field values into a Serilog-style template, such as "Acquired lock {LockName}".
void fill_template(std::string& text, const PlacedJson& object) {
  for (std::size_t open = text.find('{'); open != std::string::npos; open = text.find('{', open)) {
    const std::size_t close = text.find('}', open);
    if (close == std::string::npos) return;
    const std::string name = text.substr(open + 1, close - open - 1);
    const PlacedJson* found = object.find(name);
    for (const char* within : {"Properties", "properties"}) {
      if (found == nullptr) found = object[within].find(name);
    }
    if (found == nullptr) {
      ++open;
      continue;
    }
    const std::string value = is_json_string(*found) ? found->text : found->canonical();
    text.replace(open, close - open + 1, value);
    open += value.size();
  }
}

}  // namespace

std::optional<LogRecord> read_json_record(const PlacedText& object) {
  const FileResult<PlacedJson> parsed = read_lenient_json(object.text, object.at);
  if (!parsed) return std::nullopt;
  // Container runtimes wrap the program's line: {"log":"...","stream":"stdout","time":"..."}
  if (is_json_string((*parsed)["log"]) && parsed->find("stream") != nullptr) {
    std::string line = (*parsed)["log"].text;
    while (line.ends_with('\n')) line.pop_back();
    LogRecord record = read_log_line(line, object.at);
    if (const PlacedJson& time = (*parsed)["time"]; is_json_string(time))
      add_wrapper_time(record, parse_timestamp(time.text));
    if (record.line.empty()) record.line = std::move(line);
    return record;
  }
  RecordFields fields;
  collect_fields(*parsed, {}, 0, fields);
  if (!fields.has_message_or_lock()) return std::nullopt;
  fill_template(fields.record().text, *parsed);
  fields.record().at = object.at;
  return unwrap_message(std::move(fields.record()));
}

void add_json_fields(std::string_view object, LogRecord& record) {
  const FileResult<PlacedJson> parsed = read_placed_json(object);
  if (!parsed) return;
  RecordFields fields;
  collect_fields(*parsed, {}, 0, fields);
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
