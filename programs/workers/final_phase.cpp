// The part of WorkerCluster that supplies rivals, and that follows the waiters after the faults. If
// the programs print no `wants` lines, it writes the lines that they would have printed.
#include <fmt/core.h>

#include <algorithm>
#include <ranges>

#include "checker/usage/abandoned_keys.hpp"
#include "core/scenario.hpp"
#include "programs/workers/worker_cluster.hpp"

namespace lockstep::workers {
namespace {

constexpr Duration time_between_looks = 100ms;
/// A client that sends no attempt for this long has given up, until its next one.
constexpr Duration longest_time_between_attempts = 2s;

/// `never` if the client holds the lock now.
WorldTime end_of_last_hold(const Record& record, const std::string& client,
                           const std::string& lock) {
  WorldTime end{};
  for (const Belief& hold : record.beliefs) {
    if (hold.lock == lock && record.processes.at(static_cast<std::size_t>(hold.process)) == client)
      end = std::max(end, hold.to);
  }
  return end;
}

/// Whether a client has lately asked for a lock after its last hold, which was before the faults
/// ended. The holds of other locks must not end such a run, because this one may be stuck.
bool has_unserved_attempt(const Waits& waits, const Record& record, WorldTime now) {
  constexpr Duration longest_round_of_attempts = 10s;
  std::map<std::string_view, WorldTime> free_since;
  for (const Belief& hold : record.beliefs) {
    WorldTime& since = free_since[hold.lock];
    since = hold.from > record.healed_at ? never : std::max(since, hold.to);
  }
  const std::set<std::string> clients(record.processes.begin(), record.processes.end());
  return std::ranges::any_of(waits.uses(), [&](const auto& use) {
    const WorldTime since = std::max(free_since[use.first], now - longest_round_of_attempts);
    return std::ranges::any_of(clients, [&](const std::string& client) {
      const std::vector<const Event*> attempts = waits.attempts(client, use.first, since, now);
      // A client that gets the key and reports no hold has found its job done.
      return !attempts.empty() &&
             std::ranges::none_of(attempts.back()->locks, [](const LockOperation& one) {
               return one.kind == LockOperation::Kind::acquire && one.succeeded;
             });
    });
  });
}

}  // namespace

Task<bool> WorkerCluster::wait_until_needed(Env& env) {
  while (rivals_->is_open()) {
    co_await env.sleep_for(RivalSupply::tick);
    auto& node = static_cast<sim::Node&>(env);
    if (!starvation_.holds_back(node) && rivals_->may_start(env.id(), now())) co_return true;
  }
  co_return false;
}

bool WorkerCluster::awaits_hold() const {
  const ProgramRun& programs = host_->scenario.programs;
  return programs.must_be_held_again() && !host_->record.faults.empty() &&
         !was_held_after_faults(host_->record, programs.turns == LockTurns::kept);
}

bool WorkerCluster::run_after_faults(Duration) {
  const LockAttempts& saved = host_->scenario.programs.attempts;
  if (world_ == nullptr || saved.empty()) return false;
  // An edit of the program may have changed its requests since the scenario was saved.
  waits_.set_uses(joined(saved, learn_lock_uses(host_->record, events_.log())));
  follow_waiters();
  return false;
}

void WorkerCluster::follow_waiters() {
  for (auto& [id, client] : clients_) {
    // A crashed node is up again before its program is. Nothing would end a wait of the old one.
    const sim::Node& node = world_->node(id);
    if (node.state() == sim::NodeState::up && node.incarnation() == client.incarnation)
      note_wait(client, false);
  }
  world_->call_at(now() + time_between_looks, [this] { follow_waiters(); });
}

std::optional<WorkerCluster::LearnedWait> WorkerCluster::wait_of(const Client& client) const {
  const std::string& name = client.seen.name;
  const bool waits_for_file = programs_.activity_of(client.seen.node).waits_for_file_lock;
  const std::string* const file_lock =
      waits_for_file ? lock_attempted_by(client.next_file_call, waits_.uses()) : nullptr;
  std::optional<LearnedWait> newest;
  for (const auto& [lock, use] : waits_.uses()) {
    const WorldTime since = std::max(client.started, end_of_last_hold(host_->record, name, lock));
    if (since == never) continue;
    const std::vector<const Event*> attempts = waits_.attempts(name, lock, since, now());
    // Peers that send datagrams show no attempts. The runs without faults show that they make some.
    const bool is_invisible = use.attempts.empty() && waits_.uses().size() == 1 && awaits_hold();
    if (file_lock == &lock || is_invisible) return LearnedWait{lock, since, now(), true};
    if (attempts.empty() || (newest && newest->last > attempts.back()->sent)) continue;
    newest = {lock, attempts.front()->sent, attempts.back()->sent, false};
  }
  if (!newest) return std::nullopt;
  newest->is_blocked = waits_.is_blocked(name, now());
  const bool goes_on = newest->is_blocked || now() - newest->last < longest_time_between_attempts;
  return goes_on ? newest : std::nullopt;
}

void WorkerCluster::note_wait(Client& client, bool is_exiting) {
  using Kind = ProtocolMessage::Kind;
  if (!has_learned_waits() || !client.session || kinds_seen_.contains(Kind::wants)) return;
  waits_.catch_up();
  sim::Node& node = world_->node(client.seen.node);
  const std::optional<LearnedWait> wait = wait_of(client);
  const auto give_up = [&] {
    const std::string lock = client.session->oldest_want().lock;
    if (lock.empty()) return;
    client.session->apply({.kind = Kind::failed, .lock = lock}, 0);
    locks_.reported(lock).on_refusal(node);
  };
  if (!wait || wait->lock != client.session->oldest_want().lock) give_up();
  if (!wait) return stop_if_idle(client);
  if (client.session->oldest_want().lock.empty())
    client.session->apply({.kind = Kind::wants, .lock = wait->lock}, 0);
  locks::WatchedLock& lock = locks_.reported(wait->lock);
  lock.on_attempt(node);
  lock.waiters[node.id()] = {wait->first, wait->last, wait->is_blocked};
  if (is_exiting) give_up();
}

/// Without a `wants` line, only silence after its release shows that a rival can be stopped.
void WorkerCluster::stop_if_idle(const Client& client) {
  sim::Node& node = world_->node(client.seen.node);
  if (!starvation_.holds_back(node) || !client.session->open_holds().empty()) return;
  const EventLog& log = events_.log();
  // A peer may be the one that grants the lock.
  if (uses_datagrams_ ||
      std::ranges::count(log.connections, node.name(), &ObservedConnection::server) > 0)
    return;
  const auto last = std::ranges::find_if(std::views::reverse(log.events), [&](const Event& event) {
    return event.client == node.name() && event.protocol != Protocol::output && !is_preamble(event);
  });
  const bool has_released = last != log.events.rend() && last->sent >= client.last_release &&
                            finished_at(*last, log) <= now() - time_between_looks &&
                            !last->result.is_error();
  if (has_released) starvation_.stop(node);
}

std::vector<locks::UnfinishedClient> WorkerCluster::unfinished_clients() const {
  std::vector<locks::UnfinishedClient> unfinished;
  for (const auto& [node, client] : clients_) {
    if (client.finished || world_ == nullptr) continue;
    if (!world_->node(node).alive()) continue;
    unfinished.push_back(client.seen);
    if (client.session) {
      const WorkerSession::Want want = client.session->oldest_want();
      unfinished.back().wanted_lock = want.lock;
      unfinished.back().wanted_since = want.since;
    }
    unfinished.back().activity = programs_.activity_of(node);
  }
  return unfinished;
}

LockKeys WorkerCluster::lock_keys() const {
  waits_.catch_up();
  return {host_->record, waits_.conditional_keys()};
}

std::vector<SuspectedWait> WorkerCluster::suspected_waits(const LockKeys& keys,
                                                          WorldTime recently) const {
  const bool prints_wants = kinds_seen_.contains(ProtocolMessage::Kind::wants);
  return locks::find_waiters(
      {host_->record, waits_, keys, now(), recently, last_holds_line_, prints_wants},
      unfinished_clients());
}

bool WorkerCluster::has_unserved_waiter() const {
  if (has_crashed_in_test()) return false;
  if (awaits_hold()) return true;
  const WorldTime healed = host_->record.healed_at;
  // A client that prints `wants` and `failed` in turns is between two attempts most of the time.
  if (locks_.has_unserved_report(healed) && !unfinished_clients().empty()) return true;
  const Record& record = host_->record;
  if (has_learned_waits() && has_unserved_attempt(waits_, record, now())) return true;
  if (!record.beliefs.empty() && !abandoned_keys(record, events_.log(), now()).empty()) return true;
  const Duration lease = host_->scenario.lock_settings.duration("lease");
  return !suspected_waits(lock_keys(), now() - lease).empty();
}

/// These clients may be starved or deadlocked, but the run cannot show it.
void WorkerCluster::warn_about_waiting(const Record& record) {
  if (!record.suspected_waits.empty() || record.beliefs.empty() || has_learned_waits()) return;
  const std::vector<locks::UnfinishedClient> clients = unfinished_clients();
  const Belief& last = record.beliefs.back();
  if (!locks::acquired_after_faults(record)) {
    const bool is_held = std::ranges::count(record.beliefs, BeliefEnd::run_ended, &Belief::end) > 0;
    if (clients.empty() || is_held || kinds_seen_.contains(ProtocolMessage::Kind::wants)) return;
    problems_.warnings.push_back(fmt::format(
        "no lock was acquired after {} s, although {} was still running. It may be idle or "
        "deadlocked: print `wants` lines to find out",
        to_text(last.from), clients.front().name));
  }
}

}  // namespace lockstep::workers
