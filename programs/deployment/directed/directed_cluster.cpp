// The part of DeploymentCluster that follows orders.
#include <algorithm>

#include "core/scenario.hpp"
#include "programs/deployment/deployment_cluster.hpp"
#include "programs/deployment/directed/checked_order.hpp"
#include "programs/deployment/services/preparation.hpp"
#include "programs/workers/masked_outcome.hpp"

namespace lockstep::deployment {

void DeploymentCluster::add_conductor() {
  Result<Order> order = checked_order(host().scenario.programs, parts_->deployment, host().clients);
  if (!order) return give_up("the order cannot be followed: " + order.error().text);
  // A few requests may leave nothing that an invariant reads.
  parts_->checker.accept_no_items();
  parts_->checker.probes().accept_missing_keys();
  parts_->orders = std::make_unique<OrderRunner>(
      OrderRunner::Parts{host(), parts_->deployment, parts_->nodes, parts_->tools, parts_->load,
                         parts_->checker.probes(), parts_->invariants, stubs(), recorder().log(),
                         length_of_preparation(prepared_directory())},
      std::move(*order));
  parts_->conductor = &parts_->orders->conductor();
  world().add(
      std::string(conductor_node), [this](Env& env) { return parts_->orders->run(env); },
      start_date().value_or(0s));
}

bool DeploymentCluster::run_experiment(Outcome& experiment) {
  constexpr Duration time_for_unit = 5s;
  if (!parts_ || !parts_->orders) return false;
  const Result<Order> order =
      checked_order(experiment.scenario.programs, parts_->deployment, host().clients);
  const bool is_audit = experiment.scenario.programs.audits_stores;
  // Only a fresh run checks an invariant while the units run.
  const bool needs_monitor =
      order && !is_audit && !order->late_work &&
      std::ranges::any_of(parts_->deployment.invariants,
                          [](const Invariant& one) { return one.every > 0s; });
  if (!order || needs_monitor) return false;
  slow_run_watch().on_resumed();
  if (parts_->orders->is_idle())
    is_audit ? parts_->orders->submit_audit(*order) : parts_->orders->submit(*order);
  if (!run_while([this] { return is_starting(); }, longest_start) || is_starting()) return false;
  run_while([this] { return !parts_->orders->is_idle(); },
            experiment.scenario.duration + time_for_unit * std::ssize(order->units));
  if (!parts_->orders->is_idle() || !undecided().empty()) return false;
  record_experiment(experiment);
  return parts_->orders->can_undo();
}

void DeploymentCluster::record_experiment(Outcome& experiment) {
  const LogPosition first = parts_->conductor->first_position();
  const std::shared_ptr<EventLog> log = recorder().take_part(first.event);
  points()->complete(*log, first.event, first.visit);
  log->units = std::make_shared<UnitLog>(parts_->conductor->complete(*log, first));
  for (const LoadGenerator::Origin& origin : parts_->load.origins())
    log->units->requests.push_back(origin.unit);
  log->invariants = parts_->invariants.evidence();
  log->grants = locks::track_grants(*log, host().record, now(), lock_watch().plain_keys).grants;
  Record& record = experiment.record;
  record.events = log;
  record.healed_at = record.ended_at = now();
  record.application.is_deployment = true;
  record.application.requests = parts_->load.requests();
  record.application.invariants = parts_->invariants.results();
  workers::hide_secrets_in(experiment, *log, secret_mask());
}

}  // namespace lockstep::deployment
