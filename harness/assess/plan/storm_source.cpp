#include "harness/assess/plan/storm_source.hpp"

#include <utility>

namespace lockstep::assess {

StormSource::StormSource(StormTarget target, FaultSelection selection, std::uint64_t first_seed,
                         TrialMaker make)
    : target_(std::move(target)),
      selection_(std::move(selection)),
      first_seed_(first_seed),
      make_(std::move(make)) {}

Schedule::Episode StormSource::draw_episode(Random& random) const {
  return {.seed = random.next()};
}

Schedule StormSource::draw_schedule(Random& random) const {
  constexpr std::uint64_t seeds = 1'000'000;
  Schedule schedule{first_seed_ + random.below(seeds)};
  while (schedule.episodes.size() < episodes_per_storm)
    schedule.episodes.push_back(draw_episode(random));
  return schedule;
}

/// The schedule's seed decides the hazards, so a variation of a storm keeps them.
Trial StormSource::trial_of(const Schedule& schedule) const {
  return make_(schedule.seed, [&](Trial& trial) {
    const Storm storm(target_, selection_, Random(schedule.seed, "hazards"));
    Duration from{};
    for (const Schedule::Episode& episode : schedule.episodes) {
      storm.add_to(trial, from, from + target_.episode, Random(episode.seed, "episode"));
      from += target_.episode;
    }
    trial.scenario.duration = from;
  });
}

Scenario StormSource::scenario_of(std::uint64_t seed) const {
  Random random(seed, "single storm");
  Schedule schedule = draw_schedule(random);
  schedule.seed = seed;
  Scenario scenario = trial_of(schedule).scenario;
  scenario.seed = seed;
  return scenario;
}

}  // namespace lockstep::assess
