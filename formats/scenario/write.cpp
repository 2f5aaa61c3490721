// The writing half of formats/scenario/toml.hpp.

#include <fmt/format.h>

#include "formats/scenario/program_fields.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/scenario/toml_text.hpp"
#include "formats/scenario/value_kinds.hpp"
#include "formats/text/base64.hpp"
#include "formats/text/utf8.hpp"

namespace lockstep {
namespace scenario_file {
namespace {

template <Table Owner>
std::vector<std::string> assignments_of(const Owner& owner, bool is_inline);

/// An absent value has no text.
template <class Value>
std::string value_text(const Value& value) {
  if constexpr (std::is_same_v<Value, std::string>) {
    return valid_utf8(value) == value ? toml_string(value)
                                      : inline_table({"base64 = " + toml_string(base64(value))});
  } else if constexpr (std::is_same_v<Value, Duration>) {
    return toml_string(to_text(SettingValue(value)));
  } else if constexpr (std::is_same_v<Value, WorldTime>) {
    return value_text(value.time_since_epoch());
  } else if constexpr (std::is_same_v<Value, std::uint64_t>) {
    return value > INT64_MAX ? toml_string(std::to_string(value)) : std::to_string(value);
  } else if constexpr (std::is_integral_v<Value>) {
    return fmt::to_string(value);
  } else if constexpr (std::is_enum_v<Value>) {
    return toml_string(names_of<Value>.at(static_cast<std::size_t>(value)));
  } else if constexpr (Table<Value>) {
    return inline_table(assignments_of(value, true));
  } else if constexpr (Optional<Value>) {
    return value ? value_text(*value) : "";
  } else if constexpr (Pair<Value>) {
    return fmt::format("[{}, {}]", value_text(value.first), value_text(value.second));
  } else {
    std::vector<std::string> items;
    for (const auto& item : value) items.push_back(value_text(item));
    return fmt::format("[{}]", fmt::join(items, ", "));
  }
}

/// A long list of tables gets a line for each.
template <class Value>
std::string assignment(const std::string& name, const Value& value, bool is_inline) {
  constexpr std::size_t widest_line = 100;
  std::string line = name + " = " + value_text(value);
  if constexpr (ListOfTables<Value>) {
    if (is_inline || line.size() <= widest_line) return line;
    line = name + " = [\n";
    for (const auto& item : value) line += "  " + value_text(item) + ",\n";
    line += "]";
  }
  return line;
}

template <Table Owner>
std::vector<std::string> assignments_of(const Owner& owner, bool is_inline) {
  const Owner defaults{};
  std::vector<std::string> all;
  for_each_key<Owner>([&](const auto& key) {
    const auto& value = owner.*key.member;
    if constexpr (Map<std::remove_cvref_t<decltype(value)>>) {
      for (const auto& [name, item] : value) {
        const std::string path = fmt::format("{}.{}", key.name, toml_key(valid_utf8(name)));
        all.push_back(assignment(path, item, is_inline));
      }
    } else if (value_text(value) != value_text(defaults.*key.member)) {
      all.push_back(assignment(std::string(key.name), value, is_inline));
    }
  });
  return all;
}

std::vector<std::string> assignments_of(const Settings& settings, std::string_view owner) {
  std::vector<std::string> all;
  for (const Settings::Entry& entry : settings.entries()) {
    if (settings.is_default(entry, owner)) continue;
    const bool is_bare = std::holds_alternative<bool>(entry.value) ||
                         std::holds_alternative<std::int64_t>(entry.value);
    const std::string text = to_text(entry.value);
    all.push_back(entry.name + " = " + (is_bare ? text : toml_string(text)));
  }
  return all;
}

std::string section(std::string_view header, const std::vector<std::string>& lines) {
  std::string text = header.empty() ? "" : fmt::format("\n{}\n", header);
  for (const std::string& line : lines) text += line + "\n";
  return text;
}

std::string section_unless_empty(std::string_view header, const std::vector<std::string>& lines) {
  return lines.empty() ? "" : section(header, lines);
}

/// The lock is always written, and the workload of real programs follows from it.
std::string head_of(Scenario scenario) {
  const Scenario defaults;
  const std::string lock = std::exchange(scenario.lock, defaults.lock);
  if (names_real_programs(lock) && scenario.workload == lock) scenario.workload = defaults.workload;
  return fmt::format("schema_version = {}\nlock = {}\n", version, value_text(lock)) +
         section("", assignments_of(scenario, false));
}

}  // namespace
}  // namespace scenario_file

std::string write_scenario(const Scenario& scenario) {
  using namespace scenario_file;
  const ScenarioEntry entry = entry_of(scenario);
  std::string out = head_of(scenario);
  out += section_unless_empty("[lock_settings]",
                              assignments_of(scenario.lock_settings, scenario.lock));
  out += section_unless_empty("[workload_settings]",
                              assignments_of(scenario.workload_settings, scenario.workload));
  out += section_unless_empty("[network]", assignments_of(scenario.network, false));
  out += section_unless_empty("[programs]", assignments_of(scenario.programs, false));
  if (entry.order) out += section("[order]", assignments_of(*entry.order, false));
  if (entry.recorded) out += section("[recorded]", assignments_of(*entry.recorded, false));
  for (const FaultEntry& fault : entry.fault_entries) {
    std::vector<std::string> keys = assignments_of(fault, false);
    if (fault.kind.empty()) keys.emplace_back("kind = \"\"");  // The key is required.
    out += section("[[faults]]", keys);
  }
  const toml::parse_result definition = toml::parse(scenario.programs.definition);
  if (definition && !definition.table().empty()) out += toml_text(definition.table(), "definition");
  return out;
}

}  // namespace lockstep
