#include "tests/docs/fields.hpp"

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

std::vector<std::string> lost_fields(const std::string& before, const std::string& now) {
  std::set<std::string> then;
  std::set<std::string> today;
  collect(nlohmann::json::parse(before), "", then);
  collect(nlohmann::json::parse(now), "", today);
  std::vector<std::string> lost;
  std::ranges::set_difference(then, today, std::back_inserter(lost));
  return lost;
}

std::vector<std::string> json_files(const std::filesystem::path& folder) {
  std::vector<std::string> found;
  if (!std::filesystem::exists(folder)) return found;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    if (entry.path().extension() != ".json") continue;
    found.push_back(entry.path().lexically_relative(folder).string());
  }
  std::ranges::sort(found);
  return found;
}

}  // namespace lockstep::pages
