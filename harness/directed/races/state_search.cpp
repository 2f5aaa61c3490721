#include "harness/directed/races/state_search.hpp"

#include <algorithm>
#include <ranges>
#include <span>

#include "core/cancellation.hpp"

namespace lockstep::directed {
namespace {

constexpr int most_removals = 48;
/// More requests seldom make a request read more, once it has its effect.
constexpr std::size_t largest_state_for_same_data = 64;

/// Each is one request, or the fixtures of one test.
using StateUnits = std::vector<LoadNumbers>;

LoadNumbers loads_of(std::span<const LoadNumbers> units) {
  LoadNumbers loads;
  for (const LoadNumbers& unit : units) loads.insert(loads.end(), unit.begin(), unit.end());
  return loads;
}

class StateSearch {
 public:
  explicit StateSearch(const StateQuestion& question)
      : question_(question),
        load_(question.load),
        hints_(question.hints),
        wanted_(with_needs({}, load_, hints_, false)) {
    std::erase_if(wanted_, [&](std::size_t one) { return hints_.refused.contains(one); });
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
    if (best_likeness >= Likeness::same_changes) return without_failed_fixtures(smallest);
    // The programs of a batch remember the replay, so they skip the work that they do only once.
    std::set<LoadNumbers> tried;
    for (const LoadNumbers* state : {&std::as_const(smallest), best, &states.back()}) {
      if (tried.insert(*state).second && likeness(*state, true) >= Likeness::same_changes)
        return without_failed_fixtures(*state);
    }
    return std::nullopt;
  }

 private:
  Likeness likeness(const LoadNumbers& state, bool is_fresh = false) {
    return (results_[state] = question_.send(state, wanted_, is_fresh)).likeness;
  }

  StateUnits units_of(const LoadNumbers& loads) const {
    const auto first_of = [this](std::size_t load) {
      return hints_.fixtures.contains(load) ? hints_.fixtures.at(load) : load;
    };
    StateUnits units;
    for (const std::size_t load : loads) {
      if (units.empty() || first_of(units.back().back()) != first_of(load)) units.emplace_back();
      units.back().push_back(load);
    }
    return units;
  }

  LoadNumbers earlier_ones_of(LoadNumbers loads) const {
    std::erase_if(loads,
                  [this](std::size_t one) { return !question_.history.precedes(one, load_); });
    return loads;
  }

  /// A test's own requests come just before it, and a login is the same as for the previous
  /// request. The last state has all earlier requests that have an effect.
  std::vector<LoadNumbers> growing_states() const {
    const StateUnits earlier = units_of(earlier_ones_of(hints_.with_effect));
    std::vector<LoadNumbers> states{with_needs({}, load_, hints_, true)};
    for (std::size_t count = 0; count < 2 * earlier.size() || count == 0; count = 2 * count + 1) {
      LoadNumbers state = loads_of(std::span(earlier).last(std::min(count, earlier.size())));
      std::ranges::copy(earlier_ones_of(question_.latest_state), std::back_inserter(state));
      state = with_needs(std::move(state), load_, hints_, true);
      if (std::ranges::count(states, state) == 0) states.push_back(std::move(state));
    }
    return states;
  }

  /// It removes from the end, because a batch keeps the state of the requests before that.
  LoadNumbers without_needless(const LoadNumbers& whole, Likeness least) {
    StateUnits state = units_of(whole);
    int removals = 0;
    for (std::size_t count = std::max<std::size_t>(state.size() / 2, 1); count > 0; count /= 2) {
      for (std::size_t end = state.size(); end > 0 && removals < most_removals;) {
        const std::size_t begin = end - std::min(count, end);
        StateUnits others = state;
        others.erase(others.begin() + static_cast<std::ptrdiff_t>(begin),
                     others.begin() + static_cast<std::ptrdiff_t>(end));
        const LoadNumbers rest = with_needs(loads_of(others), load_, hints_, false);
        end = begin;
        if (rest.size() == loads_of(state).size()) continue;
        ++removals;
        const auto known = results_.find(rest);
        if ((known != results_.end() ? known->second.likeness : likeness(rest)) >= least)
          state = units_of(rest);
      }
    }
    return loads_of(state);
  }

  /// After a runner has emptied the tables, it may insert rows again that the prepared data has.
  LoadNumbers without_failed_fixtures(LoadNumbers state) const {
    const std::set<std::size_t>& refused = results_.at(state).refused;
    std::erase_if(state, [&](std::size_t one) {
      return hints_.fixtures.contains(one) && refused.contains(one);
    });
    return with_needs(std::move(state), load_, hints_, false);
  }

  const StateQuestion& question_;
  const std::size_t load_;
  const NeedHints& hints_;
  LoadNumbers wanted_;  // They give it its session, its tokens and its IDs.
  std::map<LoadNumbers, StateResult> results_;
};

}  // namespace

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

std::optional<LoadNumbers> find_smallest_state(const StateQuestion& question) {
  return StateSearch(question).find();
}

}  // namespace lockstep::directed
