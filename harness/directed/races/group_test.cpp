#include "harness/directed/races/group_test.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "core/cancellation.hpp"
#include "core/sorting.hpp"
#include "core/without_ids.hpp"
#include "harness/directed/races/race_cause.hpp"
#include "harness/directed/races/stop_search.hpp"
#include "harness/directed/races/unit_effects.hpp"
#include "harness/directed/races/unseen_writes.hpp"
#include "harness/directed/remembered_runs.hpp"
#include "harness/directed/unread_stores.hpp"
#include "harness/directed/window_search.hpp"

namespace lockstep::directed {
namespace {

constexpr const char* fails_in_serial_order =
    "an invariant fails even if its requests run one after the other";

bool breaks_invariant(const Outcome& outcome) {
  return has_data(outcome) && std::ranges::count(outcome.record.application.invariants,
                                                 Status::violated, &InvariantResult::status) > 0;
}

/// Only recorded requests are detached. They may lack a secret, or the application may have
/// changed.
bool can_each_succeed(const std::vector<Outcome>& serial_runs) {
  std::map<std::size_t, bool> has_succeeded;
  for (const Outcome& serial : serial_runs) {
    for (const UnitRun& run : unit_log_of(serial).units) {
      if (run.unit.is_detached) has_succeeded[run.unit.request] |= !run.was_refused;
    }
  }
  return std::ranges::count(std::views::values(has_succeeded), false) == 0;
}

bool has_first_unit_succeeded(const Outcome& serial) {
  return !unit_log_of(serial).units.at(order_in(serial.scenario).compared_from).was_refused;
}

bool is_read_by_failed_invariant(const DataDifference& difference, const Outcome& outcome) {
  const std::vector<InvariantResult>& results = outcome.record.application.invariants;
  const auto is_object = [&](const std::string& name) {
    return without_ids(name) == without_ids(difference.object);
  };
  for (std::size_t i = 0; i < results.size() && difference.object != responses_object; ++i) {
    const InvariantEvidence& evidence = outcome.record.events->invariants.at(i);
    if (results[i].status == Status::violated &&
        (evidence.reads_other_data || std::ranges::any_of(evidence.objects, is_object)))
      return true;
  }
  return false;
}

bool lacks_result_of_invariant(const Outcome& interleaved, const Outcome& serial) {
  const auto is_lost = [](const InvariantResult& own, const InvariantResult& usual) {
    return own.status == Status::unknown && usual.status == Status::holds;
  };
  return !std::ranges::equal(interleaved.record.application.invariants,
                             serial.record.application.invariants, std::not_fn(is_lost));
}

bool removes_data_of(const std::string& pattern, const Outcome& outcome) {
  const DataFilter filter({pattern});
  return std::ranges::any_of(effects_of(outcome, stored_headers_in(outcome)),
                             [&](const DataItem& item) {
                               return filter.accepts(item.object) ||
                                      std::ranges::any_of(item.fields, [&](const auto& field) {
                                        return filter.accepts(item.object + "." + field.first) ||
                                               (item.is_of_key && field.first == key_field &&
                                                filter.accepts(field.second));
                                      });
                             });
}

}  // namespace

std::set<std::string> shown_names_of(const Finding& finding) {
  std::set<std::string> names;
  for (const DataDifference& one :
       finding.diagnosis.differences | std::views::take(most_shown_differences))
    names.insert(one.names.begin(), one.names.end());
  return names;
}

/// One race, with either the batch or fresh runs.
class GroupTest::RaceTest {
 public:
  RaceTest(GroupTest& group, const Race& race, Experiments& source)
      : group_(group),
        state_(group.state_),
        race_(race),
        is_fresh_(&source == &state_.fresh),
        compares_data_(state_.compares_data || race.saved),
        runs_(source),
        other_fresh_runs_(state_.fresh),
        serial_(group.filter_, runs_, fresh()) {}
  RaceTest(const RaceTest&) = delete;
  RaceTest& operator=(const RaceTest&) = delete;
  ~RaceTest() { state_.experiments += runs_.made_runs() + other_fresh_runs_.made_runs(); }

  /// Returns nothing if the race must be tested again with fresh runs.
  std::optional<LedgerEntry> run() {
    StopSearch search(race_, runs_, state_.single_threaded);
    const std::vector<Outcome>& serial_runs = search.serial_runs();
    for (const Outcome& serial : serial_runs) {
      if (!has_data(serial)) note_obstacle(obstacle_of(serial));
    }
    if (!result_.obstacle && race_.saved && !can_each_succeed(serial_runs))
      note_obstacle("a recorded request of a saved finding no longer succeeds");
    if (result_.obstacle) return result_;
    if (race_.must_succeed && std::ranges::none_of(serial_runs, has_first_unit_succeeded))
      give_up_on("its request no longer succeeds when it runs alone");
    serial_.compare_stored_headers(serial_runs);
    if (compares_data_) check_that_writes_show(serial_runs);
    if (needs_fresh_runs_) return std::nullopt;
    const std::vector<Outcome> outcomes = search.run_single_stops();
    if (!is_repeatable(serial_runs.front(), !outcomes.empty())) return std::nullopt;
    check(outcomes, serial_runs.front());
    if (!is_violated() && !needs_fresh_runs_) check(search.run_double_stops(), serial_runs.front());
    if (!is_violated() && !needs_fresh_runs_) check(search.run_long_stops(), serial_runs.front());
    if (!is_violated() && search.has_missed_stop())
      give_up_on("a request sent other statements than in its serial order");
    if (needs_fresh_runs_) return std::nullopt;
    state_.not_compared.insert(serial_.not_compared().begin(), serial_.not_compared().end());
    if (!is_violated())
      result_.result =
          is_excused_ && !result_.obstacle ? LedgerStatus::excused : LedgerStatus::held;
    return result_;
  }

  /// More than the race's own order allows, if a fresh run has shown that.
  Duration late_work{};

 private:
  Experiments& fresh() { return is_fresh_ ? runs_ : other_fresh_runs_; }

  bool is_violated() const { return result_.result == LedgerStatus::violated; }

  void note_obstacle(const std::string& obstacle, GapKind kind = GapKind::uncompared_requests) {
    if (!result_.obstacle) result_.obstacle = Gap{kind, obstacle};
  }

  void check_that_writes_show(const std::vector<Outcome>& serial_runs) {
    for (const Outcome& serial : serial_runs) {
      for (const std::string& object : unseen_writes_of(serial)) {
        if (!group_.filter_.accepts(object))
          give_up_on("its writes to " + object + " do not show in the compared data",
                     GapKind::unseen_write);
        note_patterns_that(
            [&](const std::string& one) { return DataFilter({one}).accepts(object); });
      }
    }
  }

  void note_patterns_that(const std::function<bool(const std::string&)>& test) {
    for (const std::string& pattern : group_.filter_.accepted()) {
      if (!test(pattern)) continue;
      group_.used_patterns_.insert(pattern);
      is_excused_ = true;
    }
  }

  /// An entry of [accept] is in use if the race has a difference without it.
  void note_accepted_differences(const std::vector<Outcome>& outcomes) {
    const auto has_effect = [&](const std::string& pattern) {
      return std::ranges::any_of(outcomes, std::bind_front(removes_data_of, pattern));
    };
    if (is_excused_ || std::ranges::none_of(group_.filter_.accepted(), has_effect)) return;
    SerialOrders plain = serial_.without_accepted();
    if (std::ranges::any_of(outcomes, [&](const Outcome& one) {
          return plain.compare(one, order_in(race_.scenario)).status != Status::holds;
        }))
      note_patterns_that(has_effect);
  }

  /// A number that differs when a serial order is repeated may come from the programs' memory,
  /// unless it differs in fresh runs too.
  bool is_repeatable(const Outcome& serial, bool has_interleavings) {
    if (!has_interleavings || is_fresh_) return true;
    const std::optional<ExpectedData> expected = serial_.expected_of(serial);
    if (!expected) return false;
    if (std::ranges::includes(state_.noise, expected->unexplained())) return true;
    const Outcome alone = fresh().run_one(serial.scenario);
    SerialOrders afresh(group_.filter_, fresh(), fresh());
    afresh.compare_stored_headers({serial});
    if (const auto other = has_data(alone) ? afresh.expected_of(alone) : std::nullopt)
      state_.noise.insert(other->varying().begin(), other->varying().end());
    return std::ranges::includes(state_.noise, expected->unexplained());
  }

  bool has_bug() const {
    return std::ranges::count(group_.findings_, RaceRank::broken_invariant, race_rank_of) > 0;
  }

  void check(const std::vector<Outcome>& outcomes, const Outcome& serial) {
    std::vector<std::pair<const Outcome*, Comparison>> suspects;
    for (const Outcome& outcome : outcomes) {
      state_.unread_stores.merge(unread_stores_of(outcome));
      if (!has_data(outcome)) {
        give_up_on(obstacle_of(outcome));
      } else if (lacks_result_of_invariant(outcome, serial)) {
        give_up_on("an invariant could not be checked after its requests had overlapped");
      }
      if (!has_bug() && breaks_invariant(outcome)) confirm_violation(outcome);
      if (!compares_data_ || !has_data(outcome) || has_bug()) continue;
      Comparison found = serial_.compare(outcome, order_in(race_.scenario));
      if (found.status == Status::unknown) give_up_on(found.obstacle);
      if (found.status == Status::violated) suspects.emplace_back(&outcome, std::move(found));
    }
    if (has_bug()) result_.result = LedgerStatus::violated;
    if (compares_data_ && !has_bug()) note_accepted_differences(outcomes);
    sort_stably_by(suspects, [this](const auto& one) { return rank_of(one.second); });
    for (const auto& [outcome, found] : suspects) {
      if (!has_bug() && !needs_fresh_runs_ && !is_known(found)) confirm_difference(*outcome);
    }
  }

  void give_up_on(const std::string& obstacle, GapKind kind = GapKind::uncompared_requests) {
    needs_fresh_runs_ = !is_fresh_;
    if (is_fresh_) note_obstacle(obstacle, kind);
  }

  bool is_damage(const DataDifference& one) const {
    return one.object != responses_object && !state_.recording.minor_objects.contains(one.object) &&
           one.names != std::vector{one.object + "." + position_field};
  }

  RaceRank rank_of(const Comparison& found) const {
    if (std::ranges::any_of(found.differences, [this](const auto& one) { return is_damage(one); }))
      return RaceRank::damaged_data;
    return found.has_error ? RaceRank::error : RaceRank::minor;
  }

  /// Damage is known if the findings show all of it. Otherwise accepting them would hide it.
  bool is_known(const Comparison& found) {
    const RaceRank rank = rank_of(found);
    std::vector<std::string> shown;
    for (const Finding& one : group_.findings_)
      std::ranges::copy(shown_names_of(one), std::back_inserter(shown));
    const auto is_shown = [&, filter = DataFilter(shown)](const DataDifference& one) {
      return !is_damage(one) ||
             std::ranges::all_of(one.names, std::bind_front(&DataFilter::accepts, &filter));
    };
    const auto known = std::ranges::find_if(
        group_.findings_, [&](const Finding& one) { return race_rank_of(one) <= rank; });
    if (known == group_.findings_.end() ||
        !std::ranges::all_of(found.differences | std::views::take(most_shown_differences),
                             is_shown))
      return false;
    if (!known->race->saved) known->race->saved = race_.saved;
    result_.result = LedgerStatus::violated;
    return true;
  }

  Outcome run_traced(const Scenario& scenario) {
    ++state_.experiments;
    return state_.run_traced(scenario);
  }

  /// An invariant that fails without the overlap too, as one about the whole load may, says nothing
  /// about the overlap. Then the data that it reads must be that of a serial order.
  void check_data_of_invariant(const Outcome& outcome) {
    if (compares_data_) return;
    const Comparison found = SerialOrders(serial_).examine(outcome);
    const auto is_read = [&](const auto& one) { return is_read_by_failed_invariant(one, outcome); };
    if (found.status == Status::unknown) give_up_on(found.obstacle);
    if (std::ranges::any_of(found.differences, is_read)) give_up_on(fails_in_serial_order);
  }

  /// A job may repair an invariant that fails in the batch, so only a fresh run counts.
  void confirm_violation(const Outcome& outcome) {
    if (order_in(outcome.scenario).units.back().is_repeat || needs_fresh_runs_) return;
    if (!passes_controls(outcome.scenario, same_invariant_as(outcome), runs_))
      return check_data_of_invariant(outcome);
    Outcome failed = run_traced(outcome.scenario);
    if (!has_data(failed)) return give_up_on(obstacle_of(failed));
    if (!breaks_invariant(failed)) return;
    if (!passes_controls(failed.scenario, same_invariant_as(failed), fresh()))
      return give_up_on(fails_in_serial_order);
    if (CancellationScope::is_cancelled()) return;
    failed.kept_for = {"invariants"};
    test_cause(failed, fresh());
    add(RaceRank::broken_invariant, std::move(failed), {});
  }

  /// The fresh run is compared with fresh serial orders. It has other random numbers than the first
  /// one had, so no random choice of the program is taken for a race.
  void confirm_difference(const Outcome& outcome) {
    SerialOrders examined = serial_;
    const Comparison suspected = examined.examine(outcome);
    state_.not_compared.insert(examined.not_compared().begin(), examined.not_compared().end());
    if (suspected.status == Status::unknown) return give_up_on(suspected.obstacle);
    if (suspected.status == Status::holds || is_known(suspected)) return;
    const Order order = order_in(outcome.scenario);
    const std::string object = suspected.differences.front().object;
    const Outcome again = runs_.run_one(with_other_timing(outcome.scenario));
    if (examined.compare(again, order).status != Status::violated) {
      const bool is_chance_of_batch =
          !is_fresh_ &&
          examined.for_runs(fresh()).compare(fresh().run_one(outcome.scenario), order).status ==
              Status::holds;
      if (!is_chance_of_batch)
        give_up_on(object + " differed from the serial orders with one seed, but not with another");
      return;
    }
    Outcome failed = run_traced(outcome.scenario);
    const Duration late = late_work_in(failed, state_.recording.background);
    if (late > 0s) late_work = 2 * (*order.late_work + late);
    if (late > 0s) return give_up_on("a request went on working long after its response");
    Comparison found = examined.for_runs(fresh()).compare(failed, order);
    sort_stably_by(found.differences,
                   [this](const DataDifference& one) { return !is_damage(one); });
    if (CancellationScope::is_cancelled()) return;
    if (found.status != Status::violated)
      return give_up_on(object + " differed from the serial orders in one run, but not in another");
    if (is_known(found)) return;
    add_window(failed, found, examined);
    std::vector<DataDifference> differences =
        failed.experiment ? failed.experiment->differences : found.differences;
    add(rank_of(found), std::move(failed), std::move(differences));
  }

  void add_window(Outcome& failed, const Comparison& found, SerialOrders& examined) {
    const Order order = order_in(failed.scenario);
    // Another race of the same units must not widen the window.
    const auto has_same_difference = [&](const Outcome& other) {
      const Comparison moved = examined.compare(other, order);
      const DataDifference& first = found.differences.front();
      const bool is_same = std::ranges::any_of(moved.differences, [&](const DataDifference& one) {
        return one.object == first.object &&
               (std::ranges::find_first_of(one.names, first.names) != one.names.end() ||
                one.names[0] == one.object || first.names[0] == first.object);
      });
      return moved.status == Status::violated && !is_same ? Status::holds : moved.status;
    };
    const Outcome control =
        fresh().run_one(with_order(failed.scenario, serial_orders_of(order).front()));
    std::optional<Experiment> experiment =
        window_of_race(failed, control, has_same_difference, runs_);
    if (!experiment || CancellationScope::is_cancelled()) return;
    experiment->differences = found.differences;
    std::vector<Outcome> serial_runs;
    for (const Order& serial : serial_orders_of(order_in(race_.scenario)))
      serial_runs.push_back(runs_.run_one(with_order(race_.scenario, serial)));
    describe_by_lookup(*experiment, failed, serial_runs);
    failed.experiment = std::make_shared<const Experiment>(std::move(*experiment));
  }

  void add(RaceRank rank, Outcome failed, std::vector<DataDifference> differences) {
    result_.result = LedgerStatus::violated;
    group_.findings_.push_back(
        {.id = std::string(not_serializable_risk),
         .kind = rank == RaceRank::broken_invariant ? FindingKind::bug : FindingKind::risk,
         .runs = 1,
         .diagnosis = {.differences = std::move(differences)},
         .seed = failed.scenario.seed,
         .race = RaceFacts{group_.group_.name, rank, group_.group_.number, "", race_.saved},
         .run = std::move(failed)});
    Finding& finding = group_.findings_.back();
    RaceFacts& race = *finding.race;
    race.overlaps = {race.requests};
    race.endpoints = group_.group_.endpoints;
    race.data = shown_names_of(finding);
    if (rank != RaceRank::broken_invariant) add_cause(finding.run, race);
    if (group_.on_finding) group_.on_finding(group_.findings_.back());
  }

  GroupTest& group_;
  BatchState& state_;
  const Race& race_;
  const bool is_fresh_;
  const bool compares_data_;
  RememberedRuns runs_;
  RememberedRuns other_fresh_runs_;
  SerialOrders serial_;
  LedgerEntry result_;
  bool needs_fresh_runs_ = false;
  bool is_excused_ = false;
};

LedgerEntry GroupTest::test(const Race& race, Experiments* batch) {
  if (std::ranges::count(findings_, RaceRank::broken_invariant, race_rank_of) > 0 && !race.saved)
    return {LedgerStatus::violated};
  Race careful = race;
  if (batch != nullptr && !state_.recording.needs_fresh_run(race.scenario)) {
    RaceTest quick(*this, race, *batch);
    if (std::optional<LedgerEntry> result = quick.run()) return std::move(*result);
    Order order = order_in(race.scenario);
    order.late_work = std::max(
        *order.late_work, Duration(std::chrono::ceil<std::chrono::milliseconds>(quick.late_work)));
    careful.scenario = with_order(race.scenario, order);
  }
  return RaceTest(*this, careful, state_.fresh).run().value_or(LedgerEntry());
}

std::vector<Finding> GroupTest::take_findings() {
  sort_stably_by(findings_, race_rank_of);
  std::vector<Finding> kept;
  for (Finding& finding : std::exchange(findings_, {})) {
    const RaceRank rank = race_rank_of(finding);
    if (kept.empty() || (rank == RaceRank::damaged_data && race_rank_of(kept.front()) == rank)) {
      kept.push_back(std::move(finding));
      continue;
    }
    if (!kept.front().race->saved) kept.front().race->saved = finding.race->saved;
  }
  return kept;
}

}  // namespace lockstep::directed
