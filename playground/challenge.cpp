#include "playground/challenge.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <sstream>
#include <stdexcept>

#include "core/toml.hpp"
#include "harness/run.hpp"
#include "playground/change.hpp"
#include "playground/saved.hpp"
#include "playground_challenges.hpp"

namespace lockstep::playground {
namespace {

/// Text on one line, however the file breaks it.
std::string line_of(const toml::table& table, std::string_view key) {
  std::istringstream text(table[key].value_or(std::string()));
  std::string line;
  for (std::string word; text >> word;) line += (line.empty() ? "" : " ") + word;
  return line;
}

std::vector<std::string> words_of(const toml::table& table, std::string_view key) {
  std::vector<std::string> words;
  const toml::array* array = table[key].as_array();
  if (array == nullptr) return words;
  for (const toml::node& node : *array) words.push_back(node.value_or(std::string()));
  return words;
}

/// `"lock_settings.lease" = "13s"`, one change a line, in the order of the file.
std::vector<Change> changes_of(const toml::table* table) {
  std::vector<std::pair<toml::source_index, Change>> placed;
  if (table == nullptr) return {};
  for (const auto& [key, node] : *table) {
    placed.emplace_back(key.source().begin.line,
                        Change(std::string(key.str()), node.value_or(std::string())));
  }
  std::ranges::sort(placed);
  std::vector<Change> changes;
  for (auto& [line, change] : placed) changes.push_back(std::move(change));
  return changes;
}

std::optional<std::string> put_all(const std::vector<Change>& changes, Scenario& scenario) {
  for (const auto& [place, value] : changes) {
    if (auto wrong = change(scenario, place, value)) return wrong;
  }
  return {};
}

/// The value at a place, as change() takes it; for places that a challenge may free.
std::string value_at(const Scenario& scenario, std::string_view place) {
  if (place == "lock") return scenario.lock;
  if (place == "resource") return std::string(name_of(scenario.resource));
  if (place == "clients") return std::to_string(scenario.clients);
  const std::size_t dot = place.find('.');
  const std::string_view name = place.substr(dot == std::string_view::npos ? 0 : dot + 1);
  for (const auto& [table, settings] :
       {std::pair("lock_settings", &scenario.lock_settings),
        std::pair("workload_settings", &scenario.workload_settings)}) {
    if (!place.starts_with(table)) continue;
    for (const Settings::Entry& entry : settings->entries()) {
      if (entry.name == name) return to_text(entry.value);
    }
  }
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    const Fault& fault = scenario.faults[i];
    if (place == fmt::format("faults[{}].lasts", i)) return to_text(SettingValue(fault.lasts));
    if (place == fmt::format("faults[{}].amount", i)) return std::to_string(fault.amount);
    if (place == fmt::format("faults[{}].step", i)) return fault.when.step;
  }
  return "";
}

bool within(const std::string& value, const Challenge::Free& free) {
  if (!free.words.empty()) return std::ranges::find(free.words, value) != free.words.end();
  const auto beyond = [&](const std::string& limit, bool least) {
    Duration bound{};
    Duration is{};
    if (limit.empty() || !parse_duration(limit, bound) || !parse_duration(value, is)) return false;
    return least ? is < bound : is > bound;
  };
  return !beyond(free.least, true) && !beyond(free.most, false);
}

/// Why an answer does not count, whatever comes of it; empty: it does.
std::string forbidden(const Challenge& challenge, const Scenario& answer) {
  for (const Challenge::Free& free : challenge.free) {
    const std::string value = value_at(answer, free.place);
    if (within(value, free)) continue;
    std::string why = fmt::format("{} may not be {} here", free.place, value);
    if (!free.least.empty()) why += "; at least " + free.least;
    if (!free.most.empty()) why += "; at most " + free.most;
    return why;
  }
  const bool fair = within_the_rules(challenge, answer) == answer;
  return fair ? "" : "something was changed that has to stay";
}

const Verdict* verdict_on(const Outcome& outcome, const std::string& property) {
  for (const Verdict& verdict : outcome.verdicts) {
    if (verdict.property == property) return &verdict;
  }
  return nullptr;
}

std::optional<Challenge> parsed(const toml::table& table, std::string& wrong) {
  Challenge challenge;
  challenge.title = line_of(table, "title");
  challenge.ask = line_of(table, "ask");
  challenge.hint = line_of(table, "hint");
  challenge.praise = line_of(table, "praise");
  challenge.violates = words_of(table, "violates");
  challenge.keeps = words_of(table, "keeps");
  challenge.seeds = table["seeds"].value_or(std::int64_t{1});
  for (const std::string* text :
       {&challenge.title, &challenge.ask, &challenge.hint, &challenge.praise}) {
    if (text->empty()) wrong = "title, ask, hint and praise are needed";
  }
  if (challenge.violates.empty() && challenge.keeps.empty()) wrong = "there is no goal";
  const FileResult<Scenario> start = saved(line_of(table, "scenario"));
  if (!start) {
    wrong = start.error().text;
    return {};
  }
  challenge.start = *start;
  if (auto problem = put_all(changes_of(table["start"].as_table()), challenge.start)) {
    wrong = "start: " + *problem;
  }
  if (const toml::array* free = table["free"].as_array()) {
    for (const toml::node& node : *free) {
      const toml::table& one = *node.as_table();
      challenge.free.push_back({.place = line_of(one, "place"),
                                .least = line_of(one, "least"),
                                .most = line_of(one, "most"),
                                .words = words_of(one, "words")});
    }
  }
  challenge.solution = changes_of(table["solution"].as_table());
  if (const toml::array* misses = table["near_misses"].as_array()) {
    for (const toml::node& node : *misses) {
      challenge.near_misses.push_back(changes_of(node.as_table()));
    }
  }
  if (challenge.free.empty() || challenge.solution.empty()) wrong = "nothing can be changed";
  if (!wrong.empty()) return {};
  return challenge;
}

std::vector<Challenge> read_all() {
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
  std::string wrong;
  std::optional<Challenge> challenge = parsed(table.table(), wrong);
  if (!challenge) return misread(whole_file, wrong);
  challenge->name = name.substr(0, name.rfind('.'));
  return std::move(*challenge);
}

const std::vector<Challenge>& all_challenges() {
  static const std::vector<Challenge> all = read_all();
  return all;
}

Scenario within_the_rules(const Challenge& challenge, const Scenario& answer) {
  Scenario scenario = challenge.start;
  for (const Challenge::Free& free : challenge.free) {
    std::string value = value_at(answer, free.place);
    if (!within(value, {.place = {}, .least = free.least})) value = free.least;
    if (!within(value, {.place = {}, .most = free.most})) value = free.most;
    // What the lock of the start can't have is put there with the next one.
    if (value != value_at(scenario, free.place)) change(scenario, free.place, value);
  }
  return scenario;
}

Judgement judge(const Challenge& challenge, const Scenario& answer) {
  if (std::string why = forbidden(challenge, answer); !why.empty()) return {false, std::move(why)};
  Scenario one = answer;
  for (std::int64_t i = 0; i < challenge.seeds; ++i) {
    one.seed = answer.seed + static_cast<std::uint64_t>(i);
    const Outcome outcome = run(one);
    for (const std::string& property : challenge.violates) {
      const Verdict* verdict = verdict_on(outcome, property);
      if (verdict == nullptr || verdict->status != Status::violated) return {.solved = false};
    }
    for (const std::string& property : challenge.keeps) {
      const Verdict* verdict = verdict_on(outcome, property);
      if (verdict != nullptr && verdict->status == Status::holds) continue;
      if (i == 0) return {.solved = false};
      return {false, fmt::format(
                         "This run ends well. With other luck it does not: in try number {} of {}.",
                         i + 1, challenge.seeds)};
    }
  }
  return {.solved = true};
}

}  // namespace lockstep::playground
