// A rolling deploy. The process gets SIGTERM, is killed if it still runs after the grace period,
// and is then restarted, whatever its exit code was. SIGINT does the same, but most runtimes turn
// it into an exception or a cancellation. With `orphans`, nothing is killed, and the restart waits
// until the program's child processes have ended too.

#include <memory>

#include "core/interruptions.hpp"
#include "core/orphans.hpp"
#include "nemesis/node_trouble.hpp"

namespace lockstep {
namespace {

constexpr Duration default_grace = 30s;  // terminationGracePeriodSeconds of Kubernetes
constexpr Duration default_downtime = 1s;

Duration grace_of(const Fault& fault) {
  return fault.amount > 0 ? Duration(fault.amount) : default_grace;
}

Duration downtime_of(const Fault& fault) {
  return fault.lasts > Duration::zero() ? fault.lasts : default_downtime;
}

Fault draw_sigterm(Random& random, const Cluster& cluster, Duration within) {
  return draw_node_fault("sigterm", random, cluster.clients, within);
}

struct Shutdown {
  bool is_pending = true;  // The process has the signal, and has not exited.
  bool has_fault_ended = false;
};

Undo inject_sigterm(sim::World& world, const Fault& fault, const std::vector<sim::Node*>& targets,
                    const Finish& finish) {
  sim::Node& node = *targets.front();
  const auto shutdown = std::make_shared<Shutdown>();
  const auto on_exit = [&world, &node, shutdown, finish, downtime = downtime_of(fault)] {
    shutdown->is_pending = false;
    if (shutdown->has_fault_ended) return world.call_at(world.now(), [&node] { node.start(); });
    world.call_at(world.now() + downtime, finish);
  };
  if (fault.kind == FaultKindId::sigint) {
    shutdown->is_pending = false;
    world.call_at(world.now() + delay_of_sigint, [&node, shutdown, on_exit, finish] {
      if (shutdown->has_fault_ended) return;
      shutdown->is_pending = node.send_sigterm(on_exit, sim::StopSignal::sigint);
      if (!shutdown->is_pending) finish();
    });
  } else if (!node.send_sigterm(on_exit)) {
    finish();
    return [] {};
  }
  if (!leaves_orphans(fault)) {
    world.call_at(world.now() + grace_of(fault), [&node, shutdown] {
      if (shutdown->is_pending) node.kill();
    });
  }
  // If all faults end during the grace period, a real program still has to finish its shutdown.
  return [&node, shutdown] {
    shutdown->has_fault_ended = true;
    if (!shutdown->is_pending) return node.start();
    if (node.withdraw_sigterm()) shutdown->is_pending = false;
  };
}

std::string describe_sigterm(const Fault& fault, const std::vector<sim::Node*>& targets) {
  if (leaves_orphans(fault)) return names_of(targets) + "'s main process was sent SIGTERM";
  return names_of(targets) + " was sent SIGTERM with a " + to_text(grace_of(fault)) +
         " grace period";
}

Fault draw_sigint(Random& random, const Cluster& cluster, Duration within) {
  return draw_node_fault("sigint", random, cluster.clients, within);
}

std::string describe_sigint(const Fault&, const std::vector<sim::Node*>& targets) {
  return names_of(targets) + " was interrupted by SIGINT";
}

}  // namespace

FaultKind faults::sigint() {
  return {.name = "sigint",
          .summary = "a real program gets SIGINT, SIGKILL after 30 s, and a restart",
          .amount = "",
          .only_by_name = true,
          .draw = draw_sigint,
          .tell = describe_sigint,
          .inject = inject_sigterm,
          .needs_program = true};
}

FaultKind faults::sigterm() {
  return {.name = "sigterm",
          .summary = "a rolling deploy: SIGTERM, SIGKILL after a grace period, and a restart",
          .amount = "the grace period, in nanoseconds; 0 means 30 s",
          .details = {"", orphans_detail},
          .only_by_name = true,
          .draw = draw_sigterm,
          .tell = describe_sigterm,
          .inject = inject_sigterm};
}

}  // namespace lockstep
