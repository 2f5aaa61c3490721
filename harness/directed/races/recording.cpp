#include "harness/directed/races/recording.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <tuple>

#include "core/lower_case.hpp"
#include "core/without_ids.hpp"
#include "harness/directed/races/known_branches.hpp"
#include "harness/directed/races/minor_data.hpp"
#include "harness/directed/unread_stores.hpp"

namespace lockstep::directed {
namespace {

using OrderedUnits = std::vector<OrderedUnit>;
using FlowSummary = std::vector<UnitSummary>;

/// The busy run has the further IDs that the load reaches.
constexpr std::size_t most_ids_sent_alone = 4;
constexpr int most_recordings = 4;

/// A run of some flows from the initial state.
struct FlowHistory {
  OrderedUnits requests;
  std::vector<FlowSummary> flows;
};

struct UnitOfHistory {
  std::size_t flow = 0;
  std::size_t position = 0;
};

bool affects(const UnitSummary& earlier, const UnitSummary& later) {
  return !earlier.changes.empty() && !conflicts_of(later.footprint, {earlier.footprint}).empty();
}

bool affects(const FlowSummary& earlier, std::span<const UnitSummary> later) {
  return std::ranges::any_of(earlier, [&](const UnitSummary& one) {
    return std::ranges::any_of(later,
                               [&](const UnitSummary& other) { return affects(one, other); });
  });
}

class Recorder {
 public:
  Recorder(Flows& flows, bool compares_data, Experiments& fresh)
      : flows_(flows), compares_data_(compares_data), fresh_(fresh), batch_(fresh.start_batch()) {}

  /// Returns false if requests work for longer than the flows allow, which it has corrected.
  bool record(const Outcome& busy, bool may_start_again) {
    OrderedUnits history = unit_log_of(busy).requests;
    may_start_again_ = may_start_again;
    take_tours();
    for (std::size_t load = 1; load <= flows_.loads().size(); ++load) {
      const LoadEvidence::Kind kind = flows_.loads()[load - 1].kind;
      if (kind == LoadEvidence::Kind::recorded) add_recorded(flows_.request(load, 1));
      if (kind != LoadEvidence::Kind::written) continue;
      const std::size_t ids = std::min(flows_.loads()[load - 1].ids.size(), most_ids_sent_alone);
      learn_from({flows_.request(load, 1), flows_.request(load, 2)}, true);
      for (std::size_t id = 2; id <= ids; ++id) add_variant(flows_.request(load, 1, id));
    }
    std::erase_if(history, [this](const OrderedUnit& one) { return flows_.is_recorded(one); });
    if (!history.empty()) learn_from(history, false);
    note_loads_without_success();
    note_races_with_timers();
    note_writes_of_busy_run(busy);
    find_unique_tables();
    result.minor_objects = mark_bookkeeping(result.examples, flows_);
    result.minor_objects.merge(logs_in(result.examples, flows_));
    result.minor_objects.merge(sessions_in(result.examples, cookies_));
    return !has_found_late_work_;
  }

  Recording result;

 private:
  bool is_over() const { return has_found_late_work_ || !result.obstacle.empty(); }

  Outcome run(const Scenario& scenario) {
    if (is_over()) return {};
    const bool is_fresh = !batch_ || result.needs_fresh_run(scenario);
    Outcome outcome = (is_fresh ? fresh_ : *batch_).run_one(scenario);
    if (note_writers_of_cached_data(outcome) && !is_fresh) {
      batch_ = fresh_.start_batch();
      outcome = fresh_.run_one(scenario);
    }
    ++result.experiments;
    result.units += order_in(scenario).units.size();
    result.obstacle = obstacle_of(outcome);
    if (!is_over() && compares_data_ && has_overlapping_requests(outcome))
      result.obstacle = "a command sends several requests at once, so it has no serial order";
    result.unread_stores.merge(unread_stores_of(outcome));
    add_cookies_of(outcome, cookies_);
    changed_.merge(changed_objects(outcome));
    return outcome;
  }

  /// The run lasts for `settle`, in which any later work shows.
  Outcome run_and_watch(const Order& order) {
    Order open_ended = order;
    open_ended.late_work.reset();
    Outcome outcome = run(flows_.scenario_of(open_ended));
    const Duration late = late_work_in(outcome, result.background);
    if (late > flows_.late_work && may_start_again_) {
      flows_.late_work = std::chrono::ceil<std::chrono::milliseconds>(late * 5 / 4 + 10ms);
      has_found_late_work_ = true;
    }
    if (flows_.late_work > 0s) outcome = run(flows_.scenario_of(order));
    return outcome;
  }

  /// Each load sends one request to programs that have just started, and the same again after that
  /// is undone. A cache in memory makes the two differ.
  void take_tours() {
    OrderedUnits requests;
    for (std::size_t load = 1; load <= flows_.loads().size(); ++load) {
      if (flows_.loads()[load - 1].kind == LoadEvidence::Kind::recording) continue;
      requests.push_back(flows_.request(load, load));
      requests.back().sender = 1;
    }
    Order tour = flows_.order_of(requests);
    tour.late_work.reset();
    const Outcome first = run(flows_.scenario_of(tour));
    result.background = background_of(run(flows_.scenario_of({.loops = tour.loops})));
    const Outcome second = run(with_other_timing(first.scenario));
    if (is_over()) return;
    written_ = written_objects(first, result.background);
    timers_ = data_rewritten_by_timers(first, result.background);
    std::ranges::set_difference(result.background.objects, written_,
                                std::inserter(result.ignored, result.ignored.end()));
    if (!batch_) return;
    note_memory(tour, summaries(first), summaries(second),
                written_objects(second, result.background));
    if (result.sign_of_memory.empty()) return;
    note_writers_of_cached_data(first);
    note_writers_of_cached_data(second);
    batch_ = fresh_.start_batch();
  }

  /// A job counts for the request before it. Returns true if any unit has changed such data.
  bool note_writers_of_cached_data(const Outcome& outcome) {
    const auto is_cached = [this](const std::string& object) {
      return std::ranges::any_of(cached_, [name = without_ids(object)](const std::string& one) {
        const bool is_prefix = one.ends_with(':') || one.ends_with('/');
        return is_prefix ? name.starts_with(one) : name == one;
      });
    };
    bool has_writer = false;
    for (std::size_t load = 0; const UnitRun& run : unit_log_of(outcome).units) {
      if (!run.unit.is_job()) load = run.unit.load;
      if (load == 0 || std::ranges::none_of(run.changed, is_cached)) continue;
      result.loads_with_memory.insert(load);
      has_writer = true;
    }
    return has_writer;
  }

  void note_missing_example(const OrderedUnit& unit, const std::string& reason) {
    result.impossible_races[flows_.name_of(unit) + " with itself"] = {
        GapKind::uncompared_requests, reason,
        "Let the requests behave the same whenever the data is the same."};
  }

  /// An order has no pauses, so it misses a branch that only the passing of time leads to.
  void note_writes_of_busy_run(const Outcome& busy) {
    for (const auto& [object, request] : writers_in(busy)) {
      if (!compares_data_ || is_over() || changed_.contains(object)) continue;
      result.impossible_races[request + " with itself"] = {
          GapKind::uncompared_requests,
          fmt::format("it writes to {} only if the load runs at its own pace", object),
          "Prepare data that leads to that branch at once, or check it with an [[invariant]]."};
    }
  }

  void find_unique_tables() {
    std::vector<Footprint> all;
    for (const std::vector<Example>* list : {&result.examples, &result.further_units}) {
      for (const Example& one : *list) all.push_back(one.summary.footprint);
    }
    const std::set<std::string> tables = tables_with_refused_inserts(all);
    for (Example& one : result.examples) let_inserts_conflict(tables, one.summary.footprint);
  }

  /// Invariants are also checked in runs that pause a timer before each of its statements.
  void note_races_with_timers() {
    for (const auto& [group, timer] : timers_) {
      for (const Example& example : result.examples) {
        if (!compares_data_ || conflicts_of(example.summary.footprint, {timer}).empty()) continue;
        const OrderedUnit unit = flows_.units_of(example.request).at(example.position);
        result.impossible_races[fmt::format("{} with a timer of {}", flows_.name_of(unit), group)] =
            {GapKind::uncompared_requests,
             "that timer reads and then overwrites data that the request changes",
             "Lockstep cannot direct a timer, so check that data with an [[invariant]]."};
      }
    }
  }

  /// Its requests may succeed only beside others, or only after a restart.
  void note_loads_without_success() {
    for (std::size_t load = 1; load <= flows_.loads().size() && !is_over(); ++load) {
      const LoadEvidence& evidence = flows_.loads()[load - 1];
      const auto is_success = [&](const Example& one) {
        return one.request.load == load && one.summary.has_succeeded;
      };
      if (evidence.kind == LoadEvidence::Kind::written && evidence.has_succeeded &&
          std::ranges::none_of(result.examples, is_success))
        note_missing_example(flows_.request(load, 1),
                             "its load never succeeds if the requests run one after the other");
    }
  }

  /// Any load may read a cache of data that requests change. Work that is done only once, such as
  /// creating a default row, concerns only the loads that did it.
  void note_memory(const Order& tour, const std::vector<UnitSummary>& first,
                   const std::vector<UnitSummary>& second,
                   const std::set<std::string>& written_again) {
    for (std::size_t i = 0, load = 0; i < first.size(); ++i) {
      load = std::max(load, tour.units[i].load);
      if (first[i].kind == second[i].kind) continue;
      std::vector<std::pair<std::string, std::string>> changed;
      std::ranges::set_symmetric_difference(first[i].statements, second[i].statements,
                                            std::back_inserter(changed));
      std::set<std::size_t>& users = result.one_time_work[load];
      for (std::size_t j = 0; j < first.size(); ++j) {
        const auto is_changed = [&](const auto& statement) {
          return std::ranges::count(std::views::keys(changed), statement.first) > 0;
        };
        if (j == i || std::ranges::any_of(first[j].statements, is_changed))
          users.insert(tour.units[j].load);
      }
      std::erase_if(changed, [&](const auto& one) { return !written_again.contains(one.first); });
      for (const auto& statement : changed) cached_.insert(in_lower_case(statement.first));
      const bool has_other_result = first[i].has_succeeded != second[i].has_succeeded;
      if (has_other_result) result.loads_with_memory.insert(load);
      if (result.sign_of_memory.empty() && (has_other_result || !changed.empty()))
        result.sign_of_memory = flows_.name_of(tour.units[i]);
    }
  }

  std::vector<UnitSummary> summaries(const Outcome& outcome) const {
    return summaries_of(outcome, written_, result.background);
  }

  FlowHistory history_in(const Outcome& outcome, const OrderedUnits& requests) {
    FlowHistory history{requests, {}};
    if (is_over()) return history;
    written_.merge(written_objects(outcome, result.background));
    result.has_compared_data |=
        std::ranges::any_of(DataFilter().changes_in(unit_log_of(outcome).data),
                            [](const DataItem& one) { return one.object != responses_object; });
    std::vector<UnitSummary> units = summaries(outcome);
    for (auto next = units.begin(); const OrderedUnit& request : requests) {
      const auto first = std::exchange(next, next + std::ssize(flows_.units_of(request)));
      history.flows.emplace_back(std::move_iterator(first), std::move_iterator(next));
    }
    return history;
  }

  /// The same request on another object, which a rival may need.
  void add_variant(const OrderedUnit& request) {
    const OrderedUnits alone{request};
    const FlowHistory history = history_in(run(flows_.scenario_of(flows_.order_of(alone))), alone);
    for (std::size_t i = 0; !is_over() && i < history.flows[0].size(); ++i) {
      known_[{request.load, i}].add(std::array{&history.flows[0][i]}, 0,
                                    BranchDetail::every_statement);
      result.examples.push_back({{}, request, i, history.flows[0][i]});
    }
  }

  /// An example for each unit of the request's flow; none if the recording is over.
  std::vector<Example> examples_after(const OrderedUnits& state, const OrderedUnit& request) {
    OrderedUnits requests = state;
    requests.push_back(request);
    const Outcome outcome = run_and_watch(flows_.order_of(requests, state.size()));
    std::vector<Example> examples;
    for (FlowSummary& flow : history_in(outcome, {request}).flows) {
      for (UnitSummary& unit : flow)
        examples.push_back({state, request, examples.size(), std::move(unit)});
    }
    if (!examples.empty()) examples.front().refreshed_times = refreshed_times_in(outcome);
    return examples;
  }

  /// The last request that a refused one needs has caused that refusal.
  void add_recorded(const OrderedUnit& request) {
    const OrderedUnits state = flows_.state_of(request);
    std::vector<Example> examples = examples_after(state, request);
    if (!examples.empty() && !examples.front().summary.has_succeeded && !state.empty()) {
      const std::vector<Example> causes =
          examples_after({state.begin(), state.end() - 1}, state.back());
      if (!causes.empty()) examples.front().cause = std::make_shared<Example>(causes.front());
    }
    std::ranges::move(examples, std::back_inserter(result.examples));
  }

  void learn_from(OrderedUnits requests, bool is_watched) {
    for (OrderedUnit& request : requests) request.node = flows_.request(request.load, 1).node;
    const Order order = flows_.order_of(requests);
    const FlowHistory history =
        history_in(is_watched ? run_and_watch(order) : run(flows_.scenario_of(order)), requests);
    std::map<std::tuple<std::size_t, std::size_t, std::size_t>, std::vector<const UnitSummary*>>
        alike;
    std::map<const UnitSummary*, std::size_t> ranks;
    for (std::size_t flow = 0; flow < history.flows.size(); ++flow) {
      for (std::size_t i = 0; i < history.flows[flow].size(); ++i) {
        auto& others = alike[{requests[flow].load, requests[flow].id, i}];
        ranks[&history.flows[flow][i]] = others.size();
        others.push_back(&history.flows[flow][i]);
      }
    }
    for (std::size_t flow = 0; flow < history.flows.size(); ++flow) {
      const std::size_t load = requests[flow].load;
      for (std::size_t i = 0; i < history.flows[flow].size() && !is_over(); ++i) {
        const std::optional<Branch> branch = known_[{load, i}].add(
            alike[{load, requests[flow].id, i}], ranks[&history.flows[flow][i]],
            is_watched ? BranchDetail::every_statement : BranchDetail::only_decisions);
        if (branch) {
          add_example(history, {flow, i}, *branch, is_watched);
        } else if (!is_watched) {
          result.further_units.push_back({{}, requests[flow], i, history.flows[flow][i]});
        }
      }
    }
  }

  /// The earlier flows that may be enough to reach a branch, from the fewest to all of them.
  static std::vector<std::vector<std::size_t>> states_for(const FlowHistory& history,
                                                          UnitOfHistory place) {
    const OrderedUnit& request = history.requests[place.flow];
    const auto own = std::span(history.flows[place.flow]).first(place.position + 1);
    std::vector<std::vector<std::size_t>> states(5);
    for (std::size_t flow = 0; flow < place.flow; ++flow) {
      const FlowSummary& earlier = history.flows[flow];
      states[4].push_back(flow);
      if (!std::ranges::all_of(earlier, &std::set<std::string>::empty, &UnitSummary::changes))
        states[3].push_back(flow);
      if (!affects(earlier, own)) continue;
      states[0] = {flow};
      const OrderedUnit& other = history.requests[flow];
      if (other.load == request.load && other.id == request.id) states[1].push_back(flow);
      states[2].push_back(flow);
    }
    states.erase(std::unique(states.begin(), states.end()), states.end());
    if (states.size() > 1) std::erase(states, std::vector<std::size_t>());
    return states;
  }

  void add_example(const FlowHistory& history, UnitOfHistory place, const Branch& branch,
                   bool is_watched) {
    for (const std::vector<std::size_t>& state : states_for(history, place)) {
      Example example{{},
                      history.requests[place.flow],
                      place.position,
                      history.flows[place.flow][place.position]};
      OrderedUnits requests;
      for (const std::size_t flow : state) requests.push_back(history.requests[flow]);
      example.state = requests;
      requests.push_back(example.request);
      if (!is_watched || state.size() < place.flow) {
        const Outcome outcome = run_and_watch(flows_.order_of(requests, state.size()));
        if (is_over()) return;
        example.summary = summaries(outcome).at(place.position);
        if (!branch.is_taken_by(example.summary)) continue;
      }
      if (!state.empty()) example.cause = cause_of(example, history.flows[state.back()]);
      return result.examples.push_back(std::move(example));
    }
    // The same history has given another value, so that one is random, and its statements have an
    // example. A refusal that writes nothing is allowed in every race.
    const UnitSummary& unit = history.flows[place.flow][place.position];
    if (!branch.values.empty() || (!unit.has_succeeded && unit.changes.empty())) return;
    note_missing_example(flows_.units_of(history.requests[place.flow]).at(place.position),
                         "it once took a branch that the same requests do not lead to again");
  }

  static std::shared_ptr<const Example> cause_of(const Example& example, const FlowSummary& last) {
    for (std::size_t i = last.size(); i-- > 0;) {
      if (!affects(last[i], example.summary)) continue;
      return std::make_shared<Example>(Example{
          {example.state.begin(), example.state.end() - 1}, example.state.back(), i, last[i]});
    }
    return nullptr;
  }

  Flows& flows_;
  const bool compares_data_;
  Experiments& fresh_;
  std::unique_ptr<Experiments> batch_;
  std::set<std::string> written_;
  std::set<std::string> changed_;  // also by the start and the setup
  std::set<std::string> cached_;   // objects that the programs keep in memory, in lower case
  std::set<std::string> cookies_;
  std::map<std::string, Footprint> timers_;
  std::map<std::pair<std::size_t, std::size_t>, KnownBranches> known_;  // by load and position
  bool may_start_again_ = true;
  bool has_found_late_work_ = false;
};

}  // namespace

bool Recording::needs_fresh_run(const Scenario& scenario) const {
  if (loads_with_memory.empty() && one_time_work.empty()) return false;
  const Order order = order_in(scenario);
  const auto has_memory = [this](const OrderedUnit& unit) {
    return loads_with_memory.contains(unit.load);
  };
  if (std::ranges::any_of(order.units, has_memory)) return true;
  const std::span compared = std::span(order.units).subspan(order.compared_from);
  return std::ranges::any_of(one_time_work, [&](const auto& work) {
    const auto is_user = [&](const OrderedUnit& unit) { return work.second.contains(unit.load); };
    return std::ranges::count(compared, work.first, &OrderedUnit::load) > 0 &&
           std::ranges::count_if(compared, is_user) > 1;
  });
}

DataFilter Recording::filter(std::vector<std::string> accepted) const {
  DataFilter filter(std::move(accepted));
  filter.ignore(ignored);
  return filter;
}

void finish_one_time_work(const Recording& recording, const Flows& flows, Experiments& batch) {
  for (const std::size_t load : std::views::keys(recording.one_time_work)) {
    OrderedUnits requests = flows.state_of(flows.request(load, 1));
    OrderedUnit& request = requests.emplace_back(flows.request(load, 1));
    for (const std::string& replica : flows.replicas_for(request)) {
      request.node = replica;
      const Scenario warm_up = flows.scenario_of(flows.order_of(requests));
      if (!recording.needs_fresh_run(warm_up)) batch.warm_up_with(warm_up);
    }
  }
}

std::string obstacle_of(const Outcome& outcome) {
  if (has_data(outcome)) return "";
  if (!outcome.gave_up.empty()) return outcome.gave_up;
  return unit_log_of(outcome).is_complete
             ? "the changed data cannot be read: " + unit_log_of(outcome).data_error
             : "a request never ended";
}

Recording record_requests(Flows& flows, const Outcome& busy, bool compares_data,
                          Experiments& fresh) {
  std::uint64_t experiments = 0;
  for (int count = 1;; ++count) {
    Recorder recorder(flows, compares_data, fresh);
    const bool is_done = recorder.record(busy, count < most_recordings);
    experiments = recorder.result.experiments += experiments;
    if (is_done) return std::move(recorder.result);
  }
}

}  // namespace lockstep::directed
