#include "harness/assess/experiments/margins.hpp"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <utility>

#include "checker/usage/holders.hpp"
#include "core/cancellation.hpp"
#include "core/fault_kinds.hpp"
#include "core/order.hpp"
#include "core/scenario.hpp"
#include "core/without_ids.hpp"
#include "harness/analysis/thresholds.hpp"
#include "harness/assess/experiments/heartbeats.hpp"
#include "harness/assess/experiments/worst_moments.hpp"
#include "harness/assess/status/exposure.hpp"
#include "harness/assess/status/grant_evidence.hpp"
#include "harness/contained.hpp"
#include "harness/injection/aim.hpp"
#include "harness/shrink/shrinking.hpp"

namespace lockstep::assess {
namespace {

constexpr std::int64_t two_digits = 100;

struct Takeover {
  std::string lock;
  WorldTime held;  // by the paused client
  Refusal refusal;
  WorldTime granted;
};

std::optional<Takeover> takeover_in(const Outcome& paused, const Heartbeat& one) {
  const std::vector<Belief>& holds = paused.record.beliefs;
  const auto own = std::ranges::find_if(holds, [&](const Belief& hold) {
    return hold.from <= one.sent && one.sent <= hold.to &&
           paused.record.processes.at(static_cast<std::size_t>(hold.process)) == one.client;
  });
  if (own == holds.end() || allows_several_holders(*own) || !is_exposed(paused)) return {};
  const auto rival = std::ranges::find(own + 1, holds.end(), own->lock, &Belief::lock);
  if (rival == holds.end() || rival->from >= own->to) return {};
  const std::optional<Refusal> refusal = last_refusal_before(*rival, paused.record);
  if (!refusal) return {};
  return Takeover{own->lock, own->from, *refusal, rival->from};
}

class MarginSearch {
 public:
  MarginSearch(const FaultScale& scale, const LockType& type, const Outcome* fault_free,
               std::int64_t relied_on, const std::function<Outcome(const Scenario&)>& run)
      : scale_(scale), type_(type), relied_on_(relied_on), run_(run) {
    if (fault_free == nullptr || fault_free->record.beliefs.empty()) return;
    measured_lock_ = without_ids(fault_free->record.beliefs.front().lock);
    work_ = longest_hold_of_measured_lock(fault_free->record);
  }

  bool is_conclusive() const { return is_conclusive_ && !CancellationScope::is_cancelled(); }

  /// Lowers the margin so far if this run fails at that size. Returns nothing until a run fails.
  /// `silence` is the time for which the lease must last there, if it is known.
  std::optional<std::int64_t> lowered(std::optional<std::int64_t> margin, const Scenario& scenario,
                                      Duration silence = 0s) {
    const std::int64_t size = margin.value_or(size_in(scenario));
    if (size == 0) return margin;
    const Outcome first = run_(margin ? resized(scenario, size) : scenario);
    if (!is_exposed(first)) return margin;
    std::int64_t smallest_unsafe = size;
    std::int64_t smallest_unknown = size;
    const auto fails = [&](std::int64_t smaller) {
      const Status status = status_at(scenario, smaller);
      if (status == Status::violated) smallest_unsafe = std::min(smallest_unsafe, smaller);
      if (status == Status::unknown) smallest_unknown = std::min(smallest_unknown, smaller);
      return status != Status::holds;
    };
    std::int64_t safe =
        last_passing(sizes_below(size), fails, guesses(first, size, silence)).value_or(0);
    // A failure that needs a coincidence may come back at a smaller size.
    while (safe / 2 >= smallest() && fails(safe / 2))
      safe = last_passing(sizes_below(safe / 2), fails).value_or(0);
    // Near the margin, a little CPU time leaves a run without a result. That size is not safe,
    // but the margin is still known if a size up to a tenth larger fails.
    if (smallest_unknown < smallest_unsafe &&
        (smallest_unknown <= relied_on_ || !fails_above(scenario, safe, smallest_unsafe)))
      is_conclusive_ = false;
    return safe;
  }

  /// A rival may come some time after a lease that no request shows has ended. So only the last
  /// refusal proves that the lease was still there, and further runs delay that attempt. Returns
  /// nothing unless it came shortly before the next grant.
  std::optional<std::int64_t> time_to_last_refusal(const Scenario& paused, const Heartbeat& one) {
    constexpr Duration lead = 20ms;  // The rival has not read its clock by then.
    const std::optional<Takeover> first = takeover_in(run_(paused), one);
    if (!first || first->granted - first->refusal.at > (first->granted - first->held) / 5)
      return std::nullopt;
    WorldTime refused = first->refusal.at;
    for (WorldTime granted = first->granted;
         granted - refused > std::max<Duration>((refused - one.sent) / 30, 2 * lead);) {
      const WorldTime middle = refused + (granted - refused) / 2;
      Scenario later = paused;
      const WorldTime from = first->refusal.at - lead;
      later.faults.push_back({"pause", {first->refusal.client}, {.at = from}, middle - from});
      const std::optional<Takeover> next = takeover_in(run_(later), one);
      (next && next->refusal.at >= middle ? refused : granted) = middle;
    }
    has_refusals_ |= without_ids(first->lock) == measured_lock_;
    return rounded_down(refused - one.sent);
  }

  std::int64_t rounded_down(Duration length) const {
    const std::vector<std::int64_t> sizes = sizes_below(length.count() + 1);
    return sizes.empty() ? 0 : sizes.back();
  }

  /// A program's work is lengthened by a slow reply, so its margin is the hold that this led to.
  std::int64_t work_at(std::int64_t delay) {
    const std::int64_t work = rounded_down(holds_[delay]);
    return work == 0 ? delay : work;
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

  Duration longest_hold_of_measured_lock(const Record& record) const {
    Duration longest{};
    for (const Belief& hold : record.beliefs) {
      if (hold.end != BeliefEnd::run_ended && without_ids(hold.lock) == measured_lock_)
        longest = std::max(longest, hold.to - hold.from);
    }
    return longest;
  }

  /// If no request shows the grants, a pause has still used up the lease once the hold is longer.
  /// That is not so for a holder that outlasts its lease in any case, because it must renew it.
  Duration overrun_of(const Outcome& outcome, std::int64_t size) const {
    const Duration hold = longest_hold_of_measured_lock(outcome.record);
    const Duration lease = type_.lease - type_.lease_error;
    const bool is_hidden = type_.hides_grants && type_.lease_is_known && !has_refusals_ &&
                           scale_.id == FaultId::pause &&
                           std::max(work_, hold - Duration(size)) < type_.lease;
    return std::max<Duration>(overrun_in(outcome.record), is_hidden ? hold - lease : 0s);
  }

  /// Most often the fault was too long by as much as the holder overran its lease. Otherwise the
  /// margin is about what the silence leaves of the lease. Zero stands for no expectation.
  std::int64_t expected_margin(const Outcome& failed, std::int64_t size, Duration silence) const {
    const std::int64_t overrun = overrun_of(failed, size).count();
    if (scale_.size == FaultScale::Size::length && overrun > 0) return size - overrun;
    if (silence <= 0s || silence >= type_.lease) return 0;
    const Duration slack = type_.lease - silence;
    return scale_.id == FaultId::clock_drift ? slack * 100 / silence * scale_.percent
                                             : slack.count();
  }

  std::vector<std::int64_t> guesses(const Outcome& failed, std::int64_t size,
                                    Duration silence) const {
    const std::vector<std::int64_t> below = sizes_below(expected_margin(failed, size, silence));
    if (below.empty()) return {size / 4, smallest()};
    const std::int64_t guess = below.back();
    return {guess, guess + 1, guess * 9 / 10, guess * 11 / 10, smallest()};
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

  bool fails_above(const Scenario& scenario, std::int64_t safe, std::int64_t known_unsafe) {
    const std::int64_t size = safe + safe / 10;
    return known_unsafe <= size || (safe > 0 && status_at(scenario, size) == Status::violated);
  }

  Status status_at(const Scenario& scenario, std::int64_t size) {
    if (!is_conclusive()) return Status::unknown;
    const Outcome outcome = run_(resized(scenario, size));
    if (is_exposed(outcome) || overrun_of(outcome, size) > 0s) return Status::violated;
    // A lease that no request shows may have expired after the late rivals were refused.
    if (Order order = order_in(scenario); order.rival_lead > 0s) {
      order.rival_lead = 10ms;
      if (is_exposed(run_(with_order(resized(scenario, size), order)))) return Status::violated;
    }
    if (!outcome.failure.empty() || !outcome.gave_up.empty()) return Status::unknown;
    holds_[size] = longest_hold_in(outcome.record);
    return Status::holds;
  }

  const FaultScale& scale_;
  const LockType& type_;
  std::string measured_lock_;  // The lease probe crashes the first holder.
  Duration work_{};            // its longest hold without faults
  std::int64_t relied_on_;
  const std::function<Outcome(const Scenario&)>& run_;
  std::map<std::int64_t, Duration> holds_;  // the longest of each passing run, by size
  bool has_refusals_ = false;               // They show that lease better than the probe does.
  bool is_conclusive_ = true;
};

/// A session's heartbeat need not be a step of its protocol, so a run without faults must find it.
std::optional<std::int64_t> lowered_at_heartbeat(MarginSearch& search, const FaultScale& scale,
                                                 std::optional<std::int64_t> safe, Scenario run) {
  const std::vector<Fault> faults = std::exchange(run.faults, {});
  const auto fault = std::ranges::find(faults, scale.kind, &Fault::kind);
  if (fault == faults.end() || !search.is_conclusive()) return safe;
  const Outcome fault_free = watched_run(run, {.trace = true});
  const std::vector<Heartbeat> heartbeats = session_heartbeats(fault_free);
  if (heartbeats.empty() || is_exposed(fault_free)) return safe;
  // A server may expire sessions only at intervals, so the seeds take turns at the holds.
  const Heartbeat& one = heartbeats[run.seed % heartbeats.size()];
  return search.lowered(safe, with_fault_before(one, *fault, fault_free), one.silence);
}

/// A margin depends on the work, so all holds get the same: the shortest with which a run fails.
std::optional<Margin> margin_of_model(MarginSearch& search, const FaultScale& scale,
                                      const LockType& type, const std::vector<Scenario>& runs) {
  const bool stops_heartbeats = type.lifetime != GrantLifetime::lease &&
                                (scale.id == FaultId::pause || scale.id == FaultId::partition);
  std::set<Duration> lengths;
  for (const Scenario& run : runs) lengths.insert(run.workload_settings.duration("work_max"));
  const bool varies_work = scale.size == FaultScale::Size::work;
  for (const Duration work : lengths) {
    std::optional<std::int64_t> safe;
    for (const Scenario& run : runs) {
      if (stops_heartbeats) safe = lowered_at_heartbeat(search, scale, safe, with_work(run, work));
      safe = search.lowered(safe, with_work(run, work));
    }
    if (safe) return Margin{.safe = *safe, .work = varies_work ? 0s : work};
  }
  return std::nullopt;
}

/// A worker's slow turn may come after its short observation. An application's load does not
/// change.
Outcome longer_run(const Outcome& observed, const std::function<Outcome(const Scenario&)>& run) {
  constexpr std::int64_t wanted_holds = 40;
  constexpr std::int64_t largest_factor = 8;
  const Record& record = observed.record;
  if (!reports_holds(record) || !record.application.requests.empty() ||
      !record.cluster.groups.empty() || std::ssize(record.beliefs) < 2)
    return observed;
  Scenario longer = observed.scenario;
  longer.duration *=
      std::clamp<std::int64_t>(wanted_holds / std::ssize(record.beliefs), 1, largest_factor);
  if (longer == observed.scenario) return observed;
  Outcome outcome = run(longer);
  const bool is_usable = outcome.failure.empty() && outcome.gave_up.empty() && !is_exposed(outcome);
  if (!is_usable) return observed;
  return outcome;
}

std::optional<std::int64_t> smaller(std::optional<std::int64_t> a, std::optional<std::int64_t> b) {
  return a && b ? std::min(a, b) : a ? a : b;
}

/// The smallest margin over the locks, and over the positions in their holds.
std::optional<std::int64_t> margin_at_each_lock(MarginSearch& search, const FaultScale& scale,
                                                const Fault& fault, const Outcome& fault_free) {
  const bool is_pause = scale.id == FaultId::pause;
  std::optional<std::int64_t> safe;
  for (const Heartbeat& one : riskiest_moments(fault_free, scale.id)) {
    if (scale.id == FaultId::long_work && one.server.empty()) continue;
    const Scenario scenario = with_fault_before(one, fault, fault_free);
    const std::optional<std::int64_t> proven =
        is_pause && one.lease == 0s ? search.time_to_last_refusal(scenario, one) : std::nullopt;
    safe = proven ? smaller(safe, proven) : search.lowered(safe, scenario, one.silence);
  }
  return safe;
}

/// Other locks may be held for longer than the one that the slow work has cost its lease.
Duration shortest_lease_without_renewal(const Record& fault_free, const LockType& type) {
  Duration shortest = Duration::max();
  for (const ObservedGrant* grant : guarding_grants(fault_free)) {
    if (!type.renews && grant->hold.lease > 0s && grant->scope != LockOperation::Scope::session)
      shortest = std::min(shortest, grant->hold.lease);
  }
  return shortest;
}

std::optional<std::int64_t> margin_of_program(MarginSearch& search, const FaultScale& scale,
                                              Scenario failing, const Outcome* observed,
                                              const std::function<Outcome(const Scenario&)>& run) {
  if (has_idle_pause(failing)) return search.lowered({}, failing);
  std::optional<std::int64_t> safe;
  Duration silence{};
  const bool depends_on_lease =
      uses_up_lease(scale.id) || scale.id == FaultId::clock_drift || scale.id == FaultId::long_work;
  const auto fault = std::ranges::find(failing.faults, scale.kind, &Fault::kind);
  if (observed != nullptr && fault != failing.faults.end() && depends_on_lease &&
      !is_exposed(*observed)) {
    const Outcome fault_free = longer_run(*observed, run);
    safe = margin_at_each_lock(search, scale, *fault, fault_free);
    const std::vector<Heartbeat> heartbeats = riskiest_heartbeats(fault_free);
    const Duration hold = longest_hold_in(fault_free.record);
    if (scale.id != FaultId::long_work) silence = heartbeats.empty() ? hold : heartbeats[0].silence;
    // The finding's run ends at its failure, which comes later with a smaller fault.
    if (!is_directed(failing) && scale.id != FaultId::pause && scale.id != FaultId::long_work)
      failing.duration += std::chrono::ceil<std::chrono::seconds>(hold);
  }
  // Jumps add up, so a run that needs several says nothing about the size of one.
  if (scale.kind == FaultKindId::clock_jump &&
      std::ranges::count(failing.faults, scale.kind, &Fault::kind) > 1)
    return safe;
  return search.lowered(safe, failing, silence);
}

}  // namespace

std::optional<Margin> measure_margin(const FaultScale& scale, const Scenario& failing,
                                     const Plan& plan, std::int64_t relied_on,
                                     const std::function<Outcome(const Scenario&)>& run) {
  const LockType type = plan.type();
  const Outcome* const fault_free = plan.fault_free_run();
  MarginSearch search(scale, type, fault_free, relied_on, run);
  const std::vector<Scenario> runs = plan.margin_runs(scale.id);
  std::optional<Margin> margin = margin_of_model(search, scale, type, runs);
  std::optional<std::int64_t> safe;
  if (!margin) {
    safe = type.is_program ? margin_of_program(search, scale, failing, fault_free, run)
                           : search.lowered({}, failing);
  }
  if (safe) {
    const bool is_slowed = type.is_program && scale.size == FaultScale::Size::work;
    const bool has_other_lease = !runs.empty() && aim::lease_of(failing) != type.lease;
    margin = {.safe = is_slowed ? search.work_at(*safe) : *safe,
              .lease = has_other_lease ? aim::lease_of(failing) : 0s};
    if (is_slowed && fault_free != nullptr) {
      const Duration lease = shortest_lease_without_renewal(fault_free->record, type);
      if (lease.count() < margin->safe) margin->safe = search.rounded_down(lease - 1ms);
    }
  }
  return search.is_conclusive() ? margin : std::nullopt;
}

}  // namespace lockstep::assess
