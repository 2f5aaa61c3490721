// Makes docs/scenario.schema.json from the keys of the file.

#include "formats/scenario/program_fields.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/scenario/value_kinds.hpp"
#include "formats/syntax/json_writer.hpp"

namespace lockstep {
namespace scenario_file {
namespace {

using Names = std::vector<std::string>;

template <class Value>
void describe(JsonWriter& out, Range range);

template <Table Owner>
void describe_keys(JsonWriter& out) {
  for_each_key<Owner>([&out]<class Base, class Value>(const Key<Base, Value>& key) {
    out.key(key.name).object().field("description", key.meaning);
    describe<Value>(out, key.range);
    out.end();
  });
}

template <Table Owner>
void describe_table(JsonWriter& out) {
  out.field("type", "object").key("properties").object();
  describe_keys<Owner>(out);
  out.end().field("additionalProperties", false);
  if constexpr (std::is_same_v<Owner, FaultEntry>) out.field("required", Names{"kind"});
}

template <class Value>
void describe(JsonWriter& out, Range range) {
  if constexpr (std::is_same_v<Value, std::string>) {
    out.field("type", "string");
  } else if constexpr (std::is_same_v<Value, bool>) {
    out.field("type", "boolean");
  } else if constexpr (std::is_same_v<Value, Duration> || std::is_same_v<Value, WorldTime>) {
    out.field("type", "string").field("pattern", R"(^[0-9]+(\.[0-9]{1,15})?(h|m|s|ms|us|ns)$|^0$)");
  } else if constexpr (std::is_integral_v<Value>) {
    if (range.most == any_seed.most && range.least == any_seed.least) {
      out.field("type", Names{"integer", "string"}).field("pattern", "^[0-9]{1,20}$");
    } else {
      out.field("type", "integer");
    }
    if (range.least >= any_seed.least) out.field("minimum", std::max<std::int64_t>(range.least, 0));
    if (range.most != Range().most) out.field("maximum", range.most);
  } else if constexpr (std::is_enum_v<Value>) {
    out.field("enum", Names(names_of<Value>.begin(), names_of<Value>.end()));
  } else if constexpr (std::is_same_v<Value, PointParts> || std::is_same_v<Value, StopEntry>) {
    out.field("$ref", "#/$defs/point");
  } else if constexpr (Table<Value>) {
    describe_table<Value>(out);
  } else if constexpr (Optional<Value>) {
    describe<typename Value::value_type>(out, range);
  } else if constexpr (Pair<Value>) {
    describe<Names>(out, range);
  } else if constexpr (Map<Value>) {
    out.field("type", "object").key("additionalProperties").object();
    describe<typename Value::mapped_type>(out, range);
    out.end();
  } else {
    out.field("type", "array").key("items").object();
    describe<typename Value::value_type>(out, range);
    out.end();
  }
}

}  // namespace
}  // namespace scenario_file

std::string scenario_schema() {
  using namespace scenario_file;
  JsonWriter out;
  out.object().field("$schema", "https://json-schema.org/draft/2020-12/schema");
  out.field("title", "Scenario file");
  out.field("description",
            "The inputs of one simulation that differ from the defaults. Durations include a "
            "unit, such as \"250ms\".");
  out.field("type", "object").key("properties").object();
  out.key("schema_version").object().field("description", "The version of this file format.");
  out.field("const", version).end();
  describe_keys<ScenarioEntry>(out);
  for (const OpenTable& table : open_tables)
    out.key(table.name).object().field("description", table.meaning).field("type", "object").end();
  out.end().field("required", Names{"lock"}).field("additionalProperties", false);
  out.key("$defs").object().key("point").object();
  out.field("description", "A place in a real program. Only a stop has `occurrence` here.");
  describe_table<StopEntry>(out);
  out.end().end().end();
  return out.text() + "\n";
}

}  // namespace lockstep
