#include "harness/catalog/defects.hpp"

#include <stdexcept>

#include "defects_embedded.hpp"
#include "formats/syntax/toml.hpp"

namespace lockstep {
namespace {

Defect defect_in(toml::node_view<const toml::node> table) {
  Defect defect{.description = table["defect"].value_or(""),
                .fix = table["fix"].value_or(""),
                .corrected = table["corrected"].value_or("")};
  if (const toml::table* const settings = table["settings"].as_table()) {
    for (const auto& [name, value] : *settings)
      defect.settings.emplace(name.str(), value.value_or(""));
  }
  defect.resource = table["resource"].value_or("");
  return defect;
}

}  // namespace

const std::map<std::string, Defect, std::less<>>& known_defects() {
  static const auto all = [] {
    const toml::parse_result file = toml::parse(catalog::defects_toml);
    if (!file)
      throw std::runtime_error("data/defects.toml: " + std::string(file.error().description()));
    std::map<std::string, Defect, std::less<>> defects;
    for (const auto& [lock, table] : file.table())
      defects.emplace(lock.str(), defect_in(toml::node_view(table)));
    return defects;
  }();
  return all;
}

const Defect* defect_of(std::string_view lock) {
  const auto found = known_defects().find(lock);
  return found == known_defects().end() ? nullptr : &found->second;
}

}  // namespace lockstep
