#include "programs/deployment/config/compose/compose_yaml.hpp"

#include <yaml-cpp/yaml.h>

#include "programs/deployment/config/compose/yaml_scalar.hpp"
#include "programs/deployment/config/toml_fields.hpp"
#include "programs/deployment/text.hpp"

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
      const bool is_plain = node.Tag() == "?" && !has_part(node.Scalar(), "$");
      value = is_plain ? text_of_plain_scalar(*text) : *text;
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

/// YAML allows "--- " at the start of no other line. YAML::LoadAll is not used, because it
/// never returns for some malformed texts.
std::size_t end_of_document(const std::string& text, std::size_t begin) {
  std::size_t at = text.find("\n---", begin);
  while (at != std::string::npos && !has_part(" \t\r\n", text.substr(at + 4, 1)))
    at = text.find("\n---", at + 1);
  return at == std::string::npos ? text.size() : at + 1;
}

}  // namespace

FileResult<nlohmann::json> parse_compose_yaml(const std::string& text, VariableScope& scope,
                                              const char* only_key) {
  if (text.size() > largest_compose_file)
    return misread(whole_file, "the file is larger than 1 MiB");
  YamlConverter converter(scope);
  nlohmann::json documents = nlohmann::json::array();
  std::size_t begin = 0;
  FileError problem;
  try {
    while (begin < text.size()) {
      const std::size_t end = end_of_document(text, begin);
      const YAML::Node top = YAML::Load(text.substr(begin, end - begin));
      nlohmann::json document;
      if (only_key == nullptr) {
        document = converter.convert(top, 0);
      } else if (top.IsMap() && top[only_key]) {
        document = converter.convert(top[only_key], 0);
      }
      if (!document.is_null()) documents.push_back(std::move(document));
      begin = end;
    }
    return documents;
  } catch (const YAML::Exception& error) {
    problem = {place_of_mark(error.mark), "this is not valid YAML: " + error.msg};
  } catch (const BadValue& bad) {
    problem = bad.error;
  }
  problem.at.line += static_cast<std::size_t>(std::ranges::count(text.substr(0, begin), '\n'));
  return misread(problem);
}

}  // namespace lockstep::deployment
