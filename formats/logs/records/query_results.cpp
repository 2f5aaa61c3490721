#include "formats/logs/records/query_results.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <string>

#include "formats/logs/records/json_record.hpp"
#include "formats/syntax/json_depth.hpp"
#include "formats/syntax/json_objects.hpp"

namespace lockstep {
namespace {

std::optional<PlacedText> next_object(JsonObjects& objects) {
  return objects.next().value_or(std::nullopt);
}

void emit_entry(const PlacedText& object, const EntryCallback& on_entry) {
  if (const std::optional<LogRecord> entry = read_json_record(object))
    on_entry(*entry, object.text);
}

/// Elasticsearch: {"hits": {"hits": [{"_source": ENTRY}, ...]}}
void read_hits(JsonObjects& hits, const EntryCallback& on_entry) {
  while (const std::optional<PlacedText> hit = next_object(hits)) emit_entry(*hit, on_entry);
}

/// Loki: {"data": {"result": [{"stream": LABELS, "values": [["NANOSECONDS", "LINE"], ...]}, ...]}}
void read_streams(JsonObjects& streams, const EntryCallback& on_entry) {
  while (std::optional<PlacedText> rest = next_object(streams)) {
    nlohmann::json stream = nlohmann::json::parse(without_deep_json(rest->text), nullptr, false);
    if (!stream.is_object() || !stream["values"].is_array()) continue;
    nlohmann::json entry = nlohmann::json::object();
    for (const auto& label : stream["stream"].items()) {
      if (label.value().is_string()) entry[label.key()] = label.value();
    }
    for (const nlohmann::json& value : stream["values"]) {
      if (!value.is_array() || value.size() < 2 || !value[0].is_string() || !value[1].is_string())
        continue;
      const std::size_t at = std::min(rest->text.find(value[0].dump(), 1), rest->text.size());
      rest = PlacedText{rest->text.substr(at), rest->of(at)};
      entry["timestamp"] = value[0];
      entry["message"] = value[1];
      emit_entry({entry.dump(), rest->at}, on_entry);
    }
  }
}

/// CloudWatch: {"results": [[{"field": NAME, "value": TEXT}, ...], ...]}
void read_results(JsonObjects& cells, const EntryCallback& on_entry) {
  for (std::optional<PlacedText> cell = next_object(cells); cell;) {
    const Place at = cell->at;
    nlohmann::json entry = nlohmann::json::object();
    for (bool same_row = true; cell && same_row;) {
      nlohmann::json one = nlohmann::json::parse(without_deep_json(cell->text), nullptr, false);
      const bool whole = one.is_object() && one["field"].is_string() && one["value"].is_string();
      // "@log" is the log group, not a message.
      if (whole && one["field"] != "@log") entry[one["field"].get<std::string>()] = one["value"];
      const char* end = &cell->text.back();
      cell = next_object(cells);
      same_row = cell && std::count(end, &cell->text.front(), ']') == 0;
    }
    emit_entry({entry.dump(), at}, on_entry);
  }
}

struct LogStore {
  std::string_view list;       // the JSON member that contains the entries
  std::string_view first_key;  // how the first entry's first key starts
  void (*read)(JsonObjects& objects, const EntryCallback& on_entry);

  /// Returns the offset of the first entry, or npos.
  std::size_t find_first_entry(std::string_view text) const {
    for (std::size_t at = text.find(list); at < text.size(); at = text.find(list, at + 1)) {
      const std::size_t object = text.find_first_not_of(" \t\r\n:[", at + list.size());
      if (object == std::string_view::npos || text[object] != '{') continue;
      const bool listed = text.substr(at, object - at).find('[') != std::string_view::npos;
      const std::size_t name = std::min(text.find('"', object), text.size());
      if (listed && text.substr(name).starts_with(first_key)) return object;
    }
    return std::string_view::npos;
  }
};

constexpr auto log_stores = std::to_array<LogStore>({
    {"\"hits\"", "\"_", read_hits},
    {"\"result\"", "\"stream\"", read_streams},
    {"\"results\"", "\"field\"", read_results},
});

}  // namespace

bool read_query_results(std::string_view text, const EntryCallback& on_entry) {
  constexpr std::size_t max_preamble_bytes = 4096;
  JsonObjects document(text);
  const std::optional<PlacedText> page = next_object(document);
  if (!page) return false;
  const auto* store = std::ranges::find_if(log_stores, [&](const LogStore& one) {
    return one.find_first_entry(page->text.substr(0, max_preamble_bytes)) != std::string_view::npos;
  });
  if (store == log_stores.end()) return false;
  for (std::optional<PlacedText> one = page; one; one = next_object(document)) {
    const std::size_t at = store->find_first_entry(one->text);
    if (at == std::string_view::npos) continue;
    JsonObjects objects(one->text.substr(at), one->of(at));
    store->read(objects, on_entry);
  }
  return true;
}

}  // namespace lockstep
