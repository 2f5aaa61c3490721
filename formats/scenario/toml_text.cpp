#include "formats/scenario/toml_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "core/sorting.hpp"

namespace lockstep::scenario_file {
namespace {

using KeyAndNode = std::pair<std::string, const toml::node*>;

std::vector<KeyAndNode> in_source_order(const toml::table& table) {
  std::vector<KeyAndNode> entries;
  for (const auto& [name, node] : table) entries.emplace_back(toml_key(name.str()), &node);
  sort_stably_by(entries, [](const KeyAndNode& one) { return one.second->source().begin; });
  return entries;
}

std::string inline_text(const toml::node& node);

std::vector<std::string> assignments_in(const toml::table& table) {
  std::vector<std::string> all;
  for (const auto& [name, node] : in_source_order(table))
    all.push_back(name + " = " + inline_text(*node));
  return all;
}

std::string inline_text(const toml::node& node) {
  if (node.is_table()) return inline_table(assignments_in(*node.as_table()));
  if (node.is_string()) return toml_string(node.as_string()->get());
  if (const toml::array* array = node.as_array()) {
    std::vector<std::string> items;
    for (const toml::node& item : *array) items.push_back(inline_text(item));
    return fmt::format("[{}]", fmt::join(items, ", "));
  }
  std::ostringstream text;
  text << toml::toml_formatter(node);
  return text.str();
}

}  // namespace

std::string toml_string(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\') {
      out += {'\\', c};
    } else if (c == '\n') {
      out += "\\n";
    } else if (byte < 0x20 || byte == 0x7f) {
      out += fmt::format("\\u{:04X}", byte);
    } else {
      out += c;
    }
  }
  return out + "\"";
}

std::string toml_key(std::string_view name) {
  const bool is_bare = !name.empty() && std::ranges::all_of(name, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           c == '-';
  });
  return is_bare ? std::string(name) : toml_string(name);
}

std::string inline_table(const std::vector<std::string>& assignments) {
  return assignments.empty() ? "{}" : fmt::format("{{ {} }}", fmt::join(assignments, ", "));
}

std::string toml_text(const toml::table& table, const std::string& name) {
  std::string values;
  std::string tables;
  const auto add_table = [&tables](const std::string& header, const toml::node& content) {
    tables += fmt::format("\n{}\n", header);
    for (const std::string& line : assignments_in(*content.as_table())) tables += line + "\n";
  };
  for (const auto& [key, node] : in_source_order(table)) {
    const std::string path = name.empty() ? key : fmt::format("{}.{}", name, key);
    if (node->is_table()) {
      add_table("[" + path + "]", *node);
    } else if (node->is_array_of_tables()) {
      for (const toml::node& item : *node->as_array()) add_table("[[" + path + "]]", item);
    } else {
      values += fmt::format("{} = {}\n", key, inline_text(*node));
    }
  }
  if (name.empty() || values.empty()) return values + tables;
  return fmt::format("\n[{}]\n{}{}", name, values, tables);
}

}  // namespace lockstep::scenario_file
