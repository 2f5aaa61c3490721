#include "harness/assess/experiments/margins.hpp"

#include <algorithm>
#include <cstdlib>
#include <map>

#include "core/cancellation.hpp"
#include "core/order.hpp"
#include "core/program_settings.hpp"
#include "harness/analysis/thresholds.hpp"
#include "harness/assess/status/exposure.hpp"
#include "harness/injection/aim.hpp"
#include "harness/shrink/shrinking.hpp"

namespace lockstep::assess {
namespace {

constexpr std::int64_t two_digits = 100;

Scenario with_work(Scenario scenario, Duration work) {
  scenario.workload_settings.put("work_min", work);
  scenario.workload_settings.put("work_max", work);
  return scenario;
}

class MarginSearch {
 public:
  MarginSearch(const FaultScale& scale, const LockType& type, std::int64_t relied_on,
               const std::function<Outcome(const Scenario&)>& run)
      : scale_(scale), type_(type), relied_on_(relied_on), run_(run) {}

  bool is_conclusive() const { return is_conclusive_ && !CancellationScope::is_cancelled(); }

  /// Lowers the margin so far if this run fails at that size. Returns nothing until a run fails.
  std::optional<std::int64_t> lowered(std::optional<std::int64_t> margin,
                                      const Scenario& scenario) {
    const std::int64_t size = margin.value_or(size_in(scenario));
    if (size == 0) return margin;
    const Outcome first = run_(margin ? resized(scenario, size) : scenario);
    if (!is_exposed(first)) return margin;
    const auto fails = [&](std::int64_t smaller) { return fails_at(scenario, smaller); };
    std::int64_t safe = last_passing(sizes_below(size), fails, guesses(first, size)).value_or(0);
    // A failure that needs a coincidence may come back at a smaller size.
    while (safe / 2 >= smallest() && fails(safe / 2))
      safe = last_passing(sizes_below(safe / 2), fails).value_or(0);
    return safe;
  }

  /// A program's work is lengthened by a slow reply, so its margin is the hold that this led to.
  std::int64_t work_at(std::int64_t delay) {
    const std::vector<std::int64_t> sizes = sizes_below(holds_[delay].count() + 1);
    return sizes.empty() ? delay : sizes.back();
  }

 private:
  bool sets_work() const { return scale_.size == FaultScale::Size::work && !type_.is_program; }
  std::int64_t smallest() const {
    return scale_.percent > 0 ? scale_.percent / 100 : Duration(1ms).count();
  }

  std::vector<std::int64_t> sizes_below(std::int64_t size) const {
    std::vector<std::int64_t> sizes = round_numbers(smallest(), size, two_digits);
    if (relied_on_ > 0 && relied_on_ < size && !std::ranges::binary_search(sizes, relied_on_))
      sizes.insert(std::ranges::lower_bound(sizes, relied_on_), relied_on_);
    return sizes;
  }

  /// If no request shows the grants, a pause has still used up the lease once the hold is longer.
  Duration overrun_of(const Outcome& outcome, std::int64_t size) const {
    const Duration hold = longest_hold_in(outcome.record);
    const bool is_hidden = type_.hides_grants && type_.lease_is_known &&
                           scale_.id == FaultId::pause && hold - Duration(size) < type_.lease;
    return std::max<Duration>(overrun_in(outcome.record), is_hidden ? hold - type_.lease : 0s);
  }

  /// Most often the fault was too long by as much as the holder overran its lease.
  std::vector<std::int64_t> guesses(const Outcome& failed, std::int64_t size) const {
    const std::int64_t overrun = overrun_of(failed, size).count();
    const std::vector<std::int64_t> below = sizes_below(size - overrun);
    if (scale_.size == FaultScale::Size::length && overrun > 0 && !below.empty())
      return {below.back(), below.back() + 1, below.back() * 9 / 10, smallest()};
    return {size / 4, smallest()};
  }

  std::int64_t size_in(const Scenario& scenario) const {
    if (sets_work()) return scenario.workload_settings.duration("work_max").count();
    std::int64_t size = 0;
    for (const Fault& fault : scenario.faults) {
      if (fault.kind == scale_.kind)
        size = std::max(size, scale_.size == FaultScale::Size::length ? fault.lasts.count()
                                                                      : std::abs(fault.amount));
    }
    return size;
  }

  /// No fault becomes larger.
  Scenario resized(Scenario scenario, std::int64_t size) const {
    if (sets_work()) return with_work(std::move(scenario), Duration(size));
    for (Fault& fault : scenario.faults) {
      if (fault.kind != scale_.kind) continue;
      if (scale_.size != FaultScale::Size::length) {
        fault.amount = std::clamp(fault.amount, -size, size);
        continue;
      }
      const Duration saved = std::max<Duration>(fault.lasts - Duration(size), 0s);
      fault.lasts -= saved;
      if (fault.detail != all_idle_detail) continue;
      const Duration less_idle = std::min(saved, Duration(fault.amount));
      fault.amount -= less_idle.count();
      scenario.duration -= less_idle;
    }
    return scenario;
  }

  bool fails_at(const Scenario& scenario, std::int64_t size) {
    if (!is_conclusive()) return true;
    const Outcome outcome = run_(resized(scenario, size));
    if (is_exposed(outcome) || overrun_of(outcome, size) > 0s) return true;
    // A lease that no request shows may have expired after the late rivals were refused.
    if (Order order = order_in(scenario); order.rival_lead > 0s) {
      order.rival_lead = 10ms;
      if (is_exposed(run_(with_order(resized(scenario, size), order)))) return true;
    }
    is_conclusive_ = outcome.failure.empty() && outcome.gave_up.empty();
    holds_[size] = longest_hold_in(outcome.record);
    return false;
  }

  const FaultScale& scale_;
  const LockType& type_;
  std::int64_t relied_on_;
  const std::function<Outcome(const Scenario&)>& run_;
  std::map<std::int64_t, Duration> holds_;  // the longest of each passing run, by size
  bool is_conclusive_ = true;
};

/// A margin depends on the work, so all holds get the same: the shortest with which a run fails.
std::optional<Margin> margin_of_model(MarginSearch& search, const FaultScale& scale,
                                      const std::vector<Scenario>& runs) {
  std::set<Duration> lengths;
  for (const Scenario& run : runs) lengths.insert(run.workload_settings.duration("work_max"));
  const bool varies_work = scale.size == FaultScale::Size::work;
  for (const Duration work : lengths) {
    std::optional<std::int64_t> safe;
    for (const Scenario& run : runs) safe = search.lowered(safe, with_work(run, work));
    if (safe) return Margin{.safe = *safe, .work = varies_work ? 0s : work};
  }
  return std::nullopt;
}

}  // namespace

std::optional<Margin> measure_margin(const FaultScale& scale, const Scenario& failing,
                                     const Plan& plan, std::int64_t relied_on,
                                     const std::function<Outcome(const Scenario&)>& run) {
  const LockType type = plan.type();
  MarginSearch search(scale, type, relied_on, run);
  const std::vector<Scenario> runs = plan.margin_runs(scale.id);
  std::optional<Margin> margin = margin_of_model(search, scale, runs);
  std::optional<std::int64_t> safe = margin ? std::nullopt : search.lowered({}, failing);
  // The finding's point may leave more time than the start of a hold does.
  if (safe && type.is_program && scale.id == FaultId::pause && failing.faults.size() == 1 &&
      !runs_deployment(failing) && !has_idle_pause(failing)) {
    Scenario at_grant = failing;
    at_grant.faults.front().when = {.step = "granted"};
    safe = search.lowered(safe, at_grant);
  }
  if (safe) {
    const bool is_slowed = type.is_program && scale.size == FaultScale::Size::work;
    const bool has_other_lease = !runs.empty() && aim::lease_of(failing) != type.lease;
    margin = {.safe = is_slowed ? search.work_at(*safe) : *safe,
              .lease = has_other_lease ? aim::lease_of(failing) : 0s};
  }
  return search.is_conclusive() ? margin : std::nullopt;
}

}  // namespace lockstep::assess
