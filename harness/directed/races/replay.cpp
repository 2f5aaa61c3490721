#include "harness/directed/races/replay.hpp"

#include <algorithm>
#include <charconv>
#include <ranges>
#include <span>
#include <utility>

#include "core/cancellation.hpp"
#include "core/scenario.hpp"
#include "harness/directed/races/recording.hpp"

namespace lockstep::directed {
namespace {

constexpr std::size_t repeats_to_find_limit = 6;
constexpr int most_removals = 48;
/// More requests seldom make a request read more, once it has its effect.
constexpr std::size_t largest_state_for_same_data = 64;
constexpr Duration time_to_end_late_work = 10s;
constexpr int too_many_requests = 429;

/// The requests with all that they need, in their order and without `load` itself.
LoadNumbers with_needs(LoadNumbers state, std::size_t load, const NeedHints& hints,
                       bool with_likely) {
  const auto add = [&](const std::map<std::size_t, LoadNumbers>& needs, std::size_t of) {
    if (needs.contains(of)) std::ranges::copy(needs.at(of), std::back_inserter(state));
  };
  add(hints.session, load);
  std::set<std::size_t> all;
  for (state.push_back(load); !state.empty();) {
    const std::size_t next = state.back();
    state.pop_back();
    if (next > load || !all.insert(next).second) continue;
    add(hints.certain, next);
    if (with_likely) add(hints.likely, next);
  }
  all.erase(load);
  return {all.begin(), all.end()};
}

bool refuses_any(const Outcome& outcome, const LoadNumbers& loads) {
  return std::ranges::any_of(unit_log_of(outcome).units, [&](const UnitRun& run) {
    return !run.unit.is_job() && run.was_refused && std::ranges::count(loads, run.unit.load) > 0;
  });
}

bool changes_as_much(const ReplayedRequest& now, const ReplayedRequest& earlier) {
  return likeness_of(now, earlier) >= Likeness::same_changes &&
         now.changed.size() >= earlier.changed.size();
}

}  // namespace

/// The search for the state of one request.
class Replay::StateSearch {
 public:
  StateSearch(Replay& replay, std::size_t load, const ReplayedRequest& recorded,
              const NeedHints& hints)
      : replay_(replay),
        load_(load),
        recorded_(recorded),
        hints_(hints),
        wanted_(with_needs({}, load, hints, false)) {
    std::erase_if(wanted_, [&](std::size_t one) { return hints.refused.contains(one); });
  }

  std::optional<LoadNumbers> find() {
    const std::vector<LoadNumbers> states = growing_states();
    const LoadNumbers* best = &states.front();
    Likeness best_likeness = Likeness::none;
    for (const LoadNumbers& state : states) {
      if (CancellationScope::is_cancelled()) return std::nullopt;
      if (best_likeness == Likeness::same_data ||
          (best_likeness == Likeness::same_response && state.size() > largest_state_for_same_data))
        break;
      const Likeness found = likeness(state);
      if (found <= best_likeness) continue;
      best = &state;
      best_likeness = found;
    }
    LoadNumbers smallest =
        best_likeness == Likeness::none ? *best : without_needless(*best, best_likeness);
    if (best_likeness >= Likeness::same_changes) return smallest;
    // The programs of a batch remember the replay, so they skip the work that they do only once.
    std::set<LoadNumbers> tried;
    for (const LoadNumbers* state : {&std::as_const(smallest), best, &states.back()}) {
      if (tried.insert(*state).second && likeness(*state, true) >= Likeness::same_changes)
        return *state;
    }
    return std::nullopt;
  }

 private:
  Likeness likeness(const LoadNumbers& state, bool is_fresh = false) {
    return replay_.likeness_in(replay_.run_after(state, load_, is_fresh), recorded_, wanted_);
  }

  /// A test's own requests come just before it, and a login is the same as for the previous
  /// request. The last state has all earlier requests that have an effect.
  std::vector<LoadNumbers> growing_states() const {
    const std::span earlier(hints_.with_effect.begin(),
                            std::ranges::lower_bound(hints_.with_effect, load_));
    std::vector<LoadNumbers> states{with_needs({}, load_, hints_, true)};
    for (std::size_t count = 0; count < 2 * earlier.size() || count == 0; count = 2 * count + 1) {
      LoadNumbers state = replay_.latest_state_;
      std::ranges::copy(earlier.last(std::min(count, earlier.size())), std::back_inserter(state));
      state = with_needs(std::move(state), load_, hints_, true);
      if (std::ranges::count(states, state) == 0) states.push_back(std::move(state));
    }
    return states;
  }

  /// It removes from the end, because a batch keeps the state of the requests before that.
  LoadNumbers without_needless(LoadNumbers state, Likeness least) {
    int removals = 0;
    for (std::size_t count = std::max<std::size_t>(state.size() / 2, 1); count > 0; count /= 2) {
      for (std::size_t end = state.size(); end > 0 && removals < most_removals;) {
        const std::size_t begin = end - std::min(count, end);
        LoadNumbers rest = state;
        rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(begin),
                   rest.begin() + static_cast<std::ptrdiff_t>(end));
        rest = with_needs(std::move(rest), load_, hints_, false);
        end = begin;
        if (rest.size() == state.size()) continue;
        ++removals;
        if (likeness(rest) >= least) state = std::move(rest);
      }
    }
    return state;
  }

  Replay& replay_;
  const std::size_t load_;
  const ReplayedRequest& recorded_;
  const NeedHints& hints_;
  LoadNumbers wanted_;  // They give it its session, its tokens and its IDs.
};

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

std::vector<ReplayedRequest> Replay::send_all(const LoadNumbers& loads) {
  const Outcome outcome = run(order_of(loads, 0));
  obstacle = obstacle_of(outcome);
  if (!obstacle.empty()) return {};
  // The last requests may still be at work, which must not count as the background.
  Order idle = order_of({}, 0);
  idle.delay = time_to_end_late_work;
  background_ = background_of(run(idle));
  return requests_in(outcome);
}

/// In the batch, the programs' memory could turn one error into another.
void Replay::find_varying_terms(const LoadNumbers& loads, std::vector<ReplayedRequest>& replayed) {
  const std::vector<ReplayedRequest> again =
      requests_in(fresh_.run_one(with_other_timing(with_order(setup_, order_of(loads, 0)))));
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
  std::optional<LoadNumbers> state = StateSearch(*this, load, recorded, hints).find();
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
