#include "engine/named_scenarios.hpp"

#include <fmt/core.h>

#include <array>
#include <map>
#include <mutex>
#include <stdexcept>

#include "engine/resolved_scenario.hpp"
#include "harness/run.hpp"
#include "scenario_files.hpp"

namespace lockstep {
namespace {

[[noreturn]] void throw_invalid_file(std::string_view file, const std::string& what) {
  throw std::runtime_error(fmt::format("data/scenarios/{}: {}", file, what));
}

NamedScenario named(std::string name, const scenarios::File& file, const SavedScenario& saved,
                    bool fixed) {
  NamedScenario scenario;
  scenario.name = std::move(name);
  scenario.fixed = fixed;
  scenario.about = saved.about;
  FileResult<Scenario> resolved = resolved_scenario(fixed ? saved.fixed : saved.broken);
  if (!resolved)
    throw_invalid_file(file.name, to_text(resolved.error().at) + ": " + resolved.error().text);
  for (const Problem& problem : problems_of(*resolved))
    throw_invalid_file(file.name, problem.where + ": " + problem.what);
  scenario.scenario = std::move(*resolved);
  fill_defaults(scenario.scenario);
  return scenario;
}

std::string name_of(const scenarios::File& file) {
  return std::string(file.name.substr(0, file.name.rfind('.')));
}

/// Returns a bug's scenario and its fixed version. Each file is parsed on first use, because
/// parsing all of them takes longer than most runs.
const std::array<NamedScenario, 2>& bug_and_fix_in(const scenarios::File& file) {
  static std::mutex mutex;
  static std::map<std::string_view, std::array<NamedScenario, 2>> cache;
  const std::lock_guard guard(mutex);
  if (const auto known = cache.find(file.name); known != cache.end()) return known->second;
  const FileResult<SavedScenario> saved = read_saved_scenario(file.text);
  if (!saved) throw_invalid_file(file.name, to_text(saved.error().at) + ": " + saved.error().text);
  std::array pair{named(name_of(file), file, *saved, false),
                  named(name_of(file) + "-fixed", file, *saved, true)};
  return cache[file.name] = std::move(pair);
}

}  // namespace

std::vector<std::string> names_of_bugs() {
  std::vector<std::string> names;
  for (const scenarios::File& file : scenarios::files) names.push_back(name_of(file));
  return names;
}

const std::vector<NamedScenario>& named_scenarios() {
  static const std::vector<NamedScenario> all = [] {
    std::vector<NamedScenario> pairs;
    for (const scenarios::File& file : scenarios::files) {
      for (const NamedScenario& one : bug_and_fix_in(file)) pairs.push_back(one);
    }
    return pairs;
  }();
  return all;
}

const NamedScenario* find_named_scenario(std::string_view name) {
  for (const scenarios::File& file : scenarios::files) {
    if (!name.starts_with(name_of(file))) continue;
    for (const NamedScenario& one : bug_and_fix_in(file)) {
      if (one.name == name) return &one;
    }
  }
  return nullptr;
}

const NamedScenario* known_bug_of(const Scenario& scenario) {
  for (const scenarios::File& file : scenarios::files) {
    const NamedScenario& bug = bug_and_fix_in(file).front();
    if (bug.scenario == scenario) return &bug;
  }
  return nullptr;
}

}  // namespace lockstep
