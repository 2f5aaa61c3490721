#include "harness/directed/races/race_fingerprints.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <map>

#include "core/digest.hpp"

namespace lockstep::directed {
namespace {

/// An edit elsewhere can shift every random token, generated ID and time.
void fold_stable_words(std::string_view text, Digest& digest) {
  constexpr std::size_t shortest_token = 8;
  const auto is_in_word = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_';
  };
  const auto is_random = [](unsigned char c) {
    return std::isdigit(c) != 0 || std::isupper(c) != 0;
  };
  while (!text.empty()) {
    const std::string_view word(text.begin(), std::ranges::find_if_not(text, is_in_word));
    if (word.size() < shortest_token || std::ranges::count_if(word, is_random) < 2)
      digest.fold(word);
    text.remove_prefix(std::min(word.size() + 1, text.size()));
  }
}

void fold_example(const Example& example, Digest& digest) {
  digest.fold(example.summary.kind);
  for (const FootprintStatement& statement : example.summary.footprint.statements)
    digest.fold(statement.place.name);
  for (const auto& [place, value] : example.summary.results()) {
    fold_stable_words(place, digest);
    fold_stable_words(value, digest);
  }
}

std::map<std::size_t, Digest> digests_of_loads(const Recording& recording, const Flows& flows) {
  std::map<std::size_t, Digest> digests;
  if (const SharedLoads recorded = flows.scenario_of({}).programs.recorded) {
    for (const RecordedRequest& request : recorded->requests) {
      for (const std::string* text : {&request.name, &request.target, &request.body})
        fold_stable_words(*text, digests[request.number]);
    }
  }
  for (const Example& example : recording.examples)
    fold_example(example, digests[example.request.load]);
  return digests;
}

}  // namespace

void add_fingerprints(std::vector<std::vector<RaceGroup>>& batches, const Recording& recording,
                      const Flows& flows) {
  std::map<std::size_t, Digest> loads = digests_of_loads(recording, flows);
  std::map<std::uint64_t, int> equals;
  const auto fingerprint_of = [&](const RaceGroup& group, const Race& race) {
    const Order order = order_in(race.scenario);
    Digest digest;
    digest.fold(fmt::format("{} {} {} {}", group.name, order.compared_from, race.stops_only_first,
                            race.stops_everywhere));
    for (const OrderedUnit& unit : order.units) {
      digest.fold(fmt::format("{} {} {} {} {}", unit.node, unit.id, unit.step, unit.is_repeat,
                              loads[unit.load].value()));
    }
    return fmt::format("{:016x}-{}", digest.value(), ++equals[digest.value()]);
  };
  for (std::vector<RaceGroup>& batch : batches) {
    for (RaceGroup& group : batch) {
      for (Race& race : group.races) {
        if (!race.saved) race.fingerprint = fingerprint_of(group, race);
      }
    }
  }
}

}  // namespace lockstep::directed
