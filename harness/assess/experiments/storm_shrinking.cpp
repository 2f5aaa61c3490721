#include "harness/assess/experiments/storm_shrinking.hpp"

#include <algorithm>
#include <utility>

#include "core/datagram_log.hpp"
#include "core/random.hpp"
#include "harness/plug_in.hpp"

namespace lockstep::assess {
namespace {

/// The failing run shows how rare the failure is, and these many of its lengths should repeat it.
constexpr std::int64_t lengths_per_search = 4;
constexpr std::int64_t least_seeds = 8;
constexpr std::int64_t most_seeds = 32;
constexpr std::size_t few_faults = 2;

Fault fault_of_message(const SentDatagram& sent, FaultKindId kind, Duration transit) {
  return {.kind = std::string(name_of(kind)),
          .targets = {sent.from, sent.to},
          .when = {.step = std::string(message_step), .occurrence = sent.occurrence},
          .amount = transit.count(),
          .detail = sent.kind};
}

bool disturbs_links(const Fault& fault) {
  return fault.kind == FaultKindId::packet_loss || fault.kind == FaultKindId::duplicate ||
         fault.kind == FaultKindId::reorder || fault.kind == FaultKindId::message_delay;
}

bool has_time(const Fault& fault) {
  return fault.when.step.empty() || fault.when.step == ready_step;
}

Duration begin_of(const Fault& fault) {
  return fault.when.step.empty() ? fault.when.at.time_since_epoch() : fault.when.after;
}

void set_begin(Fault& fault, Duration begin) {
  if (fault.when.step.empty()) {
    fault.when.at = WorldTime{} + begin;
  } else {
    fault.when.after = begin;
  }
}

/// The faults between `from` and the scenario's end, as if the run began there.
Scenario last_part_of(Scenario scenario, Duration from) {
  std::erase_if(scenario.faults,
                [from](const Fault& one) { return begin_of(one) + one.lasts <= from; });
  for (Fault& fault : scenario.faults) {
    const Duration begin = begin_of(fault) - from;
    if (begin < 0s) fault.lasts += begin;
    set_begin(fault, std::max<Duration>(begin, 0s));
  }
  scenario.duration = std::chrono::ceil<std::chrono::seconds>(scenario.duration - from);
  return scenario;
}

class StormShrinking {
 public:
  StormShrinking(const FailingRun& run, Duration lease) : run_(run), lease_(lease) {}

  void shrink(const std::vector<FaultKindId>& message_faults) {
    end_at_failure();
    if (run_.time_of_failure() && std::ranges::all_of(scenario().faults, has_time)) {
      first_length_ = scenario().duration;
      move_failure_to_start();
      drop_kinds_of_faults();
    }
    if (has_datagrams(run_.outcome().record)) {
      Scenario single = with_single_messages(run_.outcome(), end_of_failure());
      if (single != scenario()) run_.keep(std::move(single));
    }
    drop_faults();
    if (run_.time_of_failure()) start_afresh(message_faults);
    round_transit_times();
  }

 private:
  const Scenario& scenario() const { return run_.outcome().scenario; }

  /// A plugin's runs cost much less than those of real programs.
  std::int64_t effort() const { return needs_plug_in(scenario()) ? 6 : 1; }

  WorldTime end_of_failure() const {
    const std::optional<Duration> time = run_.time_of_failure();
    return time ? run_.outcome().record.cluster.ready_at + *time : never;
  }

  void end_at_failure() {
    const std::optional<Duration> time = run_.time_of_failure();
    if (!time) return;
    Scenario shorter = scenario();
    shorter.duration =
        std::min<Duration>(shorter.duration, std::chrono::ceil<std::chrono::seconds>(*time + 1s));
    std::erase_if(shorter.faults,
                  [&](const Fault& one) { return has_time(one) && begin_of(one) > *time; });
    if (shorter != scenario()) run_.keep(std::move(shorter));
  }

  bool keep_with_any_seed(Scenario candidate, std::int64_t seeds) {
    for (; seeds > 0; --seeds, ++candidate.seed) {
      if (!run_.keep(candidate)) continue;
      end_at_failure();
      return true;
    }
    return false;
  }

  std::int64_t seeds_for(Duration length) const {
    return effort() *
           std::clamp(lengths_per_search * first_length_ / length, least_seeds, most_seeds);
  }

  void move_failure_to_start() {
    const auto holds = std::max<std::int64_t>(std::ssize(run_.outcome().record.beliefs), 1);
    const Duration turn = std::max<Duration>(first_length_ / holds, 250ms);
    const Duration shortest = std::max(lease_, turn) + turn + 1s;
    for (Duration length = shortest; length * 3 / 2 < scenario().duration; length *= 2) {
      if (keep_with_any_seed(last_part_of(scenario(), scenario().duration - length),
                             seeds_for(length)))
        return;
    }
  }

  /// A kind that the failure does not need still changes the timing, so the run needs another seed.
  void drop_kinds_of_faults() {
    for (const FaultKindId kind :
         {FaultKindId::pause, FaultKindId::partition, FaultKindId::crash, FaultKindId::power_loss,
          FaultKindId::connection_reset, FaultKindId::message_delay, FaultKindId::reorder,
          FaultKindId::duplicate, FaultKindId::packet_loss}) {
      Scenario fewer = scenario();
      if (std::erase_if(fewer.faults, [kind](const Fault& one) { return one.kind == kind; }) > 0)
        keep_with_any_seed(fewer, fewer.faults.empty() ? 1 : seeds_for(fewer.duration) / 2);
    }
  }

  /// Delta debugging. The last faults go first, because the run before them stays the same.
  void drop_faults() {
    const std::size_t most_removals = 200 * static_cast<std::size_t>(effort());
    std::size_t tries = 0;
    for (std::size_t size = scenario().faults.size(); size > 0 && tries < most_removals;) {
      bool has_dropped = false;
      for (std::size_t end = scenario().faults.size(); end > 0 && tries++ < most_removals;) {
        const std::size_t begin = end - std::min(size, end);
        Scenario fewer = scenario();
        fewer.faults.erase(fewer.faults.begin() + static_cast<std::ptrdiff_t>(begin),
                           fewer.faults.begin() + static_cast<std::ptrdiff_t>(end));
        has_dropped |= run_.keep(std::move(fewer));
        end = begin;
      }
      if (size > 1 || !has_dropped) size = std::min(size, scenario().faults.size() + 1) / 2;
    }
    end_at_failure();
  }

  /// Faults at the first messages of each kind on each link.
  Scenario with_first_messages_hit(const std::vector<FaultKindId>& kinds, Random& random) const {
    constexpr std::uint32_t first_messages = 2;
    constexpr std::uint32_t millionths = 300'000;
    Scenario fresh = scenario();
    fresh.faults.clear();
    for (const SentDatagram& sent : run_.outcome().record.datagrams->sent) {
      if (sent.occurrence > first_messages || sent.from == sent.to) continue;
      const FaultKindId kind = random.pick(kinds);
      if (!random.chance(millionths * static_cast<std::uint32_t>(kinds.size()))) continue;
      fresh.faults.push_back(
          fault_of_message(sent, kind, kind == FaultKindId::lose_message ? 0us : 100us));
    }
    return fresh;
  }

  /// Most of the faults that are left may only bring the nodes into the right order.
  void start_afresh(const std::vector<FaultKindId>& kinds) {
    const auto hits_message = [](const Fault& fault) { return hits_one_message(fault.kind); };
    if (kinds.empty() || !has_datagrams(run_.outcome().record) ||
        !std::ranges::all_of(scenario().faults, hits_message))
      return;
    Random random(scenario().seed, "first messages");
    Scenario smallest = scenario();
    for (std::int64_t tries = 0;
         tries < effort() * most_seeds && smallest.faults.size() > few_faults; ++tries) {
      if (!run_.keep(with_first_messages_hit(kinds, random))) continue;
      drop_faults();
      tries += effort() * most_seeds / 4;
      if (scenario().faults.size() < smallest.faults.size()) smallest = scenario();
      if (scenario() != smallest) run_.keep(smallest);
    }
  }

  void round_transit_times() {
    Scenario rounded = scenario();
    for (Fault& fault : rounded.faults) {
      const Duration unit = Duration(fault.amount) < 1ms ? 100us : 1ms;
      if (hits_one_message(fault.kind) && fault.amount > unit.count())
        fault.amount -= fault.amount % unit.count();
    }
    if (rounded != scenario()) run_.keep(std::move(rounded));
  }

  const FailingRun& run_;
  const Duration lease_;
  Duration first_length_{};
};

}  // namespace

void shrink_storm(const FailingRun& run, Duration lease,
                  const std::vector<FaultKindId>& message_faults) {
  StormShrinking(run, lease).shrink(message_faults);
}

Scenario with_single_messages(const Outcome& outcome, WorldTime until) {
  Scenario scenario = outcome.scenario;
  scenario.network = without_noise(scenario.network);
  std::erase_if(scenario.faults,
                [](const Fault& one) { return disturbs_links(one) || hits_one_message(one.kind); });
  for (const SentDatagram& sent : outcome.record.datagrams->sent) {
    if (sent.at > until) break;
    const auto add = [&](FaultKindId kind, Duration transit) {
      scenario.faults.push_back(fault_of_message(sent, kind, transit));
    };
    if (sent.is_lost()) add(FaultKindId::lose_message, {});
    if (sent.is_late) add(FaultKindId::delay_message, *sent.transit);
    if (sent.transit_of_copy) add(FaultKindId::duplicate_message, *sent.transit_of_copy);
  }
  return scenario;
}

}  // namespace lockstep::assess
