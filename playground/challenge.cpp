#include "playground/challenge.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <sstream>
#include <stdexcept>

#include "formats/syntax/toml.hpp"
#include "harness/run.hpp"
#include "playground/change.hpp"
#include "playground/scenarios.hpp"
#include "playground_challenges.hpp"

namespace lockstep::playground {
namespace {

/// Returns the string at `key`, with each run of white space replaced by one space.
std::string one_line_text(const toml::table& table, std::string_view key) {
  std::istringstream text(table[key].value_or(std::string()));
  std::string line;
  for (std::string word; text >> word;) line += (line.empty() ? "" : " ") + word;
  return line;
}

std::vector<std::string> string_list(const toml::table& table, std::string_view key) {
  std::vector<std::string> words;
  const toml::array* array = table[key].as_array();
  if (array == nullptr) return words;
  for (const toml::node& node : *array) words.push_back(node.value_or(std::string()));
  return words;
}

/// Reads lines such as `"lock_settings.lease" = "13s"` in file order. toml++ sorts tables by key.
std::vector<Change> read_changes(const toml::table* table) {
  std::vector<std::pair<toml::source_index, Change>> by_line;
  if (table == nullptr) return {};
  for (const auto& [key, node] : *table) {
    by_line.emplace_back(key.source().begin.line,
                         Change(std::string(key.str()), node.value_or(std::string())));
  }
  std::ranges::sort(by_line);
  std::vector<Change> changes;
  for (auto& [line, change] : by_line) changes.push_back(std::move(change));
  return changes;
}

std::optional<std::string> apply_changes(const std::vector<Change>& changes, Scenario& scenario) {
  for (const auto& [path, value] : changes) {
    if (auto error = apply_change(scenario, path, value)) return error;
  }
  return {};
}

/// Returns the value at `path` in the form that apply_change() takes. Supports only the paths that
/// a challenge may make editable.
std::string value_at(const Scenario& scenario, std::string_view path) {
  if (path == "lock") return scenario.lock;
  if (path == "resource") return std::string(name_of(scenario.resource));
  if (path == "clients") return std::to_string(scenario.clients);
  const std::size_t dot = path.find('.');
  const std::string_view name = path.substr(dot == std::string_view::npos ? 0 : dot + 1);
  for (const auto& [table, settings] :
       {std::pair("lock_settings", &scenario.lock_settings),
        std::pair("workload_settings", &scenario.workload_settings)}) {
    if (!path.starts_with(table)) continue;
    for (const Settings::Entry& entry : settings->entries()) {
      if (entry.name == name) return to_text(entry.value);
    }
  }
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    const Fault& fault = scenario.faults[i];
    if (path == fmt::format("faults[{}].lasts", i)) return to_text(SettingValue(fault.lasts));
    if (path == fmt::format("faults[{}].amount", i)) return std::to_string(fault.amount);
    if (path == fmt::format("faults[{}].step", i)) return fault.when.step;
  }
  return "";
}

bool is_allowed(const std::string& value, const Challenge::EditableField& field) {
  if (!field.allowed.empty()) return std::ranges::find(field.allowed, value) != field.allowed.end();
  const auto exceeds = [&](const std::string& limit, bool is_min) {
    Duration bound{};
    Duration actual{};
    if (limit.empty() || !parse_duration(limit, bound) || !parse_duration(value, actual))
      return false;
    return is_min ? actual < bound : actual > bound;
  };
  return !exceeds(field.min, true) && !exceeds(field.max, false);
}

/// Returns the rule that the answer breaks, or an empty string.
std::string broken_rule(const Challenge& challenge, const Scenario& answer) {
  for (const Challenge::EditableField& field : challenge.editable) {
    const std::string value = value_at(answer, field.path);
    if (is_allowed(value, field)) continue;
    std::string reason = fmt::format("In this challenge, {} cannot be {}.", field.path, value);
    if (!field.min.empty()) reason += " The minimum is " + field.min + ".";
    if (!field.max.empty()) reason += " The maximum is " + field.max + ".";
    return reason;
  }
  if (constrain_to_rules(challenge, answer) == answer) return "";
  return "You changed a value that is not editable in this challenge.";
}

const Verdict* find_verdict(const Outcome& outcome, const std::string& property) {
  for (const Verdict& verdict : outcome.verdicts) {
    if (verdict.property == property) return &verdict;
  }
  return nullptr;
}

std::optional<Challenge> parse_challenge(const toml::table& table, std::string& error) {
  Challenge challenge;
  challenge.title = one_line_text(table, "title");
  challenge.goal = one_line_text(table, "ask");
  challenge.hint = one_line_text(table, "hint");
  challenge.takeaway = one_line_text(table, "praise");
  challenge.must_fail = string_list(table, "violates");
  challenge.must_pass = string_list(table, "keeps");
  challenge.seeds = table["seeds"].value_or(std::int64_t{1});
  for (const std::string* text :
       {&challenge.title, &challenge.goal, &challenge.hint, &challenge.takeaway}) {
    if (text->empty()) error = "title, ask, hint and praise are required";
  }
  if (challenge.must_fail.empty() && challenge.must_pass.empty())
    error = "either violates or keeps is required";
  const FileResult<Scenario> start = load_saved_scenario(one_line_text(table, "scenario"));
  if (!start) {
    error = start.error().text;
    return {};
  }
  challenge.start = *start;
  if (auto problem = apply_changes(read_changes(table["start"].as_table()), challenge.start)) {
    error = "start: " + *problem;
  }
  if (const toml::array* fields = table["free"].as_array()) {
    for (const toml::node& node : *fields) {
      const toml::table& entry = *node.as_table();
      challenge.editable.push_back({.path = one_line_text(entry, "place"),
                                    .min = one_line_text(entry, "least"),
                                    .max = one_line_text(entry, "most"),
                                    .allowed = string_list(entry, "words")});
    }
  }
  challenge.solution = read_changes(table["solution"].as_table());
  if (const toml::array* misses = table["near_misses"].as_array()) {
    for (const toml::node& node : *misses) {
      challenge.near_misses.push_back(read_changes(node.as_table()));
    }
  }
  if (challenge.editable.empty() || challenge.solution.empty())
    error = "free and [solution] are required";
  if (!error.empty()) return {};
  return challenge;
}

std::vector<Challenge> read_built_in_challenges() {
  std::vector<Challenge> all;
  for (const challenge_files::File& file : challenge_files::files) {
    FileResult<Challenge> challenge = read_challenge(file.name, file.text);
    if (!challenge) {
      throw std::runtime_error(fmt::format("playground/challenges/{}: {} {}", file.name,
                                           to_text(challenge.error().at), challenge.error().text));
    }
    all.push_back(std::move(*challenge));
  }
  return all;
}

}  // namespace

FileResult<Challenge> read_challenge(std::string_view name, std::string_view text) {
  const toml::parse_result table = toml::parse(text);
  if (!table) {
    const toml::source_position at = table.error().source().begin;
    return misread(Place{at.line, at.column, 0}, std::string(table.error().description()));
  }
  std::string error;
  std::optional<Challenge> challenge = parse_challenge(table.table(), error);
  if (!challenge) return misread(whole_file, error);
  challenge->name = name.substr(0, name.rfind('.'));
  return std::move(*challenge);
}

const std::vector<Challenge>& all_challenges() {
  static const std::vector<Challenge> all = read_built_in_challenges();
  return all;
}

Scenario constrain_to_rules(const Challenge& challenge, const Scenario& answer) {
  Scenario scenario = challenge.start;
  for (const Challenge::EditableField& field : challenge.editable) {
    std::string value = value_at(answer, field.path);
    if (!is_allowed(value, {.path = {}, .min = field.min})) value = field.min;
    if (!is_allowed(value, {.path = {}, .max = field.max})) value = field.max;
    // A value that the current lock rejects is skipped. A later edit sets it, with another lock.
    if (value != value_at(scenario, field.path)) apply_change(scenario, field.path, value);
  }
  return scenario;
}

AnswerResult check_answer(const Challenge& challenge, const Scenario& answer) {
  if (std::string reason = broken_rule(challenge, answer); !reason.empty())
    return {false, std::move(reason)};
  Scenario seeded = answer;
  for (std::int64_t i = 0; i < challenge.seeds; ++i) {
    seeded.seed = answer.seed + static_cast<std::uint64_t>(i);
    const Outcome outcome = run(seeded);
    for (const std::string& property : challenge.must_fail) {
      const Verdict* verdict = find_verdict(outcome, property);
      if (verdict == nullptr || verdict->status != Status::violated) return {.solved = false};
    }
    for (const std::string& property : challenge.must_pass) {
      const Verdict* verdict = find_verdict(outcome, property);
      if (verdict != nullptr && verdict->status == Status::holds) continue;
      if (i == 0) return {.solved = false};
      return {false, fmt::format("This run passes, but seed {} does not. All {} seeds must pass.",
                                 seeded.seed, challenge.seeds)};
    }
  }
  return {.solved = true};
}

}  // namespace lockstep::playground
