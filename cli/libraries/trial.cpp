#include "cli/libraries/trial.hpp"

#include <algorithm>

#include "harness/run.hpp"
#include "programs/workers/worker_lock.hpp"

namespace lockstep {
namespace {

using reports::Answerable;
using reports::LibraryResult;
using workers::Lifetime;

constexpr Duration library_lease = 10s;  // of all programs in data/libraries/
constexpr int short_work = 2;            // seconds

/// Whoever hears of its loss while it works may yet finish first, so the runs differ: 12 to 14 s in
/// the usual three, and the lease is over in all.
int long_work(std::uint64_t seed) {
  constexpr int longest = 15;
  return longest - static_cast<int>(seed % 5);
}

/// Strikes while a client works under the lock: one of its first holds, at any moment of it.
Fault in_hold(std::string kind, std::vector<std::string> targets, Duration lasts, Random& random) {
  Fault fault;
  fault.kind = std::move(kind);
  fault.targets = std::move(targets);
  fault.when.step = "read";
  fault.when.occurrence = static_cast<std::uint32_t>(random.between(1, 2));
  fault.when.after = random.between(Duration::zero(), Duration(1s));
  fault.lasts = lasts;
  return fault;
}

void aim_nothing(Scenario&, Random&) {}

void aim_pause(Scenario& scenario, Random& random) {
  scenario.faults.push_back(in_hold("gc-pause", {"self"}, library_lease * 3 / 2, random));
}

void aim_jump(Scenario& scenario, Random& random) {
  Fault fault = in_hold("clock-jump", node_names(scenario).servers, {}, random);
  fault.amount = library_lease.count();
  scenario.faults.push_back(std::move(fault));
}

void restart(Scenario& scenario, Random& random) {
  scenario.faults.push_back(in_hold("crash", node_names(scenario).servers, 500ms, random));
}

void empty_disk(Scenario& scenario, Random& random) {
  scenario.faults.push_back(in_hold("state-loss", node_names(scenario).servers, 500ms, random));
}

void aim_cut(Scenario& scenario, Random& random) {
  Fault fault = in_hold("partition", {"self"}, library_lease * 3 / 2, random);
  for (const std::string& server : node_names(scenario).servers) fault.targets.push_back(server);
  fault.detail = "pair";
  scenario.faults.push_back(std::move(fault));
}

/// For the whole run: a fifth of the packets lost, the others up to 300 ms late.
void bad_network(Scenario& scenario, Random&) {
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

void aim_crash(Scenario& scenario, Random& random) {
  scenario.faults.push_back(in_hold("crash", {"self"}, 1s, random));
}

Remedy of_library(Lifetime) {
  return {Answerable::library, "other libraries exclude here"};
}
Remedy of_nobody(Lifetime) {
  return {Answerable::nobody,
          "who stands still can't see that the lock is lost: have the resource refuse old fencing "
          "tokens"};
}
Remedy of_work(Lifetime lifetime) {
  if (lifetime != Lifetime::lease) return of_library(lifetime);
  return {Answerable::user, "ask for a lease that is longer than the work, or extend it meanwhile"};
}
Remedy of_clock(Lifetime) {
  return {Answerable::service,
          "this server ends leases by its wall clock: let NTP slew it, and never step it"};
}
Remedy of_restart(Lifetime lifetime) {
  if (lifetime != Lifetime::connection) return of_library(lifetime);
  return {Answerable::user,
          "the lock ended with the connection: write in the transaction or by the "
          "connection that holds it"};
}
Remedy of_disk(Lifetime) {
  return {Answerable::service, "the lock was on that disk alone: use several servers"};
}
Remedy of_cut(Lifetime lifetime) {
  if (lifetime == Lifetime::lease) return of_library(lifetime);
  return {Answerable::library,
          "its clock could tell it when the lock ends: it has to say so before that"};
}

Remedy of_crash(Lifetime lifetime) {
  if (lifetime != Lifetime::nothing) return of_library(lifetime);
  return {Answerable::library,
          "what a dead holder left has to be removed by hand: other libraries' locks end by "
          "themselves"};
}

}  // namespace

const std::vector<LibraryTrial>& library_trials() {
  static const std::vector<LibraryTrial> trials{
      {"none", "nothing happens", false, false, aim_nothing, of_library},
      {"pause", "the holder stands still for 15 s", false, false, aim_pause, of_nobody},
      {"work", "the work takes longer than the lease", false, true, aim_nothing, of_work},
      {"clock", "the server's clock jumps 10 s ahead", true, false, aim_jump, of_clock},
      {"restart", "the server is killed, and starts again", true, true, restart, of_restart},
      {"disk", "the server comes back with an empty disk", true, true, empty_disk, of_disk},
      {"cut", "the holder can't reach the server for 15 s", true, true, aim_cut, of_cut},
      {"network", "messages are lost or late", true, false, bad_network, of_library},
      {"crash", "the holder is killed, and starts again", false, false, aim_crash, of_crash}};
  return trials;
}

const LibraryTrial* find_library_trial(std::string_view code) {
  const auto& trials = library_trials();
  const auto at = std::ranges::find(trials, code, &LibraryTrial::code);
  return at == trials.end() ? nullptr : &*at;
}

Scenario trial_of(const workers::Library& library, const LibraryTrial& trial, std::uint64_t seed) {
  // Where nobody renews a lease, long work is a trial of its own.
  const bool renewed = library.lifetime != Lifetime::lease;
  const bool is_long = trial.outlasts_lease && (renewed || !trial.needs_service);
  Scenario scenario;
  scenario.lock = scenario.workload = worker_lock;
  scenario.lock_settings.put("command", library.command(is_long ? long_work(seed) : short_work));
  scenario.lock_settings.put("service", library.service);
  scenario.lock_settings.put("lease", library_lease);
  scenario.clients = 2;
  scenario.duration = 50s;
  scenario.seed = seed;
  fill_defaults(scenario);
  Random random(seed, "library");
  trial.aim(scenario, random);
  return scenario;
}

namespace {

const Verdict* violated_verdict(const Outcome& outcome, std::string_view property) {
  for (const Verdict& verdict : outcome.verdicts) {
    if (verdict.property == property && verdict.status == Status::violated) return &verdict;
  }
  return nullptr;
}

/// Who held the lock as somebody else was given it.
const Belief* first_loser(const Record& record) {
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

/// Before it wrote what it shouldn't have, afterwards, or not at all.
std::string_view when_told(const Record& record, const Belief& loser) {
  if (loser.end == BeliefEnd::crashed) return "in time";  // its program ended by that
  if (loser.end == BeliefEnd::told) {
    return wrote_between(record, loser.process, loser.from, loser.to) ? "late" : "in time";
  }
  const auto answer = std::ranges::find_if(record.history, [&loser](const Op& op) {
    return op.process == loser.process && op.f == "release" && op.time >= loser.to &&
           op.type != OpType::invoke;
  });
  return answer != record.history.end() && answer->type == OpType::fail ? "late" : "never";
}

}  // namespace

reports::LibraryCell judged(const Outcome& outcome) {
  reports::LibraryCell cell;
  cell.seed = outcome.scenario.seed;
  if (!outcome.gave_up.empty() || !outcome.failure.empty()) {
    cell.result = LibraryResult::undecided;
    cell.sentence = outcome.failure + outcome.gave_up;
    return cell;
  }
  if (outcome.record.faults.size() < outcome.scenario.faults.size()) {
    cell.result = LibraryResult::undecided;
    cell.sentence = "nobody held the lock long enough to be struck";
    return cell;
  }
  const Verdict* const two = violated_verdict(outcome, "belief-exclusion");
  const Verdict* const lost = violated_verdict(outcome, "no-lost-update");
  const Verdict* const still = violated_verdict(outcome, "deadlock-freedom");
  cell.result = lost    ? LibraryResult::update_lost
                : two   ? LibraryResult::two_held
                : still ? LibraryResult::stands_still
                        : LibraryResult::excludes;
  const Verdict* const worst = two ? two : lost ? lost : still;
  if (worst) cell.sentence = worst->explanation;
  if (const Belief* loser = first_loser(outcome.record)) {
    cell.told = when_told(outcome.record, *loser);
  }
  return cell;
}

}  // namespace lockstep
