// A replica differs from the others: it has another time zone, or runs the previous version. Both
// apply to the processes that start while the fault is in force.

#include "core/replica_zones.hpp"
#include "nemesis/node_trouble.hpp"

namespace lockstep {
namespace {

std::string zone_of(const Fault& fault) {
  return fault.detail.empty() ? std::string(replica_zones.front()) : fault.detail;
}

Fault draw_time_zone(Random& random, const Cluster& cluster, Duration within) {
  Fault fault = draw_node_fault("time-zone", random, cluster.clients, within);
  fault.when = {};
  fault.detail = replica_zones.at(random.below(replica_zones.size()));
  return fault;
}

Undo set_time_zone(sim::World&, const Fault& fault, const std::vector<sim::Node*>& targets) {
  sim::ProgramTrouble& trouble = targets.front()->program_trouble();
  trouble.time_zone = zone_of(fault);
  return [&trouble] { trouble.time_zone.clear(); };
}

std::string describe_time_zone(const Fault& fault, const std::vector<sim::Node*>& targets) {
  return names_of(targets) + " ran in the time zone " + zone_of(fault) + " instead of UTC";
}

Fault draw_upgrade(Random& random, const Cluster& cluster, Duration within) {
  Fault fault = draw_node_fault("upgrade", random, cluster.clients, within);
  fault.when = {};
  return fault;
}

Undo use_previous_version(sim::World&, const Fault&, const std::vector<sim::Node*>& targets) {
  sim::ProgramTrouble& trouble = targets.front()->program_trouble();
  ++trouble.previous_versions;
  return [&trouble] { --trouble.previous_versions; };
}

std::string describe_upgrade(const Fault&, const std::vector<sim::Node*>& targets) {
  return names_of(targets) + " ran the previous version";
}

}  // namespace

FaultKind faults::time_zone() {
  return {.name = "time-zone",
          .summary = "a real program starts in another time zone than the other replicas",
          .amount = "",
          .details = {replica_zones.begin(), replica_zones.end()},
          .only_by_name = true,
          .draw = draw_time_zone,
          .strike = set_time_zone,
          .tell = describe_time_zone,
          .needs_program = true};
}

FaultKind faults::upgrade() {
  return {.name = "upgrade",
          .summary = "a replica starts with the command of the setting `previous`",
          .amount = "",
          .only_by_name = true,
          .draw = draw_upgrade,
          .strike = use_previous_version,
          .tell = describe_upgrade,
          .needs_program = true};
}

}  // namespace lockstep
