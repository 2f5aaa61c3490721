// The part of DeploymentCluster that follows the faults: the recovery, the end of the load, and the
// time for queued work.
#include <fmt/format.h>

#include <algorithm>

#include "checker/usage/holders.hpp"
#include "core/cut.hpp"
#include "core/scenario.hpp"
#include "programs/deployment/deployment_cluster.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr Duration longest_check = 10min;

/// Computing takes no simulated time, so a statement that writes or locks is slow only if it waits.
bool waited_for_lock(const Event& event, const EventLog& log, WorldTime since) {
  if (!is_sql(event.protocol) || !log.is_from_application(event)) return false;
  const WorldTime end = finished_at(event, log);
  return end > since && end - event.sent >= 1s &&
         (event.action == Event::Action::write || !event.locks.empty());
}

}  // namespace

bool DeploymentCluster::is_starting(bool only_services) const {
  return std::ranges::any_of(parts_->nodes.all(), [&](const auto& member) {
    return (member.second.is_service || !only_services) &&
           !parts_->nodes.has_started(world().node(member.first));
  });
}

void DeploymentCluster::give_up_if_not_started() {
  for (const auto& [id, member] : parts_->nodes.all()) {
    if (parts_->nodes.has_started(world().node(id))) continue;
    const std::string output = last_output_of(id);
    return give_up(fmt::format("{} never became ready: it did not {}{}", member.name,
                               parts_->nodes.missing_sign(world().node(id)),
                               output.empty() ? "" : ". Its last output was: " + output));
  }
}

/// Returns false if the run has become inconclusive, or if a server has failed permanently.
bool DeploymentCluster::run_while(const std::function<bool()>& condition, Duration longest) {
  const WorldTime limit = now() + longest;
  const auto may_go_on = [this] { return undecided().empty() && !parts_->servers.is_hopeless(); };
  while (now() < limit && may_go_on() && condition()) {
    world().run_until(std::min(limit, now() + 50ms));
  }
  return may_go_on();
}

bool DeploymentCluster::await_recovery(WorldTime healed, Duration liveness_bound,
                                       bool has_load_ended) {
  LoadGenerator& load = parts_->load;
  const bool had_faults = !host().record.faults.empty();
  if (!has_load_ended && had_faults) load.expect_recovery();
  const auto stuck = [&] { return lock_watch().stuck_attempts(recorder().log(), healed, now()); };
  const auto awaits_lock = [&] {
    if (has_load_ended || has_protocol_holds()) return false;
    return !stuck().empty() || (is_in_test() && had_faults && !load.is_finished() &&
                                lock_watch().has_abandoned_lock(healed, now()));
  };
  const auto is_recovering = [&] {
    const bool awaits_first_request =
        !parts_->deployment.loads.empty() && load.requests().empty() && !load.is_finished();
    return awaits_first_request || load.awaits_recovery() || has_unserved_waiter() ||
           awaits_cluster_progress(healed) || parts_->servers.is_undecided(now()) ||
           awaits_lock() || (is_in_test() && !has_load_ended && load.hangs_since(healed - 1s));
  };
  if (!run_while(is_recovering, liveness_bound + 1ms)) return false;
  recovery_ = load.recovery();
  if (now() - healed < liveness_bound) return true;
  if (!run_while(awaits_lock, lock_watch().time_for_slow_waiters())) return false;
  stuck_ = stuck();
  if (const LoadRequest* request = load.failing_since(healed + liveness_bound / 3))
    stalled_request_ = *request;
  return true;
}

/// A large application has many invariants, most of which a run with a few loads leaves alone.
Task<void> DeploymentCluster::check_at_end(Env& env, bool allows_no_items) {
  std::optional<ProbeRunner::KeptConnections> connections;
  if (!host().scenario.programs.only_loads.empty()) {
    connections.emplace(parts_->checker.probes(), env);
    parts_->checker.accept_no_items();
    parts_->checker.probes().accept_missing_keys();
  }
  co_await parts_->invariants.check_at_end(env, allows_no_items);
}

void DeploymentCluster::settle() {
  const Deployment& deployment = parts_->deployment;
  if (deployment.invariants.empty()) {
    const auto is_held = [this] {
      return parts_->conductor || std::ranges::count(host().record.beliefs, never, &Belief::to) > 0;
    };
    if (!deployment.loads.empty()) run_while(is_held, deployment.settle);
    return;
  }
  // A test has already seen items in its runs without faults.
  const bool had_faults_of_test = is_in_test() && !host().record.faults.empty();
  if (had_faults_of_test) run_while([] { return true; }, last_restart() - now());
  const auto check = [this, had_faults_of_test](Env& env) {
    return check_at_end(env, had_faults_of_test);
  };
  world().add("check", check, start_date().value_or(0s));
  run_while([this] { return !parts_->invariants.is_finished(); },
            deployment.settle + longest_check);
}

bool DeploymentCluster::run_after_faults(Duration liveness_bound) {
  if (!parts_ || !finish_membership_changes()) return true;
  const WorldTime healed = now();
  Launcher::run_after_faults(liveness_bound);
  if (!run_while([this] { return is_starting(); }, longest_start - (healed - WorldTime{})))
    return true;
  give_up_if_not_started();
  LoadGenerator& load = parts_->load;
  // Later requests could repair what a fault or a round at the end has left behind.
  const bool ends_load =
      (has_rounds() || host().scenario.programs.traffic == TrafficPattern::ending) &&
      !load.requests().empty();
  if (ends_load) load.stop();
  if (!await_recovery(healed, liveness_bound, ends_load)) return true;
  load.avoid_paused_replicas();
  if (!ends_load && !load.is_finished()) find_starved_client(liveness_bound);
  // The count stops holders in the middle of their work, which an invariant would notice.
  if (declared_permits(host().record) > 0 && parts_->deployment.invariants.empty() &&
      !parts_->conductor) {
    count_permits(liveness_bound);
    load.stop();
    load.abandon();
    return true;
  }
  load.stop();
  Duration timeout{};
  for (const Load& one : parts_->deployment.loads)
    timeout = std::max(timeout, longest_request(one) + 2 * one.interval);
  if (!run_while([&] { return !load.is_finished(); }, timeout)) return true;
  load.abandon();
  settle();
  if (!parts_->conductor) return true;
  parts_->conductor->finish();
  run_while([this] { return !parts_->orders->is_idle(); }, longest_check);
  return true;
}

/// A standby may wait for a lock for ever, but a request may not.
void DeploymentCluster::note_stalled_load(const EventLog& log, WorldTime healed) {
  if (!stalled_request_ || !recovery_.broken_replica.empty()) return;
  const LoadRequest& request = *stalled_request_;
  const bool hangs = request.result == RequestResult::unknown;
  const auto waiter = std::ranges::find_if(log.events, [&](const Event& event) {
    if (!event.unit && !hangs) return false;
    return waited_for_lock(event, log, std::max(healed, request.sent)) ||
           (event.sent >= request.sent &&
            std::ranges::count(stuck_, &event, &locks::LockAttempt::event) > 0);
  });
  if (waiter == log.events.end()) return;
  recovery_ = {true, waiter->client,
               fmt::format("{} no longer succeeds, because {} waits for a lock", request.text,
                           cut(waiter->text, 80))};
}

/// A request that fails closes its connection, so such a load may recover until the next leak.
void DeploymentCluster::note_leaked_lock(const EventLog& log) {
  const Event* const waiter = locks::first_victim_of_leak(log);
  if (waiter == nullptr || !recovery_.broken_replica.empty()) return;
  recovery_ = {true, waiter->client,
               fmt::format("{} failed, because a connection kept the lock after its release",
                           cut(waiter->text, 80))};
}

}  // namespace lockstep::deployment
