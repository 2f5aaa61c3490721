// Renders the JSON Schemas in docs/ as tables of fields.
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "schema_files.hpp"
#include "tools/reference/markdown.hpp"
#include "tools/reference/pages.hpp"

namespace lockstep::reference {
namespace {

using Schema = nlohmann::ordered_json;

/// Returns null, which iterates like an empty list, if the keyword is absent.
const Schema& keyword(const Schema& schema, const char* name) {
  static const Schema absent;
  return schema.contains(name) ? schema.at(name) : absent;
}

std::string literal_of(const Schema& value) {
  return code(value.is_string() ? value.get<std::string>() : value.dump());
}

class SchemaTables {
 public:
  explicit SchemaTables(std::string_view text) : root_(Schema::parse(text)) {}

  /// A table for the top level, and one for each definition that is an object with fields.
  std::string markdown() const {
    std::string out = fields_table(root_);
    for (const auto& definition : keyword(root_, "$defs").items()) {
      const std::string fields = fields_table(definition.value());
      if (fields.empty()) continue;
      out += heading(3, definition.key()) + paragraph(definition.value().value("description", ""));
      out += fields;
    }
    return out;
  }

 private:
  std::string fields_table(const Schema& schema) const {
    std::vector<Cells> rows;
    add_fields(schema, "", rows);
    return table({"Field", "Type", "Description"}, rows);
  }

  void add_fields(const Schema& schema, const std::string& path, std::vector<Cells>& rows) const {
    if (!schema.is_object()) return;
    const std::string prefix = path.empty() ? "" : path + '.';
    const Schema& required = keyword(schema, "required");
    for (const auto& field : keyword(schema, "properties").items()) {
      const bool is_required =
          std::find(required.begin(), required.end(), Schema(field.key())) != required.end();
      std::string description = prose(field.value().value("description", ""));
      if (field.value().contains("default"))
        description += fmt::format(" (default: {})", literal_of(field.value().at("default")));
      const std::string name = code(prefix + field.key());
      rows.push_back({is_required ? name + " \\*" : name, type_of(field.value()), description});
      add_fields(field.value(), prefix + field.key(), rows);
    }
    add_fields(keyword(schema, "items"), path + "[]", rows);
    add_fields(keyword(schema, "additionalProperties"), prefix + "NAME", rows);
    // Next to "properties", alternatives only constrain those fields.
    if (schema.contains("properties")) return;
    for (const char* choice : {"oneOf", "anyOf"}) {
      for (const Schema& alternative : keyword(schema, choice)) add_fields(alternative, path, rows);
    }
  }

  std::string referenced_type(const std::string& target) const {
    if (target == "scenario.schema.json") return "[scenario](#scenario-files)";
    const std::string name = target.substr(target.rfind('/') + 1);
    const Schema& definition = root_.at("$defs").at(name);
    if (definition.contains("properties")) return fmt::format("[{0}](#{0})", name);
    return definition.contains("pattern") ? name + " string" : type_of(definition);
  }

  std::string basic_type(const std::string& type, const Schema& schema) const {
    const Schema& element = keyword(schema, type == "array" ? "items" : "additionalProperties");
    if (element.is_object() && (type == "array" || type == "object")) {
      return fmt::format("{} of {}", type == "array" ? "list" : "map", type_of(element));
    }
    if (type != "integer" || !schema.contains("minimum") || !schema.contains("maximum"))
      return type;
    return fmt::format("integer ({} to {})", schema.at("minimum").dump(),
                       schema.at("maximum").dump());
  }

  std::string type_of(const Schema& schema) const {
    if (schema.contains("$ref")) return referenced_type(schema.at("$ref").get<std::string>());
    if (schema.contains("const")) return literal_of(schema.at("const"));
    std::vector<std::string> types;
    for (const Schema& value : keyword(schema, "enum")) types.push_back(literal_of(value));
    if (!types.empty()) return fmt::format("{}", fmt::join(types, ", "));
    for (const Schema& type : keyword(schema, "type"))
      types.push_back(basic_type(type.get<std::string>(), schema));
    for (const char* choice : {"oneOf", "anyOf"}) {
      if (!types.empty()) break;
      for (const Schema& alternative : keyword(schema, choice))
        types.push_back(type_of(alternative));
    }
    return types.empty() ? "any" : fmt::format("{}", fmt::join(types, " or "));
  }

  Schema root_;
};

}  // namespace

OutputFile file_formats_page() {
  std::string out = page_title("File formats");
  out += paragraph(
      "A star (*) marks a required field. `list[].field` is a field of each list element, and "
      "`NAME` is any key. A duration is a string with a unit, such as `\"250ms\"`.");
  const auto add = [&](const char* title, const char* introduction, std::string_view schema) {
    out += heading(2, title) + paragraph(introduction) + SchemaTables(schema).markdown();
  };
  add("Scenario files",
      "A scenario is a TOML file with all inputs of one run. `lockstep run LOCK -o DIR` saves one, "
      "and `lockstep run FILE` runs it. Its JSON Schema is `scenario.schema.json`.",
      schema_files::scenario_schema_json);
  add("lockstep.toml",
      "This file describes what `lockstep test` tests, and the accepted risks. `lockstep init` "
      "drafts one. Its JSON Schema is `deployment.schema.json`.",
      schema_files::deployment_schema_json);
  add("JSON output of a run",
      "`run` prints this object with `--json`, and saves it as `outcome.json`. Its "
      "JSON Schema is `outcome.schema.json`.",
      schema_files::outcome_schema_json);
  add("JSON output of other commands",
      "With `--json`, a command prints one object, whose field `verb` names the command. Its JSON "
      "Schema is `verbs.schema.json`. Later versions may add fields to any output, so ignore the "
      "fields that you do not know.",
      schema_files::verbs_schema_json);
  return {"file-formats.md", out};
}

}  // namespace lockstep::reference
