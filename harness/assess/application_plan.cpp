// Tests a deployment. Its statements show the lease and the instants at which to inject faults.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "harness/assess/plan.hpp"
#include "harness/assess/program_rules.hpp"
#include "harness/assess/program_trials.hpp"
#include "reports/diagnosis/data_race.hpp"

namespace lockstep::assess {
namespace {

constexpr std::uint64_t seeds_per_round = 3;
constexpr std::size_t studied_holds = 4;
/// A run with a longer pause would take much of the budget.
constexpr Duration longest_tested_lease = 60s;
/// An application may write and commit this long after its release.
constexpr Duration time_after_hold = 1s;
/// The work under a key that is never released is taken to be this short.
constexpr Duration work_under_marker = 100ms;

bool is_during(const WireStatement& statement, const Hold& hold, Duration longer = {}) {
  return statement.client == hold.working.client && statement.sent >= hold.from &&
         statement.sent <= hold.to + longer;
}

struct StudiedHold {
  Hold hold;
  Duration lease{};
  bool writes = false;
};

using Writes = std::vector<const WireStatement*>;

/// The writes that matter: to what the invariants name, and not those of the start.
Writes writes_of_the_work(const Record& record) {
  const ApplicationLog& log = record.application;
  Writes writes = reports::writes_behind_invariants(record);
  const WorldTime busy = log.requests.empty() ? WorldTime{} : log.requests.front().sent;
  std::erase_if(writes, [busy](const WireStatement* write) { return write->sent < busy; });
  return writes;
}

StudiedHold study(const Record& record, std::size_t index, const Writes& writes) {
  const Belief& belief = record.beliefs[index];
  const ApplicationLog& log = record.application;
  const std::string& client = record.processes.at(static_cast<std::size_t>(belief.process));
  StudiedHold studied{{{client, belief.from}, belief.from, belief.to}};
  Hold& hold = studied.hold;
  if (!log.holds.empty()) {
    studied.lease = log.holds[index].lease;
    if (!log.holds[index].release) hold.to = std::min(hold.to, hold.from + work_under_marker);
  }
  const auto write =
      std::ranges::find_if(writes, [&](const WireStatement* one) { return is_during(*one, hold); });
  studied.writes = write != writes.end();
  const WorldTime work_ends = studied.writes ? (*write)->sent : hold.to;
  const auto read = std::ranges::find_if(log.statements, [&](const WireStatement& one) {
    return one.kind == WireStatementKind::read && is_during(one, hold) && one.sent < work_ends;
  });
  // A pause after the read leaves stale data. Right after the grant, a lock may lack its expiry.
  hold.working.at =
      read != log.statements.end() ? read->sent + 1ns : hold.from + (work_ends - hold.from) / 2;
  return studied;
}

/// The work that ends in this write is taken to begin after the client's last quiet moment.
Hold work_before(const ApplicationLog& log, const WireStatement& write) {
  constexpr Duration shortest_work = 20ms;
  WorldTime from = write.sent;
  WorldTime working = write.sent + 1ns;
  for (const WireStatement& earlier : log.statements) {
    const Duration gap = write.sent - earlier.sent;
    if (earlier.client != write.client || gap < shortest_work || gap > time_after_hold * 5)
      continue;
    from = earlier.sent;
    working = write.sent - gap / 2;
  }
  return {{write.client, working}, from, write.committed};
}

/// Frameworks have locks of their own, so only those under which the data is written count. If
/// there are none, the work that leads to each write stands for a hold.
std::vector<StudiedHold> holds_to_study(const Record& record) {
  constexpr std::size_t most_candidates = 64;
  const Writes writes = writes_of_the_work(record);
  std::vector<StudiedHold> all;
  for (std::size_t i = 0; i < std::min(record.beliefs.size(), most_candidates); ++i) {
    all.push_back(study(record, i, writes));
  }
  if (!writes.empty()) std::erase_if(all, [](const StudiedHold& one) { return !one.writes; });
  const bool has_locks = !all.empty();
  for (std::size_t i = 0; !has_locks && i < std::min(writes.size(), studied_holds); ++i) {
    all.push_back({work_before(record.application, *writes[i])});
  }
  all.resize(std::min(all.size(), studied_holds));
  return all;
}

/// One statement of each sort, from the acquire to the last commit.
std::vector<Command> commands_around(const Record& record, const std::vector<Hold>& holds) {
  const ApplicationLog& log = record.application;
  constexpr Duration acquire_time = 10ms;
  std::vector<Command> commands;
  std::set<std::string> seen;
  for (const Hold& hold : holds) {
    const Hold widened{hold.working, hold.from - acquire_time, hold.to};
    for (auto one = log.statements.begin(); one != log.statements.end(); ++one) {
      const bool was_refused = one->kind == WireStatementKind::lock && one->sent > hold.to;
      if (one->kind == WireStatementKind::other || was_refused ||
          !is_during(*one, widened, time_after_hold))
        continue;
      const Event& event = reports::event_of(record, *one);
      if (!seen.insert(event.shape).second) continue;
      const auto next = std::find_if(
          one + 1, log.statements.end(),
          [&](const WireStatement& other) { return other.connection == one->connection; });
      const bool is_check = one->kind == WireStatementKind::lock && next != log.statements.end() &&
                            checks_owner(event, reports::event_of(record, *next));
      commands.push_back(
          {{one->client, event.sent_fully}, true, one->sent >= hold.to || is_check, is_check});
    }
  }
  return commands;
}

class ApplicationPlan final : public Plan {
 public:
  explicit ApplicationPlan(const DrawOptions& options) : base_(options.base) {
    base_.faults.clear();
    type_.is_program = true;
    type_.lease = base_.lock_settings.duration("lease");
    type_.lease_is_known = is_lease_given_ = std::ranges::count(options.given, "lease") > 0;
  }

  std::vector<Trial> next_round() override {
    const std::uint64_t repetition = round_ / 2;
    if (round_++ % 2 == 0) return runs_without_faults(repetition);
    if (profile_.holds.empty()) return {};
    std::vector<Trial> trials = single_faults(profile_, type_, repetition);
    for (Trial& trial : trials) trial.reports_risks = !outlives_lease_;
    if (repetition > 0) return trials;
    for (const Trial& trial : trials) conditions_.push_back(trial.conditions.front());
    return trials;
  }

  void learn(const Trial&, const Outcome& outcome) override {
    const Record& record = outcome.record;
    if (!outcome.gave_up.empty()) return;
    outlives_lease_ |= lost_a_grant(outcome, GrantLoss::expired);
    inferred_ = record.application.inferred;
    has_invariants_ = !record.application.invariants.empty();
    const std::vector<StudiedHold> studied = holds_to_study(record);
    if (studied.empty()) return;
    has_long_lease_ = !is_lease_given_ && studied.front().lease > longest_tested_lease;
    if (!is_lease_given_ && !has_long_lease_ && studied.front().lease > 0s) {
      type_.lease = studied.front().lease;
      type_.lease_is_known = true;
    }
    profile_ = {.scenario = outcome.scenario,
                .uses_resource = !record.resource.empty(),
                .uses_service = !record.application.statements.empty()};
    profile_.scenario.lock_settings.put("lease", type_.lease);
    for (const StudiedHold& one : studied) profile_.holds.push_back(one.hold);
    profile_.commands = commands_around(record, profile_.holds);
  }

  LockType type() const override { return type_; }
  std::vector<Condition> conditions() const override { return conditions_; }
  std::vector<std::string> inferred() const override { return inferred_; }

  std::vector<std::string> left_out() const override {
    std::vector<std::string> names{"failover", "clock drift", "code that this load did not reach"};
    if (!has_invariants_ && !profile_.uses_resource)
      names.emplace_back("the data (no invariant is stated)");
    if (has_long_lease_)
      names.emplace_back("faults that outlast the lease (set it with --set lease)");
    return names;
  }

 private:
  std::vector<Trial> runs_without_faults(std::uint64_t repetition) const {
    std::vector<Trial> trials;
    for (std::uint64_t i = 0; i < seeds_per_round; ++i) {
      trials.push_back({.scenario = base_, .conditions = {contention}, .is_probe = i == 0});
      trials.back().scenario.seed += repetition * seeds_per_round + i;
    }
    return trials;
  }

  Scenario base_;
  LockType type_;
  Profile profile_;
  // A plan that cannot aim at anything must not end in a pass, so it always owes this fault.
  std::vector<Condition> conditions_{contention, {"client-crash", "client crashes"}};
  std::vector<std::string> inferred_;
  std::uint64_t round_ = 0;
  bool is_lease_given_ = false;
  bool has_invariants_ = false;
  bool has_long_lease_ = false;
  bool outlives_lease_ = false;  // without a fault; then every fault would seem to be a risk
};

}  // namespace

std::unique_ptr<Plan> plan_for_application(const DrawOptions& options) {
  return std::make_unique<ApplicationPlan>(options);
}

}  // namespace lockstep::assess
