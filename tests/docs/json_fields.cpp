#include "tests/docs/json_fields.hpp"

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <set>

namespace lockstep::pages {
namespace {

void collect(const nlohmann::json& value, const std::string& path, std::set<std::string>& fields) {
  if (value.is_object()) {
    for (const auto& [name, inner] : value.items()) {
      std::string below = path;
      below.append(".").append(name);
      collect(inner, below, fields);
    }
  } else if (value.is_array()) {
    for (const auto& inner : value) collect(inner, path + "[]", fields);
  } else {
    fields.insert(path + ": " + value.type_name());
  }
}

}  // namespace

std::vector<std::string> missing_fields(const std::string& before, const std::string& now) {
  std::set<std::string> old_fields;
  std::set<std::string> new_fields;
  collect(nlohmann::json::parse(before), "", old_fields);
  collect(nlohmann::json::parse(now), "", new_fields);
  std::vector<std::string> missing;
  std::ranges::set_difference(old_fields, new_fields, std::back_inserter(missing));
  return missing;
}

std::vector<std::string> json_files(const std::filesystem::path& directory) {
  std::vector<std::string> found;
  if (!std::filesystem::exists(directory)) return found;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(directory)) {
    if (entry.path().extension() != ".json") continue;
    found.push_back(entry.path().lexically_relative(directory).string());
  }
  std::ranges::sort(found);
  return found;
}

}  // namespace lockstep::pages
