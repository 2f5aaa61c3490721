#include "programs/kernel/refusal_log.hpp"

#include <algorithm>
#include <cctype>
#include <cstring>
#include <utility>

#include "programs/arch/syscalls.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {
namespace {

/// A program prints an error as soon as it gets one, but may need a while to shut down.
constexpr Duration time_to_report = 1s;
constexpr Duration time_to_shut_down = 10s;
/// A thread that gives up only cleans up. One that has fallen back, as Node.js does after
/// io_uring_setup, soon makes more calls than this.
constexpr int most_calls_to_give_up = 24;

/// Go and libuv print errors in lower case.
bool mentions(std::string_view text, std::string_view words) {
  const auto lower = [](char c) { return std::tolower(static_cast<unsigned char>(c)); };
  const auto is_letter = [&](std::size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  for (std::size_t at = 0; at + words.size() <= text.size(); ++at) {
    if (!std::ranges::equal(text.substr(at, words.size()), words, {}, lower, lower)) continue;
    if ((at == 0 || !is_letter(at - 1)) && !is_letter(at + words.size())) return true;
  }
  return false;
}

}  // namespace

void RefusalLog::add(std::string call, int error, std::uint64_t thread, SteadyTime now) {
  std::erase_if(entries_, [&](const Entry& entry) {
    return entry.call == call || now - entry.at > time_to_shut_down;
  });
  entries_.push_back({.call = std::move(call), .error = error, .thread = thread, .at = now});
}

void RefusalLog::on_call(const Thread& thread) {
  const int number = thread.number();
  const int process = thread.process->node_pid;
  for (Entry& entry : entries_) {
    if (entry.thread != thread.serial) continue;
    entry.process = process;
    // A stack trace takes many writes.
    if (number != SYS_write && number != SYS_writev) ++entry.later_calls;
  }
  if (number != SYS_exit_group || thread.integer(0) != 0) return;
  std::erase_if(entries_, [process](const Entry& entry) { return entry.process == process; });
}

void RefusalLog::on_line(std::string_view text, SteadyTime now) {
  for (Entry& entry : entries_) {
    if (entry.is_mentioned || now - entry.at > time_to_report) continue;
    // Names such as "socket" and "futex" are in many unrelated messages and stack traces.
    const bool has_rare_name = entry.call.find('_') != std::string::npos;
    entry.is_mentioned = (has_rare_name && mentions(text, entry.call)) ||
                         mentions(text, ::strerrorname_np(entry.error)) ||
                         mentions(text, ::strerrordesc_np(entry.error));
  }
}

std::string RefusalLog::before_failure(SteadyTime now) const {
  const Entry* best = nullptr;
  for (const Entry& entry : entries_) {
    const Duration age = now - entry.at;
    const bool is_plausible =
        entry.is_mentioned ? age <= time_to_shut_down
                           : age <= time_to_report && entry.later_calls <= most_calls_to_give_up;
    if (is_plausible && (best == nullptr || entry.is_mentioned >= best->is_mentioned)) {
      best = &entry;
    }
  }
  return best == nullptr ? "" : best->call + " with " + ::strerrorname_np(best->error);
}

}  // namespace lockstep::programs
