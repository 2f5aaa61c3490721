// Tests a deployment. Its statements show the lease and the instants at which to inject faults.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "core/sorting.hpp"
#include "harness/assess/plan.hpp"
#include "harness/assess/program_rules.hpp"
#include "harness/assess/program_trials.hpp"

namespace lockstep::assess {
namespace {

constexpr Condition contention{"contention", "contention"};

constexpr std::uint64_t seeds_without_faults = 3;
constexpr std::size_t studied_holds = 4;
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

StudiedHold study(const Record& record, std::size_t index) {
  const Belief& belief = record.beliefs[index];
  const ApplicationLog& log = record.application;
  const std::string& client = record.processes.at(static_cast<std::size_t>(belief.process));
  StudiedHold studied{{{client, belief.from + 1ns}, belief.from, belief.to}};
  if (!log.holds.empty()) {
    studied.lease = log.holds[index].lease;
    if (!log.holds[index].release)
      studied.hold.to = std::min(belief.to, belief.from + work_under_marker);
  }
  bool has_read = false;
  WorldTime work_ends = studied.hold.to;
  for (const WireStatement& statement : log.statements) {
    if (!is_during(statement, studied.hold)) continue;
    if (statement.kind == WireStatementKind::write && !std::exchange(studied.writes, true))
      work_ends = statement.sent;
    if (statement.kind != WireStatementKind::read || studied.writes || has_read) continue;
    has_read = true;
    studied.hold.working.at = statement.sent + 1ns;  // A pause then leaves it with stale data.
  }
  // Right after the grant, a lock may not have its expiry yet.
  if (!has_read) studied.hold.working.at = belief.from + (work_ends - belief.from) / 2;
  return studied;
}

/// Frameworks have locks of their own, so those under which data is written come first. In an
/// application without locks, each write and what led to it stands for a hold.
std::vector<StudiedHold> holds_to_study(const Record& record) {
  constexpr std::size_t most_candidates = 64;
  std::vector<StudiedHold> all;
  for (std::size_t i = 0; i < std::min(record.beliefs.size(), most_candidates); ++i) {
    all.push_back(study(record, i));
  }
  const ApplicationLog& log = record.application;
  const WorldTime busy = log.requests.empty() ? WorldTime{} : log.requests.front().sent;
  sort_stably_by(
      all, [busy](const StudiedHold& one) { return std::pair(!one.writes, one.hold.from < busy); });
  for (const WireStatement& write : log.statements) {
    if (!record.beliefs.empty() || all.size() == studied_holds) break;
    if (write.kind != WireStatementKind::write || write.committed == never || write.sent < busy)
      continue;
    all.push_back({{{write.client, write.sent + 1ns}, write.sent, write.committed}});
  }
  all.resize(std::min(all.size(), studied_holds));
  return all;
}

std::string signature_of(const WireStatement& statement) {
  std::string signature =
      statement.text.substr(0, statement.text.find(' ')) + " " + statement.object;
  std::erase_if(signature, [](char c) { return c >= '0' && c <= '9'; });
  return signature;
}

/// One statement of each sort, from the acquire to the last commit.
std::vector<Command> commands_around(const ApplicationLog& log, const std::vector<Hold>& holds) {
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
      if (!seen.insert(signature_of(*one)).second) continue;
      const auto next = std::find_if(
          one + 1, log.statements.end(),
          [&](const WireStatement& other) { return other.connection == one->connection; });
      const bool checks_owner = one->kind == WireStatementKind::lock &&
                                one->text.starts_with("GET ") && next != log.statements.end() &&
                                next->text == "DEL " + one->object;
      commands.push_back(
          {{one->client, one->sent}, true, one->sent >= hold.to || checks_owner, checks_owner});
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
    if (!is_lease_given_ && studied.front().lease > 0s) {
      type_.lease = studied.front().lease;
      type_.lease_is_known = true;
    }
    profile_ = {.scenario = outcome.scenario,
                .uses_resource = !record.resource.empty(),
                .uses_service = !record.application.statements.empty()};
    profile_.scenario.lock_settings.put("lease", type_.lease);
    for (const StudiedHold& one : studied) profile_.holds.push_back(one.hold);
    profile_.commands = commands_around(record.application, profile_.holds);
  }

  LockType type() const override { return type_; }
  std::vector<Condition> conditions() const override { return conditions_; }
  std::vector<std::string> inferred() const override { return inferred_; }

  std::vector<std::string> left_out() const override {
    std::vector<std::string> names{"failover", "clock drift", "code that this load did not reach"};
    if (!has_invariants_ && !profile_.uses_resource)
      names.emplace_back("the data (no invariant is stated)");
    return names;
  }

 private:
  std::vector<Trial> runs_without_faults(std::uint64_t repetition) const {
    std::vector<Trial> trials;
    for (std::uint64_t i = 0; i < seeds_without_faults; ++i) {
      trials.push_back({.scenario = base_, .conditions = {contention}, .is_probe = i == 0});
      trials.back().scenario.seed += repetition * seeds_without_faults + i;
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
  bool outlives_lease_ = false;  // without a fault; then every fault would seem to be a risk
};

}  // namespace

std::unique_ptr<Plan> plan_for_application(const DrawOptions& options) {
  return std::make_unique<ApplicationPlan>(options);
}

}  // namespace lockstep::assess
