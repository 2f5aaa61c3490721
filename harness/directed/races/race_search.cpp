#include "harness/directed/races/race_search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <deque>

#include "core/cancellation.hpp"
#include "core/sorting.hpp"
#include "findings/finding.hpp"
#include "formats/text/shell_word.hpp"
#include "harness/directed/races/consequences.hpp"
#include "harness/directed/races/race_fingerprints.hpp"
#include "harness/directed/races/tried_fixes.hpp"
#include "harness/directed/remembered_runs.hpp"

namespace lockstep::directed {
namespace {

/// The patterns that apply to all races, and the objects that entries accept for this one.
std::vector<std::string> patterns_for(const std::vector<std::string>& accepted,
                                      const RaceGroup& group) {
  std::vector<std::string> patterns;
  for (const std::string& entry : accepted)
    std::ranges::move(accepted_names_in(entry, group.name, group.endpoints),
                      std::back_inserter(patterns));
  return patterns;
}

/// A start of the programs costs about as much as so many experiments.
constexpr std::uint64_t fewest_experiments_of_later_batch = 40;

constexpr const char* all_data = "*";

LedgerKey key_of(const RaceGroup& group, std::size_t race) {
  return {LedgerKey::Kind::overlap,
          group.races.size() == 1 ? group.name : fmt::format("{} (case {})", group.name, race + 1)};
}

Gap time_obstacle() {
  return {GapKind::out_of_time, "the test ended too early",
          "Give it more time with --budget, or split it with --shard."};
}

std::uint64_t races_in(const std::vector<RaceGroup>& batch) {
  std::uint64_t count = 0;
  for (const RaceGroup& group : batch) count += group.races.size();
  return count;
}

void keep_one_for_each_cause(std::vector<Finding>& findings) {
  std::vector<Finding> kept;
  for (Finding& finding : findings) {
    const auto same = std::ranges::find_if(
        kept, [&](const Finding& one) { return is_same_race(*one.race, *finding.race); });
    if (same == kept.end()) {
      kept.push_back(std::move(finding));
    } else {
      add_same_race(*same->race, *finding.race);
    }
  }
  findings = std::move(kept);
}

class RaceSearch {
 public:
  RaceSearch(const Outcome& busy, const RaceOptions& options, Experiments& fresh)
      : options_(options),
        fresh_(fresh),
        recorded_(std::make_shared<RecordedFlows>(
            RecordedFlows{Flows(busy, options.longest_stop, fresh)})) {
    Recording& recording = recorded_->recording;
    if (!options.has_only_saved)
      recording = record_requests(flows_, busy, options.compares_data, fresh);
    if (!recording.obstacle.empty()) recording.examples.clear();
    plan = plan_races(flows_, recording, options.saved, options.compares_data);
    add_fingerprints(plan.batches, recording, flows_);
  }

  RaceResult run() {
    const std::vector<std::vector<RaceGroup>> own = own_batches();
    for (const std::vector<RaceGroup>& batch : own) {
      planned_ += expected_experiments(batch);
      planned_races_ += races_in(batch);
    }
    note_progress(0, 0);
    std::vector<RaceResult> parts(own.size());
    const std::function<bool()> should_stop = CancellationScope::of_this_thread();
    const auto test = [&](std::size_t i) {
      const CancellationScope scope(
          [&, i] { return i > first_bug_ || (should_stop && should_stop()); });
      parts[i] = test_batch(own[i], i);
    };
    if (options_.pool != nullptr) options_.pool->for_each(own.size(), test);
    for (std::size_t i = 0; options_.pool == nullptr && i < own.size(); ++i) test(i);
    RaceResult result = result_of_recording();
    for (std::size_t i = 0; i < own.size(); ++i) {
      result.planned_races += races_in(own[i]);
      if (i <= first_bug_) add_part(result, std::move(parts[i]));
    }
    if (result.obstacle.empty()) add_unplanned(result);
    std::erase_if(result.raced,
                  [&](const std::string& name) { return !result.is_writer.contains(name); });
    for (const std::string& entry : options_.accepted) {
      if (std::erase_if(result.unread_stores,
                        std::bind_front(&DataFilter::accepts, DataFilter({entry}))) > 0)
        result.used_entries.insert(entry);
    }
    result.has_compared_data |= !result.findings.empty();
    sort_stably_by(result.findings, race_rank_of);
    keep_one_for_each_cause(result.findings);
    result.recorded = recorded_;
    result.was_cut_short = CancellationScope::is_cancelled();
    return result;
  }

  const Recording& recording() const { return recorded_->recording; }
  RacePlan plan;

 private:
  bool is_settled(const Race& race) const { return options_.settled.contains(race.fingerprint); }

  /// Those of this shard. The few races that an earlier search has left need only a few batches.
  std::vector<std::vector<RaceGroup>> own_batches() const {
    std::vector<std::vector<RaceGroup>> own;
    for (std::size_t i = options_.shard; i < plan.batches.size(); i += options_.shards) {
      if (own.empty() || options_.settled.empty() ||
          expected_experiments(own.back()) >= fewest_experiments_of_later_batch)
        own.emplace_back();
      for (const RaceGroup& group : plan.batches[i]) {
        for (Race& race : own.back().emplace_back(group).races) {
          if (is_settled(race)) race.expected_experiments = 0;
        }
      }
    }
    return own;
  }

  RaceResult result_of_recording() const {
    RaceResult result{.experiments = recording().experiments,
                      .sign_of_memory = recording().sign_of_memory,
                      .obstacle = recording().obstacle,
                      .has_compared_data = recording().has_compared_data || options_.has_only_saved,
                      .not_compared = recording().ignored,
                      .unread_stores = recording().unread_stores,
                      .saved = std::vector<std::optional<Status>>(options_.saved.size())};
    for (const Example& example : recording().examples) {
      const OrderedUnit unit = flows_.units_of(example.request).at(example.position);
      if (unit.is_job() || !example.summary.has_succeeded) continue;
      result.is_writer[flows_.endpoint_of(unit)] |= example.summary.footprint.writes();
      if (example.summary.footprint.writes()) result.writing_loads.insert(unit.load);
    }
    return result;
  }

  /// The user may accept all of one race, and then it need not be tested.
  void enter(const LedgerKey& key, const std::string& race, LedgerEntry entry,
             RaceResult& result) const {
    const std::string whole = accepted_entry_of({.requests = race, .data = {all_data}});
    if (entry.status() == LedgerStatus::not_tested && entry.obstacle &&
        std::ranges::count(options_.accepted, whole) > 0) {
      entry.result = LedgerStatus::excused;
      result.used_entries.insert(whole);
    }
    result.ledger.settle(key, entry.result);
    if (!entry.obstacle) return;
    if (entry.obstacle->kind != GapKind::out_of_time) {
      std::string& remedy = entry.obstacle->remedy;
      remedy = fmt::format("{} To leave this overlap out, add --accept {}.",
                           remedy.empty() ? "Fix that problem." : remedy,
                           shell_word(fmt::format("{}:{}", not_serializable_risk, whole)));
    }
    result.ledger.obstruct(key, *entry.obstacle);
  }

  /// With invariants, the search under faults says whether the requests compete.
  void add_unplanned(RaceResult& result) const {
    const auto add = [&](const std::string& race, const Gap& obstacle) {
      enter({LedgerKey::Kind::overlap, race}, race, {.obstacle = obstacle}, result);
    };
    for (const auto& [race, obstacle] : recording().impossible_races) add(race, obstacle);
    if (!options_.compares_data) return;
    for (const std::string& unit : plan.lone_writers)
      add(unit + " with itself",
          {GapKind::no_competition, "no other request or job can overlap it",
           "Give its load a `concurrency` of at least 2.", GapEffect::forbids_pass});
  }

  static void add_part(RaceResult& whole, RaceResult part) {
    whole.experiments += part.experiments;
    whole.tested_races += part.tested_races;
    whole.earlier_races += part.earlier_races;
    whole.settled.merge(part.settled);
    if (whole.sign_of_memory.empty()) whole.sign_of_memory = part.sign_of_memory;
    whole.ledger.add(part.ledger);
    whole.used_entries.merge(part.used_entries);
    whole.raced.merge(part.raced);
    whole.not_compared.merge(part.not_compared);
    whole.unread_stores.merge(part.unread_stores);
    std::ranges::move(part.findings, std::back_inserter(whole.findings));
    for (std::size_t i = 0; i < part.saved.size(); ++i) {
      if (part.saved[i]) whole.saved[i] = part.saved[i];
    }
  }

  void note_progress(std::uint64_t experiments, std::uint64_t races) {
    const std::uint64_t done = done_ += experiments;
    const std::uint64_t tested = tested_races_ += races;
    if (options_.on_progress)
      options_.on_progress(
          {std::min(done, planned_), planned_, std::min(tested, planned_races_), planned_races_});
  }

  void note_raced(const Order& order, RaceResult& result) const {
    for (const OrderedUnit& unit : std::span(order.units).subspan(order.compared_from)) {
      if (!unit.is_job()) result.raced.insert(flows_.endpoint_of(unit));
    }
  }

  /// For each group of a batch, the results of the races that were run.
  using BatchResults = std::vector<std::vector<LedgerEntry>>;

  BatchResults test_races(const std::vector<RaceGroup>& batch, std::deque<GroupTest>& tests,
                          Experiments* runs, const bool& has_bug) {
    BatchResults results(batch.size());
    for (std::size_t i = 0; i < batch.size(); ++i) {
      for (const Race& race : batch[i].races) {
        if (CancellationScope::is_cancelled() || (has_bug && options_.ends_at_bug)) return results;
        LedgerEntry entry = is_settled(race) ? LedgerEntry() : tests[i].test(race, runs);
        if (CancellationScope::is_cancelled() && entry.result != LedgerStatus::violated)
          return results;
        results[i].push_back(std::move(entry));
        note_progress(race.expected_experiments, 1);
      }
    }
    return results;
  }

  LedgerEntry earlier_entry_of(const Race& race, RaceResult& result) const {
    const std::set<std::string>& accepted = options_.settled.at(race.fingerprint);
    result.used_entries.insert(accepted.begin(), accepted.end());
    result.settled[race.fingerprint] = accepted;
    ++result.earlier_races;
    return {accepted.empty() ? LedgerStatus::held : LedgerStatus::excused};
  }

  /// Unless the batch has passed its own check, only violations and fresh runs count.
  void add_results(const RaceGroup& group, const std::vector<LedgerEntry>& entries, bool is_checked,
                   const std::set<std::string>& used_entries, RaceResult& result) const {
    for (std::size_t i = 0; i < group.races.size(); ++i) {
      const Race& race = group.races[i];
      const bool counts =
          i < entries.size() && (is_checked || entries[i].result == LedgerStatus::violated ||
                                 recording().needs_fresh_run(race.scenario));
      const LedgerEntry entry = is_settled(race) ? earlier_entry_of(race, result)
                                : counts         ? entries[i]
                                                 : LedgerEntry{.obstacle = time_obstacle()};
      enter(key_of(group, i), group.name, entry, result);
      if (!race.saved && !entry.obstacle &&
          (entry.result == LedgerStatus::held || entry.result == LedgerStatus::excused) &&
          result.unread_stores.empty())
        result.settled.try_emplace(race.fingerprint, entry.result == LedgerStatus::held
                                                         ? std::set<std::string>()
                                                         : used_entries);
      const bool is_tested = entry.status() != LedgerStatus::not_tested;
      result.tested_races += is_tested ? 1 : 0;
      if (race.saved) {
        result.saved[*race.saved] = entry.result == LedgerStatus::violated ? Status::violated
                                    : is_tested                            ? Status::holds
                                                                           : Status::unknown;
      } else if (is_tested) {
        note_raced(order_in(race.scenario), result);
      }
    }
  }

  std::set<std::string> used_entries_of(const RaceGroup& group, const GroupTest& test) const {
    const auto is_used = [&](const std::string& one) { return test.used_patterns().contains(one); };
    std::set<std::string> used;
    for (const std::string& entry : options_.accepted) {
      if (std::ranges::any_of(patterns_for({entry}, group), is_used)) used.insert(entry);
    }
    return used;
  }

  RaceResult test_batch(const std::vector<RaceGroup>& batch, std::size_t number) {
    RaceResult result{.saved = std::vector<std::optional<Status>>(options_.saved.size())};
    BatchState state{recording(), fresh_, options_.run_traced, options_.compares_data};
    if (!state.run_traced) state.run_traced = std::bind_front(&Experiments::run_one, &fresh_);
    bool has_bug = false;
    std::deque<GroupTest> tests;
    for (const RaceGroup& group : batch) {
      DataFilter filter = recording().filter(patterns_for(options_.accepted, group));
      tests.emplace_back(group, std::move(filter), state).on_finding = [&](const Finding& found) {
        has_bug |= found.kind == FindingKind::bug;
        if (options_.on_finding) options_.on_finding(found);
      };
    }
    const std::unique_ptr<Experiments> runs = fresh_.start_batch();
    if (runs) finish_one_time_work(recording(), flows_, *runs);
    BatchResults results = test_races(batch, tests, runs.get(), has_bug);
    const bool is_sound = !runs || has_bug || runs->is_unaffected_by_memory();
    const bool is_checked = !runs || !CancellationScope::is_cancelled();
    if (is_checked && !is_sound) {
      result.sign_of_memory = batch.front().name;
      results = test_races(batch, tests, nullptr, has_bug);
    }
    for (std::size_t first = first_bug_; has_bug && options_.ends_at_bug && number < first;) {
      if (first_bug_.compare_exchange_weak(first, number)) break;
    }
    result.unread_stores = std::move(state.unread_stores);
    for (std::size_t i = 0; i < batch.size(); ++i) {
      std::set<std::string> used = used_entries_of(batch[i], tests[i]);
      add_results(batch[i], results[i], is_checked, used, result);
      result.used_entries.merge(used);
      std::ranges::move(tests[i].take_findings(), std::back_inserter(result.findings));
    }
    result.experiments = state.experiments;
    result.not_compared = std::move(state.not_compared);
    return result;
  }

  const RaceOptions& options_;
  Experiments& fresh_;
  std::shared_ptr<RecordedFlows> recorded_;
  Flows& flows_ = recorded_->flows;
  std::uint64_t planned_ = 0;
  std::uint64_t planned_races_ = 0;
  std::atomic<std::uint64_t> tested_races_ = 0;
  std::atomic<std::uint64_t> done_ = 0;
  std::atomic<std::size_t> first_bug_ = SIZE_MAX;  // The batches after it do not count.
};

}  // namespace

RaceResult find_races(const Outcome& busy, const RaceOptions& options, Experiments& fresh) {
  return RaceSearch(busy, options, fresh).run();
}

void examine_race(Finding& finding, const RecordedFlows& recorded, Experiments& fresh) {
  Outcome& failed = finding.run;
  std::unique_ptr<Experiments> batch =
      recorded.recording.needs_fresh_run(failed.scenario) ? nullptr : fresh.start_batch();
  if (batch) finish_one_time_work(recorded.recording, recorded.flows, *batch);
  RememberedRuns runs(batch ? *batch : fresh);
  RaceConsequences consequences =
      consequences_of(failed, finding.diagnosis.differences, finding.race->rank, recorded, runs);
  if (!CancellationScope::is_cancelled()) finding.race->consequences = std::move(consequences);
  if (!failed.experiment) return;
  Experiment experiment = *failed.experiment;
  experiment.fixes =
      TriedFixes{.is_window_enough = is_lock_over_window_enough(failed, recorded, runs) &&
                                     !CancellationScope::is_cancelled()};
  failed.experiment = std::make_shared<const Experiment>(std::move(experiment));
}

RaceEstimate estimate_races(const Outcome& busy, const RaceOptions& options, Experiments& fresh) {
  const RaceSearch search(busy, options, fresh);
  RaceEstimate estimate{.batches = search.plan.batches.size(),
                        .recorded_units = search.recording().units,
                        .obstacle = search.recording().obstacle};
  for (const std::vector<RaceGroup>& batch : search.plan.batches) {
    estimate.races += races_in(batch);
    estimate.experiments += expected_experiments(batch);
  }
  return estimate;
}

}  // namespace lockstep::directed
