#include "harness/directed/races/replay.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <ranges>
#include <utility>

#include "core/cancellation.hpp"
#include "core/digest.hpp"
#include "core/scenario.hpp"
#include "core/sqlite_event.hpp"
#include "harness/directed/races/recording.hpp"

namespace lockstep::directed {
namespace {

constexpr std::size_t repeats_to_find_limit = 6;
constexpr Duration time_to_end_late_work = 10s;
constexpr int too_many_requests = 429;

bool refuses_any(const Outcome& outcome, const LoadNumbers& loads) {
  return std::ranges::any_of(unit_log_of(outcome).units, [&](const UnitRun& run) {
    return !run.unit.is_job() && run.was_refused && std::ranges::count(loads, run.unit.load) > 0;
  });
}

bool uses_no_sql_server(const std::vector<Outcome>& outcomes) {
  bool has_sqlite = false;
  bool has_store = false;
  for (const Outcome& outcome : outcomes) {
    const EventLog& log = *outcome.record.events;
    for (const Event& event : log.events) {
      if (!log.is_from_application(event)) continue;
      if (is_sql(event.protocol)) return false;
      has_sqlite |= is_sqlite(event);
      has_store |= event.connection && event.protocol != Protocol::http;
    }
  }
  return has_sqlite || !has_store;
}

bool changes_as_much(const ReplayedRequest& now, const ReplayedRequest& earlier) {
  return likeness_of(now, earlier) >= Likeness::same_changes &&
         now.changed.size() >= earlier.changed.size();
}

}  // namespace

Replay::Replay(const Outcome& busy, Experiments& fresh)
    : has_seen_lock(!busy.record.beliefs.empty()),
      fresh_(fresh),
      setup_(directed_setup(busy)),
      loops_(job_loops_of(busy, fresh)) {}

void Replay::use(RecordedRequests recorded, std::map<std::size_t, std::string> groups) {
  setup_.programs.recorded = SharedLoads({std::move(recorded)});
  groups_ = std::move(groups);
  batch_.reset();
  batch_ = fresh_.start_batch();
}

Order Replay::order_of(const LoadNumbers& loads, std::size_t uncompared) const {
  Order order{.late_work = late_work};
  if (loads.empty()) order.late_work.reset();
  std::ranges::copy(std::views::values(loops_), std::back_inserter(order.loops));
  for (std::size_t i = 0; i < loads.size(); ++i) {
    order.units.push_back({groups_.at(loads[i]) + "-1", i + 1, loads[i], 1});
    for (const std::string& group : std::views::keys(loops_)) order.units.push_back({group});
    if (i < uncompared) order.compared_from = order.units.size();
  }
  return order;
}

Outcome Replay::run(const Order& order, bool is_fresh) {
  return (batch_ && !is_fresh ? *batch_ : fresh_).run_one(with_order(setup_, order));
}

Outcome Replay::run_after(LoadNumbers state, std::size_t load, bool is_fresh) {
  state.push_back(load);
  return run(order_of(state, state.size() - 1), is_fresh);
}

std::vector<ReplayedRequest> Replay::requests_in(const Outcome& outcome) {
  if (!has_data(outcome)) return {};
  written_.merge(written_objects(outcome, background_));
  return replayed_requests_of(outcome, written_, background_);
}

std::vector<Outcome> Replay::run_paths(const LoadNumbers& loads, Experiments& runs,
                                       bool has_other_timing) {
  std::vector<Outcome> outcomes;
  for (const HistoryPath& path : history.paths_of(loads)) {
    const Scenario scenario = with_order(setup_, order_of(path.loads, path.shared));
    outcomes.push_back(runs.run_one(has_other_timing ? with_other_timing(scenario) : scenario));
    if (!has_data(outcomes.back())) break;
  }
  return outcomes;
}

std::vector<ReplayedRequest> Replay::requests_in_all(const std::vector<Outcome>& outcomes) {
  std::vector<ReplayedRequest> requests;
  if (!has_data(outcomes.back())) return requests;
  for (const Outcome& outcome : outcomes) written_.merge(written_objects(outcome, background_));
  for (const Outcome& outcome : outcomes)
    std::ranges::move(requests_in(outcome), std::back_inserter(requests));
  return requests;
}

std::vector<ReplayedRequest> Replay::send_all(const LoadNumbers& loads) {
  const std::vector<Outcome> outcomes = run_paths(loads, batch_ ? *batch_ : fresh_, false);
  obstacle = obstacle_of(outcomes.back());
  if (!obstacle.empty()) return {};
  ignores_sql_servers = uses_no_sql_server(outcomes);
  // The last requests may still be at work, which must not count as the background.
  Order idle = order_of({}, 0);
  idle.delay = time_to_end_late_work;
  background_ = background_of(run(idle));
  return requests_in_all(outcomes);
}

/// In the same batch, the programs' memory could turn one error into another.
void Replay::find_varying_terms(const LoadNumbers& loads, std::vector<ReplayedRequest>& replayed) {
  const std::unique_ptr<Experiments> other = fresh_.start_batch();
  const std::vector<ReplayedRequest> again =
      requests_in_all(run_paths(loads, other ? *other : fresh_, true));
  for (std::size_t i = 0; i < again.size(); ++i) {
    if (likeness_of(again[i], replayed[i]) < Likeness::same_changes ||
        again[i].has_changed_data() != replayed[i].has_changed_data())
      continue;
    ReplayedResponse& response = replayed[i].response;
    std::ranges::set_difference(response.terms, again[i].response.terms,
                                std::inserter(response.varying, response.varying.end()));
  }
}

bool Replay::leads_to_change(const LoadNumbers& loads, const NeedHints& hints) {
  std::set<std::size_t> state;
  for (const std::size_t load : loads) {
    for (const std::size_t need : with_needs({}, load, hints, true)) state.insert(need);
  }
  LoadNumbers all(state.begin(), state.end());
  all.insert(all.end(), loads.begin(), loads.end());
  Order order = order_of(all, state.size());
  order.late_work.reset();
  const Outcome outcome = run(order);
  return !has_data(outcome) || late_work_in(outcome, background_) > 0s ||
         std::ranges::any_of(requests_in(outcome), &ReplayedRequest::has_changed_data);
}

Likeness Replay::likeness_in(const Outcome& outcome, const ReplayedRequest& recorded,
                             const LoadNumbers& wanted) {
  const std::vector<ReplayedRequest> now = requests_in(outcome);
  if (now.empty()) return Likeness::none;
  const Likeness found = likeness_of(now.front(), recorded);
  return refuses_any(outcome, wanted) ? std::min(found, Likeness::same_changes) : found;
}

Likeness Replay::likeness(const LoadNumbers& state, std::size_t load,
                          const ReplayedRequest& recorded, const LoadNumbers& wanted) {
  return likeness_in(run_after(state, load), recorded, wanted);
}

bool Replay::has_effect_after(const LoadNumbers& state, std::size_t load,
                              const ReplayedRequest& recorded, const LoadNumbers& wanted) {
  const Outcome outcome = run_after(state, load);
  const std::vector<ReplayedRequest> now = requests_in(outcome);
  return !now.empty() && changes_as_much(now.front(), recorded) && !refuses_any(outcome, wanted);
}

std::optional<LoadNumbers> Replay::smallest_state(std::size_t load, const ReplayedRequest& recorded,
                                                  const NeedHints& hints) {
  const auto send = [&](const LoadNumbers& state, const LoadNumbers& wanted, bool is_fresh) {
    const Outcome outcome = run_after(state, load, is_fresh);
    StateResult result{likeness_in(outcome, recorded, wanted)};
    for (const UnitRun& run : unit_log_of(outcome).units) {
      if (run.was_refused) result.refused.insert(run.unit.load);
    }
    return result;
  };
  Digest behavior;
  behavior.fold(recorded.summary.kind);
  const std::string key = fmt::format("{} {:016x}", load, behavior.value());
  const auto is_earlier = [&](std::size_t one) {
    return groups_.contains(one) && history.precedes(one, load);
  };
  std::optional<LoadNumbers> state;
  if (const auto known = known_states.find(key);
      known != known_states.end() && std::ranges::all_of(known->second, is_earlier) &&
      with_needs(known->second, load, hints, false) == known->second &&
      send(known->second, {}, false).likeness >= Likeness::same_changes)
    state = known->second;
  if (!state) state = find_smallest_state({load, hints, history, latest_state_, send});
  if (state && !CancellationScope::is_cancelled()) known_states[key] = *state;
  if (state && !state->empty()) latest_state_ = *state;
  return state;
}

RepeatResults Replay::repeats_of(LoadNumbers state, std::size_t load) {
  const std::size_t first = state.size();
  state.insert(state.end(), repeats_to_find_limit, load);
  const std::vector<ReplayedRequest> requests = requests_in(run(order_of(state, first)));
  if (requests.empty()) return {};
  RepeatResults repeats{.have_effect = changes_as_much(requests[1], requests[0])};
  const auto refused = std::ranges::find_if(
      requests, [](const ReplayedRequest& one) { return !one.summary.has_succeeded; });
  const auto successes = static_cast<std::size_t>(refused - requests.begin());
  if (refused == requests.end() || successes < 2) return repeats;
  const std::string& text = refused->summary.status;
  int status = 0;
  std::from_chars(text.data(), text.data() + text.size(), status);
  if (status / 100 == 4 && status != too_many_requests) repeats.limit.emplace(successes, status);
  return repeats;
}

}  // namespace lockstep::directed
