#pragma once
// The settings in which a test records what it has learned about the use of a reported lock. With
// their defaults, a run neither starts a program again nor looks for attempts.

#include <string>
#include <string_view>

#include "core/settings.hpp"

namespace lockstep {

/// The longest time after which a program that has ended is started again; zero if none is.
constexpr std::string_view rival_interval_setting = "rival_interval";
/// See checker/usage/lock_use.hpp. It is empty for programs that print `wants` lines.
constexpr std::string_view attempts_setting = "attempt_hashes";
/// How long the programs leave a free lock alone, if they work by a schedule.
constexpr std::string_view period_setting = "period";

/// How often the lock is acquired without faults, and the values of that setting.
constexpr std::string_view turns_setting = "turns";
namespace turns {
constexpr std::string_view unknown = "unknown";
constexpr std::string_view repeated = "repeated";
constexpr std::string_view kept = "kept";  // by a leader
constexpr std::string_view once = "once";
}  // namespace turns

inline Duration duration_or_zero(const Settings& settings, std::string_view name) {
  return settings.contains(name) ? settings.duration(name) : Duration{};
}

inline bool has_turns(const Settings& settings, std::string_view value) {
  return settings.contains(turns_setting) && settings.text(turns_setting) == value;
}

/// Whether some client must hold the lock after the faults.
inline bool must_be_held_again(const Settings& settings) {
  return has_turns(settings, turns::repeated) || has_turns(settings, turns::kept);
}

inline bool has_learned_attempts(const Settings& settings) {
  return settings.contains(attempts_setting) && !settings.text(attempts_setting).empty();
}

}  // namespace lockstep
