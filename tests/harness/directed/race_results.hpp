#pragma once
// Searches the races of an application in memory, and reads the result.

#include <gmock/gmock.h>

#include "harness/directed/races/race_search.hpp"
#include "tests/harness/directed/fake_application.hpp"

namespace lockstep::directed {

inline RaceResult compare(tests::FakeApplication& app, RaceOptions options = {}) {
  options.longest_stop = 2s;
  return find_races(app.busy_run(), options, app);
}

inline RaceResult compare(tests::FakeHandler handler, std::vector<std::string> accepted = {}) {
  tests::FakeApplication app(std::move(handler));
  app.has_batches = true;
  return compare(app, {.accepted = std::move(accepted)});
}

inline std::vector<std::string> differing_objects(const RaceResult& result) {
  std::vector<std::string> objects;
  for (const Finding& finding : result.findings) {
    for (const DataDifference& one : finding.diagnosis.differences) objects.push_back(one.object);
  }
  return objects;
}

inline std::vector<std::string> entries_of(const RaceResult& result) {
  std::vector<std::string> entries;
  std::ranges::transform(result.findings, std::back_inserter(entries),
                         [](const Finding& one) { return accepted_entry_of(*one.race); });
  return entries;
}

/// The kinds of gap of the overlaps that were not tested.
inline std::vector<GapKind> obstacles_in(const RaceResult& result) {
  std::vector<GapKind> kinds;
  for (const auto& [key, entry] : result.ledger.entries()) {
    if (entry.status() == LedgerStatus::not_tested)
      kinds.push_back(entry.obstacle ? entry.obstacle->kind : GapKind::open_entry);
  }
  return kinds;
}

MATCHER(finds_no_difference, "") {
  *result_listener << testing::PrintToString(entries_of(arg)) << arg.obstacle;
  return arg.findings.empty() && arg.obstacle.empty() && arg.tested_races > 0 &&
         obstacles_in(arg).empty() && !arg.was_cut_short;
}

MATCHER(has_no_result, "") {
  return arg.findings.empty() && (!obstacles_in(arg).empty() || !arg.has_compared_data);
}

}  // namespace lockstep::directed
