#include "cli/libraries/trial.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "formats/text/shell_word.hpp"
#include "harness/run.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/worker_lock.hpp"

namespace lockstep {
namespace {

using deployment::Lifetime;
using reports::LibraryResult;
using reports::ResponsibleParty;

constexpr Duration library_lease = 10s;  // used by all programs in data/libraries/
constexpr int short_work = 2;            // seconds
constexpr int failover_work = 8;         // longer than a failover, and shorter than the lease

/// Seconds of work that outlast the lease: 12 to 14 for the three default seeds. The length varies,
/// because a client that is notified of a lost lock may still finish its work first.
int long_work(std::uint64_t seed) {
  constexpr int longest = 15;
  return longest - static_cast<int>(seed % 5);
}

/// A fault at a random time during one of a client's first two holds.
Fault fault_during_hold(std::string kind, std::vector<std::string> targets, Duration lasts,
                        Random& random) {
  Fault fault;
  fault.kind = std::move(kind);
  fault.targets = std::move(targets);
  fault.when.step = "read";
  fault.when.occurrence = static_cast<std::uint32_t>(random.between(1, 2));
  fault.when.after = random.between(Duration::zero(), Duration(1s));
  fault.lasts = lasts;
  return fault;
}

void add_no_fault(Scenario&, Random&) {}

void add_client_pause(Scenario& scenario, Random& random) {
  scenario.faults.push_back(fault_during_hold("gc-pause", {"self"}, library_lease * 3 / 2, random));
}

void add_server_clock_jump(Scenario& scenario, Random& random) {
  Fault fault = fault_during_hold("clock-jump", node_names(scenario).servers, {}, random);
  fault.amount = library_lease.count();
  scenario.faults.push_back(std::move(fault));
}

void add_server_restart(Scenario& scenario, Random& random) {
  scenario.faults.push_back(
      fault_during_hold("crash", node_names(scenario).servers, 500ms, random));
}

void add_server_state_loss(Scenario& scenario, Random& random) {
  scenario.faults.push_back(
      fault_during_hold("state-loss", node_names(scenario).servers, 500ms, random));
}

void add_client_partition(Scenario& scenario, Random& random) {
  Fault fault = fault_during_hold("partition", {"self"}, library_lease * 3 / 2, random);
  for (const std::string& server : node_names(scenario).servers) fault.targets.push_back(server);
  fault.detail = "pair";
  scenario.faults.push_back(std::move(fault));
}

/// For the whole run, drops 20% of the packets and delays the others by up to 300 ms.
void add_loss_and_delay(Scenario& scenario, Random&) {
  const NodeNames names = node_names(scenario);
  for (const std::string& client : names.clients) {
    for (const std::string& server : names.servers) {
      Fault loss;
      loss.kind = "loss";
      loss.targets = {client, server};
      loss.amount = 200'000;
      Fault delay = loss;
      delay.kind = "delay";
      delay.amount = Duration(300ms).count();
      scenario.faults.push_back(std::move(loss));
      scenario.faults.push_back(std::move(delay));
    }
  }
}

void add_client_crash(Scenario& scenario, Random& random) {
  scenario.faults.push_back(fault_during_hold("crash", {"self"}, 1s, random));
}

/// The leader fails during the first hold. A leader that replicates asynchronously has lost its
/// followers before. Of independent servers, one is replaced by a server that knows nothing.
void add_failover(Scenario& scenario, Random& random) {
  const std::vector<ServerGroup> groups = server_groups_of(scenario);
  if (groups.empty()) return;  // The run will say what is wrong with the deployment.
  const ServerGroup& group = groups.front();
  const std::string leader = group.name + ":leader";
  Fault failure = group.has_leader_pattern
                      ? fault_during_hold("power-loss", {leader}, library_lease, random)
                      : fault_during_hold("state-loss", {group.nodes.front()}, 500ms, random);
  failure.when.occurrence = 1;
  if (!group.keeps_grants) {
    scenario.faults.push_back({.kind = "partition",
                               .targets = {leader, group.name + ":all"},
                               .when = {.step = std::string(ready_step)},
                               .lasts = library_lease,
                               .detail = "pair"});
  }
  scenario.faults.push_back(std::move(failure));
}

/// The programs may be in a home directory whose name has spaces.
std::string quoted_command(const deployment::Library& library, int work) {
  std::string command = library.command(work);
  const std::string path =
      library.file.ends_with(".java") ? library.build_directory() : library.file;
  return command.replace(command.find(path), path.size(), shell_word(path));
}

Scenario worker_scenario(const deployment::Library& library, int work) {
  Scenario scenario;
  scenario.lock = scenario.workload = worker_lock;
  scenario.lock_settings.put("command", quoted_command(library, work));
  scenario.lock_settings.put("service", library.service);
  return scenario;
}

/// Independent servers if the library needs several, and otherwise its service's cluster.
Scenario scenario_with_several_servers(deployment::Library library, int work) {
  const std::string name = quoted_command(library, work);
  deployment::DeploymentSource source{.text = {},
                                      .directory = std::filesystem::current_path(),
                                      .services = library.failover,
                                      .command = name};
  if (library.servers > 1) {
    source.services = fmt::format("{}x {}", library.servers, library.service);
  } else if (!library.own_cluster.empty()) {
    // The paths in that text are relative to the library's directory.
    library.file = std::filesystem::absolute(library.file);
    source.text = library.own_cluster;
    source.directory = std::filesystem::path(library.file).parent_path();
    source.command = quoted_command(library, work);
  }
  return deployment::scenario_of(source, name);
}

Remedy library_bug_remedy(Lifetime) {
  return {ResponsibleParty::library, "other libraries provide mutual exclusion in this case"};
}
Remedy pause_remedy(Lifetime) {
  return {ResponsibleParty::nobody,
          "a paused client cannot detect that it has lost the lock, so make the resource reject "
          "old fencing tokens"};
}
Remedy long_work_remedy(Lifetime lifetime) {
  if (lifetime != Lifetime::lease) return library_bug_remedy(lifetime);
  return {ResponsibleParty::user,
          "request a lease that is longer than the work, or renew it during the work"};
}
Remedy clock_jump_remedy(Lifetime) {
  return {ResponsibleParty::service,
          "leases expire by the wall clock, so let NTP slew the clock and never step it"};
}
Remedy restart_remedy(Lifetime lifetime) {
  if (lifetime != Lifetime::connection) return library_bug_remedy(lifetime);
  return {ResponsibleParty::user,
          "the lock is released when its connection closes, so write through the connection or "
          "transaction that holds it"};
}
Remedy state_loss_remedy(Lifetime) {
  return {ResponsibleParty::service, "the only copy of the lock was lost, so use several servers"};
}
Remedy partition_remedy(Lifetime lifetime) {
  if (lifetime == Lifetime::lease) return library_bug_remedy(lifetime);
  return {ResponsibleParty::library,
          "the library could use a timer to notify the holder before the lock expires"};
}

Remedy failover_remedy(Lifetime) {
  return {ResponsibleParty::service,
          "the lock can be lost in a failover, so make the resource check fencing tokens"};
}

Remedy crash_remedy(Lifetime lifetime) {
  if (lifetime != Lifetime::nothing) return library_bug_remedy(lifetime);
  return {ResponsibleParty::library,
          "a crashed holder's lock must be removed manually, while other libraries release it "
          "automatically"};
}

}  // namespace

const std::vector<LibraryTrial>& library_trials() {
  static const std::vector<LibraryTrial> trials{
      {"none", "no-fault", "no fault occurs", false, false, add_no_fault, library_bug_remedy},
      {"pause", "client-pause", "the holder is paused for 15 s", false, false, add_client_pause,
       pause_remedy},
      {"work", "long-work", "the work takes longer than the lease", false, true, add_no_fault,
       long_work_remedy},
      {"clock", "server-clock-forward", "the server's clock jumps 10 s ahead", true, false,
       add_server_clock_jump, clock_jump_remedy},
      {"restart", "server-restart", "the server crashes and restarts", true, true,
       add_server_restart, restart_remedy},
      {"disk", "server-state-loss", "the server restarts with an empty disk", true, true,
       add_server_state_loss, state_loss_remedy},
      {"cut", "client-partition", "the holder cannot reach the server for 15 s", true, true,
       add_client_partition, partition_remedy},
      {"network", "loss-and-delay", "messages are lost or delayed", true, false, add_loss_and_delay,
       library_bug_remedy},
      {"crash", "client-crash", "the holder crashes and restarts", false, false, add_client_crash,
       crash_remedy},
      {"failover", "failover", "a server fails and another takes over", true, false, add_failover,
       failover_remedy, true}};
  return trials;
}

bool LibraryTrial::applies_to(const deployment::Library& library) const {
  if (needs_cluster) {
    return library.servers > 1 || !library.failover.empty() || !library.own_cluster.empty();
  }
  return !needs_service || library.service != "none";
}

const LibraryTrial* find_library_trial(std::string_view word) {
  // The names in `lockstep list faults`, and the matrix's columns that one trial combines.
  constexpr std::pair<std::string_view, std::string_view> aliases[] = {
      {"gc-pause", "pause"},         {"process-pause", "pause"}, {"clock-jump", "clock"},
      {"state-loss", "disk"},        {"partition", "cut"},       {"loss", "network"},
      {"delay", "network"},          {"power-loss", "failover"}, {"slow-network", "network"},
      {"loss-with-retry", "network"}};
  for (const auto& [alias, code] : aliases) {
    if (word == alias) word = code;
  }
  for (const LibraryTrial& trial : library_trials()) {
    if (word == trial.code || word == trial.name) return &trial;
  }
  return nullptr;
}

Scenario trial_scenario(const deployment::Library& library, const LibraryTrial& trial,
                        std::uint64_t seed) {
  // If the library does not renew its lease, only the "work" trial uses long work.
  const bool renewed = library.lifetime != Lifetime::lease;
  const bool is_long = trial.outlasts_lease && (renewed || !trial.needs_service);
  const int work = trial.needs_cluster ? failover_work : is_long ? long_work(seed) : short_work;
  Scenario scenario = trial.needs_cluster || library.servers > 1
                          ? scenario_with_several_servers(library, work)
                          : worker_scenario(library, work);
  scenario.lock_settings.put("lease", library_lease);
  scenario.clients = 2;
  scenario.duration = trial.needs_cluster ? 20s : 50s;
  scenario.seed = seed;
  fill_defaults(scenario);
  Random random(seed, "library");
  trial.add_faults(scenario, random);
  return scenario;
}

namespace {

const Verdict* violated_verdict(const Outcome& outcome, std::string_view property) {
  for (const Verdict& verdict : outcome.verdicts) {
    if (verdict.property == property && verdict.status == Status::violated) return &verdict;
  }
  return nullptr;
}

/// The first hold during which another client acquired the same lock; null if there is none.
const Belief* first_displaced_hold(const Record& record) {
  for (const Belief& late : record.beliefs) {
    for (const Belief& early : record.beliefs) {
      const bool rivals = early.process != late.process && early.lock == late.lock;
      if (rivals && early.from < late.from && late.from < early.to) return &early;
    }
  }
  return nullptr;
}

bool wrote_between(const Record& record, std::int64_t process, WorldTime from, WorldTime to) {
  return std::ranges::any_of(record.resource, [&](const ResourceEvent& event) {
    return event.process == process && event.access.write && event.access.accepted &&
           event.at > from && event.at < to;
  });
}

/// When the client learned that it had lost the lock: before it wrote, afterwards, or never.
reports::LossNotice loss_notification(const Record& record, const Belief& displaced) {
  using reports::LossNotice;
  if (displaced.end == BeliefEnd::crashed)
    return LossNotice::in_time;  // the loss ended its program
  if (displaced.end == BeliefEnd::told) {
    return wrote_between(record, displaced.process, displaced.from, displaced.to)
               ? LossNotice::late
               : LossNotice::in_time;
  }
  const auto answer = std::ranges::find_if(record.history, [&displaced](const Op& op) {
    return op.process == displaced.process && op.f == "release" && op.time >= displaced.to &&
           op.type != OpType::invoke;
  });
  return answer != record.history.end() && answer->type == OpType::fail ? LossNotice::late
                                                                        : LossNotice::never;
}

}  // namespace

reports::LibraryCell cell_for_outcome(const Outcome& outcome) {
  reports::LibraryCell cell;
  cell.seed = outcome.scenario.seed;
  if (!outcome.gave_up.empty() || !outcome.failure.empty()) {
    cell.result = LibraryResult::undecided;
    cell.sentence = outcome.failure + outcome.gave_up;
    return cell;
  }
  if (outcome.record.faults.size() < outcome.scenario.faults.size()) {
    cell.result = LibraryResult::undecided;
    cell.sentence = "the fault was not injected, because no client held the lock long enough";
    return cell;
  }
  const Verdict* const two = violated_verdict(outcome, "belief-exclusion");
  const Verdict* const lost = violated_verdict(outcome, "no-lost-update");
  const Verdict* const stuck = violated_verdict(outcome, "deadlock-freedom");
  cell.result = lost    ? LibraryResult::update_lost
                : two   ? LibraryResult::two_held
                : stuck ? LibraryResult::deadlock
                        : LibraryResult::excludes;
  const Verdict* const worst = two ? two : lost ? lost : stuck;
  if (worst) cell.sentence = worst->explanation;
  if (const Belief* displaced = first_displaced_hold(outcome.record)) {
    cell.notified = loss_notification(outcome.record, *displaced);
  }
  return cell;
}

}  // namespace lockstep
