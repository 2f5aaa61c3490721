#include "cli/output/shrink_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "checker/property.hpp"
#include "cli/input/scenario_file.hpp"
#include "cli/output/result.hpp"
#include "engine/named_scenarios.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"
#include "reports/text/diagnosis_text.hpp"

namespace lockstep {
namespace {

std::string size_of(const Scenario& scenario) {
  const std::int64_t operations = scenario.workload_settings.number("operations");
  const auto count = [](auto number, const char* noun) {
    return counted(static_cast<std::uint64_t>(number), noun);
  };
  return fmt::format(
      "{}, {}, {} and {}", count(scenario.clients, "client"),
      count(scenario.faults.size(), "fault"),
      operations == 0 ? "no operation limit" : count(operations, "operation") + " each",
      brief(scenario.duration));
}

/// Shrinking also rounds and resets settings. size_of() shows the other changes.
std::string changed_settings(const Scenario& found, const Scenario& shrunk) {
  std::vector<std::string> changes;
  for (const auto group : {&Scenario::lock_settings, &Scenario::workload_settings}) {
    const std::vector<Settings::Entry>& before = (found.*group).entries();
    for (const Settings::Entry& now : (shrunk.*group).entries()) {
      const auto old = std::ranges::find(before, now.name, &Settings::Entry::name);
      if (old == before.end() || *old == now || now.name == "operations") continue;
      changes.push_back(
          fmt::format("{}={} (was {})", now.name, to_text(now.value), to_text(old->value)));
    }
  }
  if (found.seed != shrunk.seed) {
    changes.push_back(fmt::format("seed {} (was {})", shrunk.seed, found.seed));
  }
  if (found.network != shrunk.network) changes.emplace_back("[network] in scenario.toml");
  return fmt::format("{}", fmt::join(changes, ", "));
}

void add_size(JsonWriter& json, const char* name, const Scenario& scenario) {
  json.key(name).object().field("clients", scenario.clients);
  json.field("operations", scenario.workload_settings.number("operations"));
  json.field("faults", scenario.faults.size());
  json.field("duration_ms", scenario.duration.count() / 1'000'000).field("seed", scenario.seed);
  json.end();
}

}  // namespace

Checked<Scenario> violating_scenario(const std::string& word) {
  if (const NamedScenario* known = find_named_scenario(word)) return known->scenario;
  const Checked<SavedRun> saved = load_run(word);
  if (!saved) return complain(saved.error());
  return saved->scenario;
}

std::string how_to_find_one(const Scenario& scenario, const std::string& word,
                            const VerbContext& context) {
  std::error_code absent;
  const bool folder = std::filesystem::is_directory(word, absent);
  const std::string path = folder ? (std::filesystem::path(word) / "scenario.toml").string() : word;
  // It has its workload, resource, settings and faults.
  return fmt::format("{}: {}{} -o out/found",
                     scenario.faults.empty()
                         ? "the run has no faults; search for a failure with faults"
                         : "search for a failure with other seeds",
                     context.command("sweep", path),
                     scenario.faults.empty() ? " --faults pause,partition" : "");
}

std::string property_meant(const std::string& word, const std::string& asked) {
  const NamedScenario* saved = find_named_scenario(word);
  if (!asked.empty() || saved == nullptr || saved->fixed) return asked;
  return saved->about.violates.front();
}

Checked<void> check_property(const std::string& name) {
  if (name.empty() || find_property(name) != nullptr) return {};
  std::vector<std::string> known;
  for (const Property& property : all_properties()) known.emplace_back(property.name);
  const std::string near = did_you_mean(name, known);
  return wrong_usage(fmt::format("there is no property \"{}\"", name), "--property " + name,
                     near.empty() ? "run 'lockstep list properties'" : near);
}

std::string tell(const ShrunkRun& run) {
  std::string text;
  const auto add = [&](std::string_view label, const std::string& value) {
    text += reports::labelled(label, value, reports::field_indent);
  };
  add("Original", size_of(run.found));
  add("Shrunk", fmt::format("{}, in {}", size_of(run.small.scenario),
                            counted(run.small.runs, "run")));
  add("Changed", changed_settings(run.found, run.small.scenario));
  add("Minimal", run.small.minimal ? "yes: it needs each of its faults, clients and operations"
                                   : "unknown: shrinking ended early");
  for (const Threshold& threshold : run.thresholds) {
    add(&threshold == run.thresholds.data() ? "Limits" : "",
        fmt::format("{} passes if {}", threshold.property, threshold.text));
  }
  return text;
}

std::string json_of(const ShrunkRun& run) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "shrink");
  json.field("lock", run.found.lock).field("property", run.small.property);
  json.field("pattern", run.small.pattern).field("minimal", run.small.minimal);
  json.field("runs", run.small.runs);
  add_size(json, "found", run.found);
  add_size(json, "shrunk", run.small.scenario);
  json.key("vanishes").array();
  for (const Threshold& threshold : run.thresholds) {
    json.object().field("property", threshold.property);
    json.field("parameter", threshold.parameter).field("side", threshold.side);
    json.field("value", threshold.value).field("when", threshold.text).end();
  }
  json.end().field("scenario", write_scenario(run.small.scenario)).end();
  return json.text() + "\n";
}

std::vector<OutputFile> files_of(const ShrunkRun& run, const ExplainedRun& smallest) {
  std::vector<OutputFile> files = files_of(smallest);
  files.push_back({"found.toml", write_scenario(run.found)});
  files.push_back({"shrink.json", json_of(run)});
  return files;
}

}  // namespace lockstep
