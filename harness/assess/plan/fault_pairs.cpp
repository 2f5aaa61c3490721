#include "harness/assess/plan/fault_pairs.hpp"

#include <algorithm>

namespace lockstep::assess {
namespace {

constexpr std::size_t pairs_per_run = 4;

}  // namespace

FaultPairs::FaultPairs(const Observation& seen, const Profile& profile)
    : profile_(profile), empty_(trial_without_attempts(seen, profile, point_rules()[1])) {
  empty_.conditions = {conditions::fault_pairs};
  empty_.reports_risks = empty_.seeks_new_points = false;
  for (const Point& point : seen.points) {
    known_.insert(point.name);
    if (point.recurs) std::ranges::move(faults_at(point), std::back_inserter(usual_));
  }
}

std::vector<Attempt> FaultPairs::faults_at(const Point& point) const {
  constexpr Condition tolerated[] = {conditions::short_pause, conditions::client_crash,
                                     conditions::connection_reset, conditions::sql_error};
  std::vector<Attempt> attempts;
  if (point.kind == PointVisit::Kind::answer || point.is_mirrored) return attempts;
  for (const PointRule& rule : point_rules()) {
    const auto is_its_condition = [&](const Condition& one) { return one.covers(rule.condition); };
    if (std::ranges::none_of(tolerated, is_its_condition)) continue;
    const std::vector<PointFault> faults = rule.faults_at(point, profile_, empty_.scenario);
    if (faults.empty() || faults.front().second) continue;
    attempts.push_back({faults.front(), rule.condition});
    attempts.back().main.fault.when = {.step = point.name};
  }
  return attempts;
}

Schedule::Episode FaultPairs::draw_episode(Random& random) const {
  return {.seed = random.next()};
}

/// The scenario's seed stays, because copies of the started programs serve only that one.
Schedule FaultPairs::draw_schedule(Random& random) const {
  Schedule schedule{empty_.scenario.seed};
  while (schedule.episodes.size() < pairs_per_run)
    schedule.episodes.push_back(draw_episode(random));
  return schedule;
}

Trial FaultPairs::trial_of(const Schedule& schedule) const {
  Trial trial = empty_;
  for (const Schedule::Episode& episode : schedule.episodes) {
    Random random(episode.seed, "pair of faults");
    if (!revealed_.empty() && random.below(2) == 0) {
      trial.attempts.push_back(random.pick(revealed_));
      continue;
    }
    const PointFault first = random.pick(usual_).main;
    trial.attempts.emplace_back(random.pick(usual_)).setup = first;
  }
  return trial;
}

void FaultPairs::learn(const Outcome& outcome) {
  const std::vector<FaultSpan>& spans = outcome.record.faults;
  for (const Point& point : points_of(outcome.record)) {
    const auto cause = std::find_if(spans.rbegin(), spans.rend(),
                                    [&](const FaultSpan& one) { return one.from < point.first; });
    if (cause == spans.rend() || !known_.insert(point.name).second) continue;
    for (Attempt& attempt : faults_at(point)) {
      attempt.setup = {outcome.scenario.faults.at(cause->fault)};
      revealed_.push_back(std::move(attempt));
    }
  }
}

}  // namespace lockstep::assess
