// The playground as a browser sees it: functions that take and give text. The page puts a text into
// the room it was given; an answer stays where it is until the next call.

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <exception>
#include <optional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "formats/scenario/toml.hpp"
#include "formats/syntax/json_writer.hpp"
#include "harness/run.hpp"
#include "playground/challenge.hpp"
#include "playground/change.hpp"
#include "playground/glance.hpp"
#include "playground/grips.hpp"
#include "playground/saved.hpp"
#include "playground/told.hpp"

#ifdef __wasm__
#define LOCKSTEP_FOR_THE_PAGE(name) extern "C" [[gnu::used, clang::export_name(name)]]
#else  // for those who only read it: editors and linters
#define LOCKSTEP_FOR_THE_PAGE(name) extern "C"
#endif

namespace lockstep::playground {
namespace {

struct Table {
  std::string given;   // by the page
  std::string answer;  // to the page
  Scenario scenario;
  const Challenge* challenge = nullptr;
  std::vector<DragHandle> grips;
  std::vector<DragHandle> resting;   // those of the last run that was seen to its end
  std::optional<WorldTime> horizon;  // of that run
  std::uint64_t most_events = 0;
};

Table& table() {
  static Table table;
  return table;
}

void answer(std::string text) {
  table().answer = std::move(text);
}

void answer_wrong(const std::string& what) {
  JsonWriter json(0);
  json.object().field("wrong", what).end();
  answer(json.text());
}

void play() {
  const Outcome outcome = run_at_rest(table().scenario);
  table().resting = table().grips = drag_handles_of(outcome);
  table().horizon = horizon_of(outcome);
  table().most_events = most_events_after(outcome);
  answer(told_as_json(outcome));
}

void play_quickly(const RunOptions& options = {}) {
  const Outcome outcome = run(table().scenario, options);
  table().grips = drag_handles_of(outcome);
  answer(told_as_json(outcome));
}

/// As far as it takes to see what came of a pull.
void glance(const std::string& place, WorldTime end) {
  std::optional<WorldTime> horizon = table().horizon;
  const auto grip = std::ranges::find(table().resting, place, &DragHandle::place);
  // What begins beyond the horizon would vanish under the hand.
  if (grip == table().resting.end() || grip->from >= horizon) horizon.reset();
  if (horizon) horizon = moved_along(*horizon, *grip, end);
  play_quickly({.event_limit = table().most_events, .horizon = horizon});
}

/// Does all of them, or none and says why.
bool change_all(const std::vector<Change>& changes) {
  Scenario changed = table().scenario;
  for (const auto& [place, value] : changes) {
    if (auto wrong = change(changed, place, value)) {
      answer_wrong(*wrong);
      return false;
    }
  }
  const Challenge* challenge = table().challenge;
  table().scenario = challenge != nullptr ? within_the_rules(*challenge, changed) : changed;
  return true;
}

void play(const FileResult<Scenario>& scenario) {
  if (!scenario) {
    const std::string at = to_text(scenario.error().at);
    return answer_wrong((at.empty() ? "" : at + ": ") + scenario.error().text);
  }
  table().scenario = *scenario;
  play();
}

/// Whatever goes wrong is told; the page goes on.
template <class Do>
void guarded(Do&& act) {
  try {
    act();
  } catch (const std::exception& error) {
    answer_wrong(error.what());
  }
}

}  // namespace

LOCKSTEP_FOR_THE_PAGE("room") char* room(std::size_t bytes) {
  table().given.assign(bytes, '\0');
  return table().given.data();
}
LOCKSTEP_FOR_THE_PAGE("answer_at") const char* answer_at() {
  return table().answer.data();
}
LOCKSTEP_FOR_THE_PAGE("answer_bytes") std::size_t answer_bytes() {
  return table().answer.size();
}

LOCKSTEP_FOR_THE_PAGE("choices") void choices() {
  guarded([] { answer(choices_as_json()); });
}

/// The text is a scenario file.
LOCKSTEP_FOR_THE_PAGE("open_file") void open_file() {
  guarded([] {
    table().challenge = nullptr;
    play(read(table().given));
  });
}

/// The text is the name of a saved scenario.
LOCKSTEP_FOR_THE_PAGE("open_saved") void open_saved() {
  guarded([] {
    table().challenge = nullptr;
    play(saved(table().given));
  });
}

LOCKSTEP_FOR_THE_PAGE("open_challenge") void open_challenge() {
  guarded([] {
    for (const Challenge& challenge : all_challenges()) {
      if (challenge.name != table().given) continue;
      table().challenge = &challenge;
      return play(FileResult<Scenario>(challenge.start));
    }
    answer_wrong("there is no such challenge");
  });
}

/// The text has a line "PLACE=VALUE" for each change; without any, the hand is at rest.
LOCKSTEP_FOR_THE_PAGE("change") void change_some() {
  guarded([] {
    std::vector<Change> changes;
    std::istringstream lines(table().given);
    for (std::string line; std::getline(lines, line);) {
      const std::size_t equals = std::min(line.find('='), line.size());
      changes.emplace_back(line.substr(0, equals), line.substr(std::min(equals + 1, line.size())));
    }
    if (changes.empty()) return play();
    if (change_all(changes)) play_quickly();
  });
}

/// Whether the challenge is solved, which may take many runs.
LOCKSTEP_FOR_THE_PAGE("judge") void judge_now() {
  guarded([] {
    Judgement judgement;
    if (table().challenge != nullptr) judgement = judge(*table().challenge, table().scenario);
    JsonWriter json(0);
    json.object().field("solved", judgement.solved).field("why", judgement.why).end();
    answer(json.text());
  });
}

/// The end of a grip of the last answer was pulled to an instant of the run.
LOCKSTEP_FOR_THE_PAGE("pull") void pull(std::uint32_t number, double milliseconds) {
  guarded([&] {
    if (number >= table().grips.size()) return answer_wrong("there is nothing to pull");
    const DragHandle grip = table().grips[number];
    const auto end = WorldTime(std::chrono::milliseconds(static_cast<std::int64_t>(milliseconds)));
    if (change_all({{grip.place, pulled_to(grip, end)}})) glance(grip.place, end);
  });
}

/// The scenario as a file that `lockstep run` takes.
LOCKSTEP_FOR_THE_PAGE("save") void save() {
  guarded([] { answer(write_scenario(table().scenario)); });
}

}  // namespace lockstep::playground
