#include "programs/deployment/config/compose/compose_yaml.hpp"

#include <yaml-cpp/yaml.h>

#include "programs/deployment/config/toml_fields.hpp"

namespace lockstep::deployment {
namespace {

// Aliases can make a small file stand for a huge or an endless tree.
constexpr std::size_t largest_compose_file = 1 << 20;
constexpr std::size_t largest_compose_tree = 16 << 20;  // in bytes, roughly
constexpr std::size_t size_of_yaml_node = 100;
constexpr int deepest_yaml = 40;

Place place_of_mark(const YAML::Mark& mark) {
  return {static_cast<std::size_t>(std::max(mark.line, 0)) + 1,
          static_cast<std::size_t>(std::max(mark.column, 0)) + 1};
}

class YamlConverter {
 public:
  explicit YamlConverter(VariableScope& scope) : scope_(scope) {}

  nlohmann::json convert(const YAML::Node& node, int depth) {
    size_ += size_of_yaml_node;
    if (depth > deepest_yaml || size_ > largest_compose_tree)
      refuse(place_of_mark(node.Mark()), "with its aliases, this file is too large or too deep");
    if (node.Tag() == "!reset") return {{replacement_key, nullptr}};
    nlohmann::json value;
    if (node.IsMap()) {
      value = convert_map(node, depth);
    } else if (node.IsSequence()) {
      value = nlohmann::json::array();
      for (const auto& item : node) value.push_back(convert(item, depth + 1));
    } else if (node.IsScalar()) {
      const Result<std::string> text = expand_variables(node.Scalar(), scope_);
      if (!text)
        refuse(place_of_mark(node.Mark()), text.error().text,
               "variables come from the environment and from .env");
      size_ += text->size();
      value = *text;
    }
    if (node.Tag() != "!override") return value;
    return nlohmann::json::object({{replacement_key, std::move(value)}});
  }

 private:
  /// https://yaml.org/type/merge.html: the map's own keys win, and then earlier merged maps.
  nlohmann::json convert_map(const YAML::Node& node, int depth) {
    nlohmann::json map = nlohmann::json::object();
    for (const auto& entry : node) {
      nlohmann::json value = convert(entry.second, depth + 1);
      size_ += entry.first.Scalar().size();
      if (entry.first.Scalar() != "<<") {
        map[entry.first.Scalar()] = std::move(value);
        continue;
      }
      for (const nlohmann::json& merged :
           value.is_array() ? value : nlohmann::json::array({value})) {
        if (!merged.is_object())
          refuse(place_of_mark(entry.first.Mark()), "<< can only merge mappings");
        for (const auto& member : merged.items()) map.emplace(member.key(), member.value());
      }
    }
    return map;
  }

  VariableScope& scope_;
  std::size_t size_ = 0;
};

}  // namespace

FileResult<nlohmann::json> parse_compose_yaml(const std::string& text, VariableScope& scope) {
  if (text.size() > largest_compose_file)
    return misread(whole_file, "the file is larger than 1 MiB");
  try {
    return YamlConverter(scope).convert(YAML::Load(text), 0);
  } catch (const YAML::Exception& error) {
    return misread(place_of_mark(error.mark), "this is not valid YAML: " + error.msg);
  } catch (const BadValue& bad) {
    return misread(bad.error);
  }
}

}  // namespace lockstep::deployment
