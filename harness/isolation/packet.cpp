#include "harness/isolation/packet.hpp"

#include <cereal/cereal.hpp>
#include <cereal/types/chrono.hpp>
#include <optional>
#include <utility>

// This archive checks every length against the input, which a crashing child may have truncated.
#include "backends/raft/encoding.hpp"
#include "core/datagram_log.hpp"

namespace lockstep {

// cereal finds these functions by argument-dependent lookup. The structured bindings stop compiling
// when a field is added, so that no field is forgotten.

template <class Archive>
void serialize(Archive& archive, Evidence& evidence) {
  auto& [at, who, text, op, source, sort] = evidence;
  archive(at, who, text, op, source.of, source.index, sort);
}

template <class Archive>
void serialize(Archive& archive, Verdict& verdict) {
  auto& [property, status, claimed, explanation, witness, at, tried, breach, tested] = verdict;
  archive(property, status, claimed, explanation, witness, at, tried, tested);
  archive(breach.kind, breach.first, breach.second);
}

template <class Archive>
void serialize(Archive& archive, ProgramError& error) {
  auto& [node, server, ending, text, at, count, fatal, signal] = error;
  archive(node, server, ending, text, at, count, fatal, signal);
}

template <class Archive>
void serialize(Archive& archive, Stats& stats) {
  auto& [events, messages, simulated, holds, faults_in_hold, long_holds, takeovers, shared_holds,
         uncontended] = stats;
  archive(events, messages, simulated, holds, faults_in_hold, long_holds, takeovers, shared_holds,
          uncontended);
}

template <class Archive>
void serialize(Archive& archive, Trigger& trigger) {
  auto& [at, step, client, occurrence, after] = trigger;
  archive(at, step, client, occurrence, after);
}

template <class Archive>
void serialize(Archive& archive, Fault& fault) {
  auto& [kind, targets, when, lasts, amount, detail] = fault;
  archive(kind, targets, when, lasts, amount, detail);
}

template <class Archive>
void serialize(Archive& archive, NetworkProfile& network) {
  auto& [latency_min, latency_max, tail, tail_max, loss, duplicates, reordering, reorder_by] =
      network;
  archive(latency_min, latency_max, tail, tail_max, loss, duplicates, reordering, reorder_by);
}

template <class Archive>
void serialize(Archive& archive, Settings::Entry& entry) {
  auto& [name, value] = entry;
  archive(name, value);
}

template <class Archive>
void save(Archive& archive, const Settings& settings) {
  archive(settings.entries());
}

template <class Archive>
void load(Archive& archive, Settings& settings) {
  std::vector<Settings::Entry> entries;
  archive(entries);
  for (Settings::Entry& entry : entries) settings.put(entry.name, std::move(entry.value));
}

template <class Archive>
void serialize(Archive& archive, Reseed& reseed) {
  auto& [at, seed] = reseed;
  archive(at, seed);
}

template <class Archive>
void serialize(Archive& archive, ChildRequest& request) {
  auto& [lock, lock_settings, workload, workload_settings, resource, clients, duration, seed,
         network, step_max, faults, programs] = request.scenario;
  archive(lock, lock_settings, workload, workload_settings, resource, clients, duration, seed,
          network, step_max, faults);
  RunOptions& options = request.options;
  archive(options.judge, options.property, options.reseed, options.horizon);
}

template <class Archive>
void serialize(Archive& archive, OpValue& value) {
  auto& [held] = value;
  archive(held);
}

template <class Archive>
void serialize(Archive& archive, Op& op) {
  auto& [index, time, process, type, f, key, value, owner, token, error] = op;
  archive(index, time, process, type, f, key, value, owner, token, error);
}

template <class Archive>
void serialize(Archive& archive, Belief& belief) {
  auto& [process, lock, owner, token, section, op, from, to, end, shared, holder, has_deadline,
         permits] = belief;
  archive(process, lock, owner, token, section, op, from, to, end, shared, holder, has_deadline,
          permits);
}

template <class Archive>
void serialize(Archive& archive, ServiceEvent& event) {
  auto& [at, server, lock, change, owner, holder, by, shared, head_start] = event;
  archive(at, server, lock, change, owner, holder, by, shared, head_start);
}

template <class Archive>
void serialize(Archive& archive, QueueEvent& event) {
  auto& [at, lock, owner, waiter, joined, by] = event;
  archive(at, lock, owner, waiter, joined, by);
}

template <class Archive>
void serialize(Archive& archive, ResourceAccess& access) {
  auto& [resource, by, section, token, write, accepted, value, version, based_on, refusal] = access;
  archive(resource, by, section, token, write, accepted, value, version, based_on, refusal);
}

template <class Archive>
void serialize(Archive& archive, ResourceEvent& event) {
  auto& [at, process, access, basis_unknown] = event;
  archive(at, process, access, basis_unknown);
}

template <class Archive>
void serialize(Archive& archive, FaultSpan& span) {
  auto& [fault, kind, targets, text, from, to] = span;
  archive(fault, kind, targets, text, from, to);
}

template <class Archive>
void serialize(Archive& archive, NodeSpan& span) {
  auto& [node, state, from] = span;
  archive(node, state, from);
}

template <class Archive>
void serialize(Archive& archive, LedSpan& span) {
  auto& [server, term, from, to] = span;
  archive(server, term, from, to);
}

template <class Archive>
void serialize(Archive& archive, TurnedAwaySpan& span) {
  auto& [process, server, from, to] = span;
  archive(process, server, from, to);
}

template <class Archive>
void serialize(Archive& archive, SentDatagram& sent) {
  auto& [at, from, to, kind, occurrence, fingerprint, transit, transit_of_copy, is_late,
         met_partition] = sent;
  archive(at, from, to, kind, occurrence, fingerprint, transit, transit_of_copy, is_late,
          met_partition);
}

template <class Archive>
void serialize(Archive& archive, Record& record) {
  auto& [history, beliefs, service, quorum, queue, queue_is_told, resource, faults, nodes, leaders,
         turned_away, processes, healed_at, ended_at, grants_expire, suspected_waits, claims,
         grant_timeout, application, cluster, events, starvation, permit_leak, were_permits_counted,
         datagrams] = record;
  archive(history, beliefs, service, quorum, queue, queue_is_told, resource, faults, nodes, leaders,
          turned_away, processes, healed_at, ended_at, grants_expire, grant_timeout);
  static_assert(std::is_trivially_copyable_v<Claims>);
  archive(cereal::binary_data(&claims, sizeof(claims)));
  if constexpr (Archive::is_loading::value) {
    auto log = std::make_shared<DatagramLog>();
    archive(log->sent);
    if (!log->sent.empty()) datagrams = std::move(log);
  } else {
    const DatagramLog none;
    archive((datagrams ? *datagrams : none).sent);
  }
}

template <class Archive>
void serialize(Archive& archive, ChildReply& reply) {
  Outcome& outcome = reply.outcome;
  archive(outcome.failure, outcome.gave_up, outcome.diverged, outcome.digest, outcome.stats,
          outcome.program_errors, outcome.verdicts, outcome.record, reply.can_go_on);
}

std::string packed(const ChildRequest& request) {
  return raft::to_bytes(request);
}

std::string packed(const ChildReply& reply) {
  return raft::to_bytes(reply);
}

std::optional<ChildRequest> unpack_request(const std::string& bytes) {
  return raft::from_bytes<ChildRequest>(bytes);
}

std::optional<ChildReply> unpack_reply(const std::string& bytes) {
  return raft::from_bytes<ChildReply>(bytes);
}

}  // namespace lockstep
