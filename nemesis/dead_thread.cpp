// One thread of a client dies of an uncaught exception, and its process continues. If it was the
// working thread, the lock is never released and a watchdog or session keeps it alive forever. If
// it was the renewal thread, the work continues while the lease expires.

#include "nemesis/fault_kind.hpp"

namespace lockstep {
namespace {

bool strikes_at(std::string_view step) {
  return step == "granted" || step == "read" || step == "checked" || step == "wrote" ||
         is_renewing_step(step);
}

/// Always targets the first client, so that the others can show the effect.
Fault draw_dead_thread(Random& random, const Cluster& cluster, Duration) {
  Fault fault;
  fault.kind = "dead-thread";
  fault.targets = {"self"};
  fault.when.client = cluster.clients.front();
  fault.when.step = "granted";
  fault.when.occurrence = static_cast<std::uint32_t>(random.between(1, 3));
  return fault;
}

Undo inject_dead_thread(sim::World&, const Fault&, const std::vector<sim::Node*>& targets) {
  targets.front()->end_thread();
  return {};
}

std::string describe_dead_thread(const Fault& fault, const std::vector<sim::Node*>& targets) {
  const std::string which = is_renewing_step(fault.when.step) ? "renewing" : "working";
  return "the " + which + " thread of " + names_of(targets) + " died";
}

}  // namespace

FaultKind faults::dead_thread() {
  return {.name = "dead-thread",
          .summary = "a client's work thread or renewal thread dies, but its process keeps running",
          .amount = "",
          .at_once = true,
          .only_by_name = true,
          .draw = draw_dead_thread,
          .strike = inject_dead_thread,
          .tell = describe_dead_thread,
          .strikes_at = strikes_at};
}

}  // namespace lockstep
