#include "formats/scenario/toml.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <optional>

#include "formats/scenario/program_fields.hpp"
#include "formats/scenario/read_values.hpp"
#include "formats/scenario/toml_text.hpp"
#include "formats/scenario/version_1.hpp"
#include "formats/syntax/toml.hpp"
#include "formats/syntax/toml_depth.hpp"

namespace lockstep {
namespace {

using scenario_file::Complaints;
using scenario_file::place_at;
using scenario_file::suggestion;

constexpr std::size_t longest_scenario = std::size_t{16} << 20;

/// Reads the tables of the file, and checks what their keys cannot say alone.
class Tables {
 public:
  Tables(ScenarioFile& file, Complaints& complaints) : file_(file), complaints_(complaints) {}

  void top(toml::table& table) {
    const bool is_current = table["schema_version"] == scenario_file::version;
    if (const toml::node* node = table.get("schema_version");
        node && !is_current && table["schema_version"] != 1) {
      return complaints_.add(place_at(node->source()),
                             fmt::format("this version of Lockstep reads schema_version 1 to {}",
                                         scenario_file::version));
    }
    if (!is_current) scenario_file::rename_values_of_version_1(table);
    std::vector<std::string> others{"schema_version"};
    for (const auto& open : scenario_file::open_tables) others.emplace_back(open.name);
    scenario_file::ScenarioEntry entry;
    scenario_file::ValueReader(file_.places, complaints_).read_keys(table, entry, "", others);
    if (!table.contains("lock")) {
      complaints_.add(Place{1, 1, 0}, "a scenario needs the key \"lock\"",
                      "add a line such as: lock = \"redis-setpx\"");
    }
    if (names_real_programs(entry.lock) && !table.contains("workload")) entry.workload = entry.lock;
    file_.scenario = static_cast<const Scenario&>(entry);
    settings(table, "lock_settings", file_.lock_settings);
    settings(table, "workload_settings", file_.workload_settings);
    check_network();
    for (const scenario_file::FaultEntry& fault : entry.fault_entries) add_fault(fault);
    programs(table, entry);
    if (is_current || !names_real_programs(entry.lock)) return;
    const FileResult<void> moved = scenario_file::move_settings_of_version_1(file_);
    if (!moved) complaints_.add(moved.error().at, moved.error().text);
  }

 private:
  bool has(const std::string& path) const { return file_.places.contains(path); }
  void refuse(const std::string& path, std::string text, std::string advice = {}) {
    complaints_.add(file_.place_of(path), std::move(text), std::move(advice));
  }

  /// The table of that name, if there is one; complains when it is something else.
  const toml::table* section(const toml::table& table, std::string_view name) {
    const toml::node* node = table.get(name);
    if (node == nullptr) return nullptr;
    file_.places[std::string(name)] = place_at(node->source());
    if (node->is_table()) return node->as_table();
    refuse(std::string(name), fmt::format("{} must be a table: [{}]", name, name));
    return nullptr;
  }

  void settings(const toml::table& table, std::string_view name, std::vector<RawSetting>& out) {
    const toml::table* own = section(table, name);
    if (own == nullptr) return;
    for (const auto& [key, node] : *own) {
      RawSetting raw{
          std::string(key.str()), {}, {}, place_at(node.source()), place_at(key.source())};
      file_.places[fmt::format("{}.{}", name, raw.name)] = raw.at;
      if (const auto flag = node.value_exact<bool>()) {
        raw.kind = RawSetting::Kind::flag;
        raw.text = *flag ? "true" : "false";
      } else if (const auto number = node.value_exact<std::int64_t>()) {
        raw.kind = RawSetting::Kind::number;
        raw.text = std::to_string(*number);
      } else if (const auto text = node.value_exact<std::string>()) {
        raw.kind = RawSetting::Kind::text;
        raw.text = *text;
      } else {
        complaints_.add(raw.at,
                        fmt::format("{} must be true, false, an integer or a string", raw.name));
      }
      out.push_back(std::move(raw));
    }
  }

  void check_network() {
    const NetworkProfile& profile = file_.scenario.network;
    if (profile.latency_min <= profile.latency_max) return;
    refuse(has("network.latency_min") ? "network.latency_min" : "network.latency_max",
           "latency_min must not exceed latency_max");
  }

  /// A fault has an instant, a step or a point.
  void add_fault(const scenario_file::FaultEntry& entry) {
    const std::string path = fmt::format("faults[{}].", file_.scenario.faults.size());
    file_.scenario.faults.push_back(scenario_file::fault_of(entry));
    if (!has(path + "kind")) refuse(path + "kind", "a fault needs the key \"kind\"");
    const std::string step = entry.point ? "point" : "step";
    for (const std::string other : {"at", "step"}) {
      if (other == step || !has(path + other) || !has(path + step)) continue;
      refuse(path + other, fmt::format("a fault cannot have both `{}` and `{}`", other, step),
             "remove one of them");
    }
    if (has(path + step)) return;
    for (const char* name : {"client", "occurrence", "after"}) {
      if (!has(path + name)) continue;
      refuse(path + name, fmt::format("{} requires the key \"step\"", name),
             "add a line such as: step = \"granted\"");
    }
  }

  void programs(const toml::table& table, const scenario_file::ScenarioEntry& entry) {
    ProgramRun& programs = file_.scenario.programs;
    if (const toml::table* definition = section(table, "definition"))
      programs.definition = scenario_file::toml_text(*definition, "");
    if (has("programs") && !names_real_programs(entry.lock))
      refuse("programs", R"([programs] needs lock = "program" or lock = "deployment")");
    for (const std::string name : {"definition", "order", "recorded"}) {
      if (has(name) && !runs_deployment(entry))
        refuse(name, fmt::format("[{}] needs lock = \"deployment\"", name));
    }
    if (complaints_.first()) return;
    const auto store = [this](const char* name, auto result, auto& member) {
      if (!result) return refuse(name, result.error().text);
      member = std::move(*result);
    };
    if (entry.order) store("order", scenario_file::order_of(*entry.order), programs.order);
    if (entry.recorded)
      store("recorded", scenario_file::checked_loads(*entry.recorded), programs.recorded);
  }

  ScenarioFile& file_;
  Complaints& complaints_;
};

RawSetting::Kind kind_of(const Parameter& parameter) {
  if (std::holds_alternative<bool>(parameter.fallback)) return RawSetting::Kind::flag;
  if (std::holds_alternative<std::int64_t>(parameter.fallback)) return RawSetting::Kind::number;
  return RawSetting::Kind::text;
}

std::string_view expected_of(const Parameter& parameter) {
  if (std::holds_alternative<bool>(parameter.fallback)) return "true or false, without quotes";
  if (std::holds_alternative<std::int64_t>(parameter.fallback)) return "an integer";
  if (std::holds_alternative<Duration>(parameter.fallback)) {
    return "a duration with a unit, such as \"250ms\" or \"10s\"";
  }
  return "a quoted string";
}

}  // namespace

Place ScenarioFile::place_of(const std::string& path) const {
  for (std::string part = path; !part.empty();) {
    const auto at = places.find(part);
    if (at != places.end()) return at->second;
    const std::size_t end = part.find_last_of(".[");
    part.resize(end == std::string::npos ? 0 : end);
  }
  return Place{1, 1, 0};
}

FileResult<ScenarioFile> read_scenario(std::string_view text) {
  if (text.size() > longest_scenario) {
    return misread(Place{1, 1, 0}, fmt::format("the scenario has {} bytes, but the limit is {}",
                                               text.size(), longest_scenario));
  }
  if (const auto shallow = check_toml_key_depth(text); !shallow) return misread(shallow.error());
  toml::parse_result parsed = toml::parse(text);
  if (!parsed) {
    return misread(place_at(parsed.error().source()),
                   fmt::format("this is not valid TOML: {}", parsed.error().description()));
  }
  ScenarioFile file;
  Complaints complaints;
  Tables(file, complaints).top(parsed.table());
  if (complaints.first()) return misread(*complaints.first());
  return file;
}

FileResult<Settings> resolve_settings(const std::vector<RawSetting>& raw,
                                      const std::vector<Parameter>& parameters,
                                      std::string_view owner) {
  std::vector<std::string> known;
  for (const Parameter& parameter : parameters) known.emplace_back(parameter.name);
  Settings settings(parameters);
  Complaints complaints;
  for (const RawSetting& setting : raw) {
    const auto named = [&](const Parameter& p) { return p.name == setting.name; };
    const auto parameter = std::find_if(parameters.begin(), parameters.end(), named);
    if (parameter == parameters.end()) {
      complaints.add(setting.name_at, fmt::format("{} has no setting \"{}\"", owner, setting.name),
                     suggestion(setting.name, known));
      continue;
    }
    if (setting.kind != kind_of(*parameter)) {
      complaints.add(setting.at,
                     fmt::format("{} must be {}", setting.name, expected_of(*parameter)));
      continue;
    }
    Result<SettingValue> value = parse_setting(*parameter, setting.text);
    if (value) {
      settings.put(setting.name, std::move(*value));
    } else {
      complaints.add(setting.at, value.error().text);
    }
  }
  if (complaints.first()) return misread(*complaints.first());
  return settings;
}

}  // namespace lockstep
