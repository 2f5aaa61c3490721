#include "harness/directed/load_shrinking.hpp"

#include <algorithm>
#include <ranges>

#include "checker/work/damaged_objects.hpp"
#include "core/cancellation.hpp"
#include "core/fault_kinds.hpp"
#include "core/point.hpp"
#include "core/sorting.hpp"
#include "harness/directed/remembered_runs.hpp"
#include "harness/directed/suspected_races.hpp"

namespace lockstep::directed {
namespace {

constexpr std::size_t most_tried_interleavings = 24;
constexpr std::size_t most_interleavings_with_fault = 3;
constexpr int most_removals = 6;
constexpr std::size_t requests_of_short_load = 8;
constexpr Duration time_for_rival = 1s;

/// The stores are read after each unit, so the cost of an order can grow with the square of its
/// length. A failure that needs more units is shrunk as a busy run.
Order with_first_units(Order order) {
  order.units.resize(std::min(order.units.size(), most_units_in_shrinking));
  return order;
}

class LoadShrinker {
 public:
  LoadShrinker(const Outcome& busy, const ShrinkingOptions& options, Experiments& runs)
      : busy_(busy),
        options_(options),
        runs_(runs),
        faults_(busy.scenario.faults),
        check_(same_invariant_as(busy)),
        setup_(directed_setup(busy)),
        serial_(with_first_units(serial_order_of(busy, runs, options.longest_stop))) {}

  std::optional<Scenario> shrink() const {
    const bool are_at_points =
        !faults_.empty() &&
        std::ranges::all_of(faults_, [](const Fault& one) { return is_point(one.when.step); });
    const bool is_pause = are_at_points && faults_.front().kind == FaultKindId::pause;
    const bool is_short_pause =
        is_pause && faults_.size() == 1 && faults_.front().lasts <= options_.longest_stop;
    std::optional<Scenario> found;
    if (serial_.units.empty()) return found;
    if (are_at_points && !is_pause) {
      // Programs without a load have nothing to shrink, and their fault is moved in the run itself.
      if (unit_log_of(busy_).requests.empty()) return found;
      found = interruption();
    }
    const bool ends_unit = are_at_points && faults_.back().targets.front() == "self" &&
                           ends_process(faults_.back().kind);
    const bool may_lose_lock = are_at_points && !is_short_pause && !ends_unit;
    if (!found && may_lose_lock) found = race(true, runs_);
    if (!found && !options_.needs_faults) found = failure_without_faults();
    if (!found && is_pause && !unit_log_of(busy_).requests.empty()) found = interruption();
    if (!found && may_lose_lock) found = race_with_late_rivals();
    return found;
  }

 private:
  bool fails(const Scenario& scenario, Experiments& runs) const {
    return check_(runs.run_one(scenario)) == Status::violated;
  }

  std::optional<Scenario> failure_without_faults() const {
    const auto search = [this](Experiments& runs) {
      const std::optional<Scenario> found = serial_failure(runs);
      return found ? found : race(false, runs);
    };
    return search_in_batch(runs_, search, [this](const std::optional<Scenario>& found) {
      // Without faults, the busy run has shown that there is such a failure.
      if (!found) return !faults_.empty();
      return fails(*found, runs_) &&
             (!order_in(*found).has_stop() || passes_controls(*found, check_, runs_));
    });
  }

  /// Workers run freely here, so that their recovery is not disturbed.
  Scenario with_requests(const std::vector<OrderedUnit>& requests) const {
    return with_order(setup_, {.units = requests, .longest_stop = options_.longest_stop});
  }

  /// The first visit of the fault's point since that time, or else the first of its statement.
  static std::optional<Trigger> trigger_for(const Fault& fault, const EventLog& log,
                                            WorldTime since) {
    for (const bool is_exact : {true, false}) {
      for (std::size_t i = 0; i < log.visits.size(); ++i) {
        const std::string& point = log.visits[i].point;
        if (log.visits[i].at > since &&
            (is_exact ? point == fault.when.step
                      : statement_at(point) == statement_at(fault.when.step)))
          return trigger_at(log, i);
      }
    }
    return std::nullopt;
  }

  std::optional<Scenario> with_these_faults(Scenario scenario, const std::vector<Fault>& faults,
                                            std::size_t first_unit) const {
    for (std::size_t i = 0; i < faults.size(); ++i) {
      Fault fault = faults[i];
      if (i > 0 && fault.when == faults[i - 1].when) {
        fault.when = scenario.faults.back().when;
      } else {
        const Outcome before = runs_.run_one(scenario);
        if (i > 0 && check_(before) == Status::violated) return scenario;
        if (check_(before) != Status::holds || before.record.faults.size() != i)
          return std::nullopt;
        const WorldTime since = i == 0 ? unit_log_of(before).units.at(first_unit).from
                                       : before.record.faults.back().from;
        const std::optional<Trigger> trigger = trigger_for(fault, *before.record.events, since);
        if (!trigger) return std::nullopt;
        fault.when = *trigger;
      }
      scenario.faults.push_back(std::move(fault));
    }
    return fails(scenario, runs_) ? std::optional(scenario) : std::nullopt;
  }

  /// Earlier faults of the busy run may only have set the timing, so the last one is tried alone
  /// first.
  std::optional<Scenario> with_faults(const Scenario& scenario, std::size_t first_unit) const {
    constexpr std::size_t most_faults = 3;
    std::optional<Scenario> found;
    for (std::size_t count = 1; !found && count <= std::min(faults_.size(), most_faults); ++count)
      found = with_these_faults(scenario,
                                {faults_.end() - static_cast<std::ptrdiff_t>(count), faults_.end()},
                                first_unit);
    return found;
  }

  std::optional<Scenario> interruption() const {
    std::vector<OrderedUnit> requests = serial_.units;
    std::erase_if(requests, [](const OrderedUnit& one) { return one.is_job(); });
    std::set<std::size_t> loads;
    for (const OrderedUnit& request : requests) {
      if (!loads.insert(request.load).second) continue;
      if (auto found = with_faults(with_requests({request}), 0)) return found;
    }
    // The damage may need earlier data, or a later request.
    for (const std::size_t count : {requests_of_short_load, requests.size()}) {
      std::vector<OrderedUnit> first = requests;
      first.resize(std::min(count, requests.size()));
      if (auto found = with_faults(with_requests(first), first.size() / 3)) return found;
    }
    return std::nullopt;
  }

  std::optional<Scenario> serial_failure(Experiments& runs) const {
    const auto first = [this](std::size_t count) {
      std::vector<OrderedUnit> requests = serial_.units;
      requests.resize(count);
      return with_requests(requests);
    };
    std::size_t failing = serial_.units.size();
    if (!serial_.loops.empty() || !fails(first(failing), runs) ||
        has_own_concurrency(runs.run_one(first(failing))))
      return std::nullopt;
    for (std::size_t passing = 0; passing + 1 < failing;) {
      const std::size_t middle = (passing + failing) / 2;
      (fails(first(middle), runs) ? failing : passing) = middle;
    }
    return check_(runs.run_one(first(failing - 1))) == Status::holds ? std::optional(first(failing))
                                                                     : std::nullopt;
  }

  Scenario setup_with_faults_at_stop() const {
    Scenario scenario = setup_;
    for (Fault fault : faults_) {
      if (fault.when != faults_.back().when) continue;
      fault.when = {.step = std::string(stop_step)};
      // The busy run's rival was already waiting, and its grant may have ended the pause.
      if (options_.needs_faults && fault.lasts > options_.longest_stop)
        fault.lasts = std::chrono::ceil<std::chrono::seconds>(fault.lasts) + time_for_rival;
      scenario.faults.push_back(std::move(fault));
    }
    return scenario;
  }

  /// An invariant may count on all requests of the load.
  Order with_remaining_requests(Order order) const {
    for (const OrderedUnit& unit : serial_.units) {
      if (!unit.is_job() &&
          std::ranges::count(order.units, unit.request, &OrderedUnit::request) == 0)
        order.units.push_back(unit);
    }
    return order;
  }

  /// A rival that tries the lock only once gets it only if it arrives after the lease has expired.
  std::optional<Scenario> race_with_late_rivals() const {
    const Duration length = length_of_faults_at_stop(setup_with_faults_at_stop());
    if (length <= options_.longest_stop) return std::nullopt;
    // A slow reply may outlast the lease by only a sixth of its length.
    return race(true, runs_, std::min(time_for_rival, length / 8));
  }

  std::optional<Scenario> race(bool has_faults, Experiments& runs, Duration rival_lead = {}) const {
    const Scenario setup = has_faults ? setup_with_faults_at_stop() : setup_;
    std::vector<SuspectedRace> all =
        suspected_races_in(runs.run_one(with_order(setup_, serial_)), damaged_objects(busy_));
    for (SuspectedRace& one : all) one.order.rival_lead = rival_lead;
    const auto is_elsewhere = [&](const SuspectedRace& one) {
      return faults_.empty() || !is_point(faults_.back().when.step) ||
             (!has_faults && faults_.back().kind != FaultKindId::pause) ||
             one.order.stop.name != statement_at(faults_.back().when.step);
    };
    sort_stably_by(all, [&](const SuspectedRace& one) {
      const bool is_unlikely = one.promise == SuspectedRace::Promise::one_replica ||
                               one.promise == SuspectedRace::Promise::unrelated_units;
      return is_elsewhere(one) || is_unlikely;
    });
    int failed_controls = 0;
    bool has_threads = true;
    const auto shows_race = [&](const Order& order) {
      return fails(with_order(setup, order), runs) &&
             passes_controls(with_order(setup, order), check_, runs);
    };
    for (const SuspectedRace& one :
         all | std::views::take(has_faults ? most_interleavings_with_fault
                                           : most_tried_interleavings)) {
      if (CancellationScope::is_cancelled()) break;
      if (one.promise == SuspectedRace::Promise::one_replica) {
        has_threads = has_threads && could_rival_start(runs.run_one(with_order(setup, one.order)));
        if (!has_threads) continue;
      }
      if (!fails(with_order(setup, one.order), runs)) continue;
      for (const Order& order :
           {without_needless_units(one.order, shows_race), with_remaining_requests(one.order)}) {
        if (shows_race(order)) return with_order(setup, order);
      }
      // Orders whose controls fail are too costly to try in numbers.
      if (++failed_controls > 2) break;
    }
    return std::nullopt;
  }

  const Outcome& busy_;
  const ShrinkingOptions& options_;
  Experiments& runs_;
  const std::vector<Fault>& faults_;
  const DamageCheck check_;
  const Scenario setup_;
  const Order serial_;
};

}  // namespace

Order without_needless_units(Order order, const std::function<bool(const Order&)>& fails) {
  int removals = 0;
  for (std::size_t size = order.stopped; size > 0; size = std::min(size / 2, order.stopped)) {
    for (std::size_t from = 0; from + size <= order.stopped && removals++ < most_removals;) {
      Order smaller = order;
      const auto first = smaller.units.begin() + static_cast<std::ptrdiff_t>(from);
      smaller.units.erase(first, first + static_cast<std::ptrdiff_t>(size));
      smaller.stopped -= size;
      if (fails(smaller)) {
        order = std::move(smaller);
      } else {
        from += size;
      }
    }
  }
  return order;
}

std::optional<Scenario> shrink_load(const Outcome& busy, const ShrinkingOptions& options,
                                    Experiments& runs) {
  if (!busy.record.events || !busy.record.cluster.groups.empty() || is_directed(busy.scenario))
    return std::nullopt;
  return LoadShrinker(busy, options, runs).shrink();
}

}  // namespace lockstep::directed
