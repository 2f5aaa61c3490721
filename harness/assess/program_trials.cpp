#include "harness/assess/program_trials.hpp"

#include <algorithm>

#include "harness/assess/plan.hpp"
#include "harness/injection/aim.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

constexpr Allowance expires = Allowance::lease_expires;
constexpr Allowance loses_grant = Allowance::grant_is_lost;

constexpr Condition pause{"pause", "client pauses", expires};
constexpr Condition brief_pause{"pause", "pauses between commands", Allowance::nothing,
                                Variation::between_commands};
constexpr Condition sigterm{"sigterm", "SIGTERM"};
constexpr Condition release_race{"release-race", "a release racing with a renewal"};
constexpr Condition long_work{"long-work", "work longer than the lease", expires};
constexpr Condition partition{"partition", "partitions", expires};
constexpr Condition connection_reset{"connection-reset", "connection resets", expires};
constexpr Condition reset_ending_grant{"connection-reset", "connection resets", loses_grant};
constexpr Condition redis_error{"redis-error", "Redis errors", expires};
constexpr Condition state_loss{"state-loss", "server state loss", loses_grant};
constexpr Condition server_restart{"server-restart", "server restarts", loses_grant};
constexpr Condition server_clock{"server-clock-jump", "server clock jumps", loses_grant};
/// Locks that compare timestamps are a legitimate design, and no program says whether it is one.
constexpr Condition client_clock{"client-clock-jump", "client clock jumps", loses_grant};

constexpr Duration restart_time = 1s;
/// Each round tries this many of the commands. Later rounds continue with the next ones.
constexpr std::size_t commands_per_round = 12;

class TrialMaker {
 public:
  TrialMaker(const Profile& profile, const LockType& type, std::uint64_t repetition)
      : profile_(profile),
        repetition_(repetition),
        lease_(type.lease),
        has_lease_(type.lease_is_known),
        hold_(profile.holds.at(repetition % std::min<std::size_t>(profile.holds.size(), 4))),
        work_(hold_.to - hold_.from),
        beyond_lease_(rounded(lease_ * 11 / 10 + std::min(work_, lease_) + 1s)),
        nodes_(node_names(profile.scenario)) {
    const std::size_t count = profile.commands.size();
    for (std::size_t i = 0; i < std::min(count, commands_per_round); ++i) {
      const std::size_t skipped = count > commands_per_round ? repetition * commands_per_round : 0;
      commands_.push_back(profile.commands[(skipped + i) % count]);
    }
  }

  std::vector<Trial> single_faults() const {
    std::vector<std::vector<Trial>> lists{faults_of_the_holder(), {}, {}, {}, {}};
    for (const Command& command : commands_) {
      const Moment after{command.sent.client, command.sent.at + 1ns};
      lists[1].push_back(trial(brief_pause, fault_at(after, "gc-pause", brief())));
      lists[2].push_back(trial(client_crash, fault_at(after, "crash", restart_time)));
      if (command.is_request) {
        const Moment before{command.sent.client, command.sent.at - 1ns};
        lists[3].push_back(trial(reset_at(command), fault_at(before, "connection-reset")));
      }
      if (command.after_work) {
        lists[4].push_back(trial(pause, fault_at(after, "gc-pause", beyond_lease_)));
        lists[4].back().splits_check_and_act = command.checks_owner;
      }
    }
    // The holder's pause is the classic risk, so it comes first and names the result.
    std::vector<Trial> trials = std::move(lists.front());
    const auto first_of_each = static_cast<std::ptrdiff_t>(std::min<std::size_t>(trials.size(), 1));
    std::vector<Trial> between;
    for (std::size_t i = 0; i < commands_.size(); ++i) {
      for (std::size_t list = 1; list < lists.size(); ++list) {
        if (i >= lists[list].size()) continue;
        (i == 0 ? between : trials).push_back(std::move(lists[list][i]));
      }
    }
    trials.insert(trials.begin() + first_of_each, between.begin(), between.end());
    return trials;
  }

  Trial takeover() const {
    return trial(client_crash, fault_at(hold_.working, "crash", beyond_lease_ + brief()));
  }

  /// The pause must end while the second waiter works, and that one may try at once or much later.
  void add_paused_takeovers(const Moment& command, std::vector<Trial>& trials) const {
    for (const Duration length : {std::min(work_ / 2, brief() / 2), brief()}) {
      trials.push_back(takeover());
      trials.back().scenario.faults.push_back(
          fault_at({command.client, command.at + 1ns}, "gc-pause", length));
      trials.back().reports_risks = false;
    }
  }

  /// All waiters find the dead holder's lock stale at about the same time. Slow links widen the
  /// window between a waiter's check and its takeover.
  std::vector<Trial> pairs_of_faults() const {
    std::vector<Trial> trials;
    const Fault crash = fault_at(hold_.working, "crash", lease_ * 2);
    for (const Duration delay : {Duration(20ms), Duration(200ms)}) {
      if (!profile_.uses_service) break;
      Fault slow = fault_at({nodes_.servers.front(), hold_.working.at}, "delay", lease_ * 2);
      slow.amount = std::min(delay, lease_ / 50).count();
      trials.push_back(trial(client_crash, crash));
      trials.back().scenario.faults.push_back(std::move(slow));
    }
    for (const Command& command : commands_) {
      if (!command.is_request || !profile_.has_simulated_redis) continue;
      // A client that repeats a lost command does so after the others have had their turn.
      const Moment before{command.sent.client, command.sent.at - 1ns};
      trials.push_back(trial(reset_at(command), fault_at(before, "connection-reset")));
      const Moment after{command.sent.client, command.sent.at + 1ns};
      trials.back().scenario.faults.push_back(fault_at(after, "gc-pause", brief()));
    }
    for (Trial& one : trials) one.reports_risks = false;
    return trials;
  }

 private:
  static Duration rounded(Duration length) {
    return std::chrono::ceil<std::chrono::milliseconds>(length / 100) * 100;
  }

  /// Long enough for another client to acquire the lock, and too short for a lease to expire.
  Duration brief() const {
    const Duration wanted = std::max<Duration>(rounded(profile_.retry_interval * 5 / 4), 600ms);
    const Duration spare = !has_lease_ ? lease_ / 3 : work_ < lease_ / 2 ? lease_ / 5 : lease_ / 20;
    return std::chrono::floor<std::chrono::milliseconds>(std::min(spare, wanted));
  }

  /// A lock without a lease may end with its connection. In a lock without owners, a release that
  /// the client repeats frees the next holder's lock. Both are limits of the design.
  const Condition& reset_at(const Command& command) const {
    const bool outlives_connection = has_lease_ || profile_.has_simulated_redis;
    return outlives_connection && !command.after_work ? connection_reset : reset_ending_grant;
  }

  static Fault fault_at(const Moment& moment, std::string kind, Duration lasts = {}) {
    Fault fault = aim::fault_of(std::move(kind), {moment.client}, lasts);
    fault.when.at = moment.at;
    return fault;
  }

  /// The run ends soon after the fault, because every simulated second costs real syscalls.
  Trial trial(const Condition& condition, Fault fault, Duration observe = {}) const {
    Trial made{.scenario = profile_.scenario, .conditions = {condition}, .prolongs_waits = true};
    const Duration aftermath = std::max(observe, std::min(work_, lease_) * 2 + 1s);
    made.scenario.duration = rounded((fault.when.at - WorldTime{}) + fault.lasts + aftermath);
    made.scenario.faults = {std::move(fault)};
    return made;
  }

  std::vector<Trial> faults_of_the_holder() const {
    const Moment& holder = hold_.working;
    std::vector<Trial> trials{trial(pause, fault_at(holder, "gc-pause", beyond_lease_))};
    Fault deploy = fault_at(holder, "sigterm", restart_time);
    deploy.amount = Duration(30s).count();
    trials.push_back(trial(sigterm, deploy, work_ + 1s));
    trials.push_back(trial(client_crash, fault_at(holder, "crash", restart_time)));
    if (profile_.uses_service) add_faults_of_the_service(trials);
    if (profile_.uses_resource) {
      // A program's work cannot be lengthened from outside, but its resource can be slow.
      Fault slow = fault_at({nodes_.resources.front(), hold_.from}, "delay", beyond_lease_);
      slow.targets.push_back(holder.client);
      slow.detail = "one-way";
      slow.amount = (lease_ * 12 / 5).count();
      slow.lasts = holder.at - hold_.from + 1ms;
      trials.push_back(trial(long_work, slow, lease_ * 12 / 5 + work_ + 1s));
    }
    Fault jump = fault_at(holder, "clock-jump");
    jump.targets = nodes_.clients;
    std::erase(jump.targets, holder.client);
    jump.amount = (lease_ * 2).count();
    if (!jump.targets.empty()) trials.push_back(trial(client_clock, jump));
    return trials;
  }

  void add_faults_of_the_service(std::vector<Trial>& trials) const {
    const auto at_servers = [&](const std::string& kind, Duration lasts) {
      Fault fault = fault_at(hold_.working, kind, lasts);
      fault.targets = nodes_.servers;
      return fault;
    };
    const Duration downtime = std::min<Duration>(lease_ / 20, 200ms);
    trials.push_back(trial(profile_.has_simulated_redis ? state_loss : server_restart,
                           at_servers("crash", downtime)));
    if (profile_.uses_resource) {
      // Only after the first release does Redis know the release script, so that it is fast.
      const Hold& later = profile_.holds.at(std::min(repetition_ + 1, profile_.holds.size() - 1));
      Fault race = fault_at(later.working, "release-race", lease_ * 17 / 20);
      if (repetition_ % 2 == 1) race.detail = "slow-reply";
      trials.push_back(trial(release_race, race));
    }
    Fault cut = at_servers("partition", beyond_lease_);
    cut.targets.insert(cut.targets.begin(), hold_.working.client);
    cut.detail = "pair";
    trials.push_back(trial(partition, cut));
    Fault jump = at_servers("clock-jump", {});
    jump.amount = (lease_ * 2).count();
    trials.push_back(trial(server_clock, jump));
    if (!profile_.has_simulated_redis) return;
    for (const char* error : {"NOSCRIPT", "READONLY", "OOM", "LOADING"}) {
      // The errors last until after the release, which they then hit.
      Fault errors = at_servers("redis-error", rounded(std::min(work_, lease_ / 2) + 500ms));
      errors.targets.resize(1);
      errors.detail = error;
      trials.push_back(trial(redis_error, errors));
    }
  }

  const Profile& profile_;
  const std::size_t repetition_;
  const Duration lease_;
  const bool has_lease_;
  const Hold hold_;
  const Duration work_;
  const Duration beyond_lease_;  // long enough for the next holder to finish its work
  const NodeNames nodes_;
  std::vector<Command> commands_;
};

}  // namespace

std::vector<Trial> single_faults(const Profile& profile, const LockType& type,
                                 std::uint64_t repetition) {
  return TrialMaker(profile, type, repetition).single_faults();
}

Trial takeover_probe(const Profile& profile, const LockType& type) {
  Trial probe = TrialMaker(profile, type, 0).takeover();
  probe.is_probe = true;
  return probe;
}

std::vector<Trial> paused_takeovers(const Profile& profile, const LockType& type,
                                    const std::vector<Moment>& commands) {
  std::vector<Trial> trials;
  const TrialMaker maker(profile, type, 0);
  for (const Moment& command : commands) maker.add_paused_takeovers(command, trials);
  return trials;
}

std::vector<Trial> pairs_of_faults(const Profile& profile, const LockType& type,
                                   std::uint64_t repetition) {
  return TrialMaker(profile, type, repetition).pairs_of_faults();
}

}  // namespace lockstep::assess
