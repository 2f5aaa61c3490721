#include "programs/workers/tight_loops.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/cut.hpp"
#include "formats/text/last_words.hpp"
#include "formats/text/without_digits.hpp"

namespace lockstep::workers {
namespace {

/// A loop that sleeps for this long in each turn lets the simulation advance.
constexpr Duration shortest_wait_in_loop = 10ms;
/// Each of these takes a few seconds of CPU time. A syscall costs 1 µs of simulated time.
constexpr std::size_t lines_of_tight_loop = 20'000;
constexpr std::size_t processes_of_tight_loop = 250;
constexpr Duration busy_time_of_tight_loop = 40ms;
/// A turn that is shorter than this cannot have slept for long.
constexpr Duration longest_busy_turn = 100us;
constexpr Duration longest_busy_turn_with_process = 1ms;
/// Peers start up to a second apart, and may then need an election.
constexpr Duration longest_wait_for_others = 5s;

/// A turn of a loop may print a whole stack trace.
constexpr std::size_t most_followed_lines = 64;
constexpr std::size_t longest_repeated_line = 300;

}  // namespace

std::string TightLoopCheck::on_line(const protocols::OutputLine& line,
                                    const Surroundings& surroundings) {
  const std::string text = cut(line.text, longest_repeated_line);
  const bool is_error = names_an_error(text);
  if (!is_error && (!line.on_stderr || text.empty())) return {};
  if (streaks_.size() == most_followed_lines)
    std::erase_if(streaks_, [](const auto& one) { return one.second.lines == 1; });
  // An error may have a timestamp. In other lines, a number that changes shows progress.
  const std::string key = is_error ? without_digits(text) : text;
  if (streaks_.size() == most_followed_lines && !streaks_.contains(key)) streaks_.clear();
  Streak& streak = streaks_[key];
  if (streak.lines == 0 || line.at - streak.last >= shortest_wait_in_loop)
    streak = {.first = line.at, .processes_before = processes_};
  streak.last = line.at;
  ++streak.lines;
  const Duration length = line.at - streak.first;
  const std::size_t processes = std::min(streak.lines, processes_ - streak.processes_before);
  const bool is_busy =
      length >= busy_time_of_tight_loop &&
      length < longest_busy_turn * static_cast<std::int64_t>(streak.lines) +
                   longest_busy_turn_with_process * static_cast<std::int64_t>(processes);
  if (!is_busy && processes < processes_of_tight_loop && streak.lines < lines_of_tight_loop)
    return {};
  // Of the lines of a stack trace, the one that names the error says most.
  const bool has_better_line = !is_error && std::ranges::any_of(streaks_, [&](const auto& other) {
    return other.second.last > streak.first && 2 * other.second.lines >= streak.lines &&
           line.at - other.second.last < shortest_wait_in_loop && names_an_error(other.first);
  });
  if (has_better_line) return {};
  streak.had_contact = streak.had_contact || surroundings.had_contact(streak.first);
  const bool has_waited_in_vain =
      surroundings.is_before_first_hold && length >= longest_wait_for_others;
  if (streak.had_contact && !has_waited_in_vain) return {};
  return fmt::format("fails in a tight loop, and printed this {} times in {} s: {}", streak.lines,
                     to_text(WorldTime(length)), text);
}

}  // namespace lockstep::workers
