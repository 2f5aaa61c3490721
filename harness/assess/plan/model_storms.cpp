#include "harness/assess/plan/model_storms.hpp"

#include <limits>
#include <utility>

#include "harness/plug_in.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {

ModelStorms::ModelStorms(const Scenario& base, const ModelPace& pace,
                         const FaultSelection& selection, StormSource::TrialMaker make)
    : selection_(selection),
      make_(std::move(make)),
      has_own_protocol_(pace.has_datagrams || has_own_servers(*find_backend(base.lock))) {
  constexpr std::int64_t leases_per_episode = 8;
  const NodeNames names = node_names(base);
  target_ = {.lock = base.lock,
             .clients = names.clients,
             .servers = names.servers,
             .lease = pace.lease,
             .episode = leases_per_episode * pace.lease,
             .has_datagrams = pace.has_datagrams,
             .has_connections = !pace.has_datagrams && !names.servers.empty()};
  for (const char* step : {"granted", "read", "checked", "wrote", "releasing"}) {
    if (!has_own_protocol_) target_.steps.push_back({step, pace.time_per_hold});
  }
  if (Storm(target_, selection_, {}).is_empty()) return;
  // The plan has a simpler trial for each risk of a built-in server.
  const auto make_storm = [make = make_, reports_risks = has_own_protocol_](
                              std::uint64_t seed, const auto& add_faults) {
    Trial trial = make(seed, add_faults);
    trial.reports_risks = reports_risks;
    return trial;
  };
  source_ = std::make_shared<StormSource>(target_, selection_, base.seed, make_storm);
}

void ModelStorms::join(Adversary& adversary) const {
  // The other trials know little about a plugin's own protocol.
  constexpr std::size_t storms_of_protocol = 48;
  constexpr std::size_t storms_of_others = 8;
  // A narrower test must make no run that the whole test lacks, unless it needs the storms.
  if (!source_ || (!selection_.is_all && !has_own_protocol_)) return;
  adversary.add(source_, {.round_size = has_own_protocol_ ? storms_of_protocol : storms_of_others,
                          .rounds = std::numeric_limits<std::size_t>::max()});
}

std::vector<Trial> ModelStorms::single_hazards(std::uint64_t& seed) const {
  constexpr int seeds_per_hazard = 8;
  const Duration length = target_.episode * std::int64_t{episodes_per_storm};
  std::vector<Trial> trials;
  const auto add = [&](const auto& add_faults) {
    Trial trial = make_(seed++, [&](Trial& calm) {
      calm.scenario.duration = length;
      add_faults(calm);
    });
    if (!trial.scenario.faults.empty()) trials.push_back(std::move(trial));
  };
  for (int i = 0; has_own_protocol_ && i < seeds_per_hazard; ++i) {
    Random random(seed, "storm");
    for (const Hazard hazard : {Hazard::duplicates, Hazard::reordering}) {
      add([&](Trial& trial) {
        Storm(target_, selection_, random.fork(1), hazard).add_to(trial, 0s, length, random);
      });
    }
    add([&](Trial& trial) {
      const Duration at = random.between(target_.lease, length / 2);
      add_blackout(trial, target_, selection_, target_.trigger_at(at), target_.lease / 10);
    });
  }
  return trials;
}

}  // namespace lockstep::assess
