#include "engine/sweep/progress_line.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

#include "core/sorting.hpp"
#include "formats/wording/plain.hpp"
#include "harness/campaign/rows.hpp"

namespace lockstep {
namespace {

constexpr std::size_t most_kinds = 3;

/// "12 s", "3 min 20 s", "5 h 10 min".
std::string rough(Duration length) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(length).count();
  if (seconds < 100) return fmt::format("{} s", seconds);
  if (seconds < 6000) return fmt::format("{} min {} s", seconds / 60, seconds % 60);
  if (seconds < 360'000) return fmt::format("{} h {} min", seconds / 3600, seconds % 3600 / 60);
  return fmt::format("{} days", grouped(static_cast<std::uint64_t>(seconds / 86'400)));
}

std::string violations_so_far(const SweepResult& so_far) {
  std::vector<std::pair<std::uint64_t, std::string>> kinds;
  for (const auto& [name, count] : so_far.properties) {
    if (count.violated > 0) kinds.emplace_back(count.violated, name);
  }
  if (kinds.empty()) return "no violation";
  sort_stably(kinds, [](const auto& a, const auto& b) { return a.first > b.first; });
  std::string text;
  for (std::size_t i = 0; i < std::min(kinds.size(), most_kinds); ++i) {
    text += fmt::format("{}{} {}", i == 0 ? "" : ", ", kinds[i].second, grouped(kinds[i].first));
  }
  if (kinds.size() > most_kinds) text += fmt::format(" and {} more", kinds.size() - most_kinds);
  return text;
}

std::optional<Duration> time_left(const SweepResult& so_far, const ProgressGoal& goal,
                                  Duration passed) {
  std::optional<Duration> left;
  if (goal.budget) left = std::max(*goal.budget - passed, Duration::zero());
  if (so_far.runs == 0 || goal.runs >= without_end) return left;
  const std::uint64_t done = goal.before + so_far.runs;
  const std::uint64_t to_do = goal.runs > done ? goal.runs - done : 0;
  const auto at_this_speed = Duration(
      static_cast<std::int64_t>(static_cast<double>(passed.count()) /
                                static_cast<double>(so_far.runs) * static_cast<double>(to_do)));
  return left ? std::min(*left, at_this_speed) : at_this_speed;
}

}  // namespace

std::string progress_line(const SweepResult& so_far, const ProgressGoal& goal, Duration passed) {
  const std::uint64_t done = goal.before + so_far.runs;
  std::string text = grouped(done);
  if (goal.runs < without_end) text += " of " + grouped(goal.runs);
  text += " runs";
  if (passed >= 1ms) {
    const auto ms = static_cast<std::uint64_t>(passed / 1ms);
    text += fmt::format(", {} runs/s", grouped(so_far.runs * 1000 / ms));
  }
  text += fmt::format(", {} simulated, {}", rough(so_far.simulated), violations_so_far(so_far));
  if (so_far.states > 0) text += fmt::format(", {} states", grouped(so_far.states));
  if (const auto rest = time_left(so_far, goal, passed))
    text += fmt::format(", {} left", rough(*rest));
  return text;
}

}  // namespace lockstep
