#include "formats/logs/records/query_results.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "formats/logs/records/json_record.hpp"
#include "formats/syntax/json_objects.hpp"
#include "formats/syntax/placed_json.hpp"

namespace lockstep {
namespace {

std::optional<PlacedText> next_object(JsonObjects& objects) {
  return objects.next().value_or(std::nullopt);
}

PlacedJson json_or_null(const PlacedText& object) {
  return read_placed_json(object.text, object.at).value_or(PlacedJson());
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
  while (const std::optional<PlacedText> object = next_object(streams)) {
    const PlacedJson stream = json_or_null(*object);
    for (const PlacedJson& value : stream["values"].items) {
      if (value.items.size() < 2) continue;
      PlacedJson entry{.kind = PlacedJson::Kind::table, .fields = stream["stream"].fields};
      entry.fields.emplace_back("timestamp", value.items[0]);
      entry.fields.emplace_back("message", value.items[1]);
      emit_entry({entry.canonical(), value.items[0].at}, on_entry);
    }
  }
}

/// CloudWatch: {"results": [[{"field": NAME, "value": TEXT}, ...], ...]}
void read_results(JsonObjects& cells, const EntryCallback& on_entry) {
  for (std::optional<PlacedText> cell = next_object(cells); cell;) {
    const Place at = cell->at;
    PlacedJson entry{.kind = PlacedJson::Kind::table};
    for (bool same_row = true; cell && same_row;) {
      const PlacedJson one = json_or_null(*cell);
      // "@log" is the log group, not a message.
      if (one["field"].text != "@log") entry.fields.emplace_back(one["field"].text, one["value"]);
      const char* end = &cell->text.back();
      cell = next_object(cells);
      same_row = cell && std::count(end, &cell->text.front(), ']') == 0;
    }
    emit_entry({entry.canonical(), at}, on_entry);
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
