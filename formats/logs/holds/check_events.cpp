#include "formats/logs/holds/check_events.hpp"

#include <fmt/core.h>

#include <map>
#include <set>
#include <utility>

#include "formats/logs/holds/hold_tracker.hpp"
#include "formats/logs/holds/hosts.hpp"
#include "formats/logs/holds/lock_names.hpp"
#include "formats/logs/holds/owner_names.hpp"
#include "formats/text/shell_word.hpp"

namespace lockstep {
namespace {

/// The log of a server such as Kafka has many lines about other leaders and locks. They are not
/// guessed at, but one of them may be a release that the program's file does not know.
void withdraw_guesses(LogEvents& log) {
  static const EventPattern no_pattern{LockAct::mentioned, EventPattern::Origin::program};
  std::set<std::pair<std::size_t, std::string_view>> servers;
  for (const LineKind& kind : log.kinds) {
    const KnownProgram* const program = kind.pattern->program;
    if (program != nullptr && program->whole_log) servers.emplace(kind.file, kind.first.host);
  }
  for (LineKind& kind : log.kinds) {
    const bool is_guess =
        kind.pattern->origin == EventPattern::Origin::guess && kind.first.act < LockAct::restarted;
    if (is_guess && servers.contains({kind.file, kind.first.host})) {
      kind.pattern = &no_pattern;
      kind.first.act = LockAct::mentioned;
    }
    if (log.files[kind.file].skipped) kind.first.act = LockAct::other;
  }
}

/// In a file that lists the newest line first, the lower of two lines with one time came first. A
/// viewer that sorts by time may have left such lines in their original order, though.
std::vector<bool> find_reversed_files(LogEvents& log) {
  struct Order {
    std::optional<WorldTime> previous{};
    std::map<std::uint32_t, WorldTime> by_timeline{};
    std::map<std::string, std::pair<int, WorldTime>>
        owners{};  // unmatched releases, last acquisition
    bool descends = false;
    bool is_forward = false;
  };
  std::vector<Order> files(log.files.size());
  log.events.for_each([&](const StoredEvent& event) {
    const LineKind& kind = log.kinds[event.kind];
    Order& file = files[kind.file];
    if (file.is_forward || !kind.is_operation()) return;
    file.is_forward = event.time > file.previous.value_or(event.time);
    file.previous = event.time;
    WorldTime& before = file.by_timeline.try_emplace(kind.timeline, event.time).first->second;
    file.descends |= event.time < std::exchange(before, event.time);
    auto& [releases, unmatched] = file.owners[owner_of(kind.first) + '\n' + kind.first.key];
    if (kind.first.act == LockAct::acquired)
      unmatched = std::exchange(releases, 0) > 0 ? WorldTime{} : event.time;
    if (kind.first.act == LockAct::released && ++releases == 1)
      file.is_forward |= unmatched == event.time;
  });
  std::vector<bool> reversed;
  for (const Order& file : files) reversed.push_back(file.descends && !file.is_forward);
  return reversed;
}

std::optional<ClockSkewBound> bound_clock_skew(LogEvents& log,
                                               const std::vector<std::string>& file_hosts) {
  constexpr std::size_t most_hosts = 50;
  std::set<std::string> hosts;
  for (const LineKind& kind : log.kinds) {
    if (kind.is_operation()) hosts.insert(kind.first.host);
  }
  if (log.files.size() < 2 || hosts.size() < 2 || hosts.size() > most_hosts) return std::nullopt;
  std::vector<MessageLine> lines;
  for (std::size_t file = 0; file < log.files.size(); ++file) {
    for (MessageLine& line : log.files[file].messages) {
      if (line.host.empty()) line.host = file_hosts[file];
      lines.push_back(std::move(line));
    }
  }
  std::optional<ClockSkewBound> bound = clock_skew_bound(lines, {hosts.begin(), hosts.end()});
  if (!bound) return std::nullopt;
  log.report.notes.push_back(fmt::format(
      "the hosts' clocks {} at most {} ms apart, as messages such as {} show",
      bound->differ ? "differ, and are" : "are",
      std::chrono::ceil<std::chrono::milliseconds>(bound->most).count(), bound->message));
  return bound;
}

/// A pattern with a typing error would hide a whole lock.
void report_unused_patterns(LogEvents& log, const LogOptions& options) {
  std::set<std::string_view> used;
  for (const auto& [key, pattern] : log.patterns) used.insert(pattern.text);
  for (const KnownProgram& program : options.programs) {
    const auto is_used = [&](const LinePattern& one) { return used.contains(one.text()); };
    if (!program.name.empty() && std::ranges::none_of(program.messages, is_used)) {
      log.doubt(fmt::format("no line matches a message of {}", program.name));
    }
    for (const LinePattern& message : program.messages) {
      if (!program.name.empty() || is_used(message)) continue;
      const std::string why = "no line matches the pattern " + shell_quoted(message.text());
      message.act() == LockAct::acquired ? log.doubt(why) : add_note(log.report, why);
    }
  }
}

}  // namespace

CheckedEvents check_events(LogEvents& log, const LogOptions& options) {
  withdraw_guesses(log);
  report_unused_patterns(log, options);
  log.timelines.resolve(log, options.day_first);
  const std::vector<bool> reversed = find_reversed_files(log);
  const std::vector<std::string> file_hosts = resolve_hosts(log);
  CheckedEvents checked{{}};
  if (options.time_zones.empty()) checked.clock_skew = bound_clock_skew(log, file_hosts);
  resolve_lock_names(log);
  resolve_owner_names(log);

  std::vector<WorldTime> starts;
  for (std::size_t file = 0; file < log.files.size(); ++file) {
    starts.push_back(log.timelines.range_of_file(file).first);
    checked.continued_files += log.files[file].writer != file && !log.files[file].skipped ? 1 : 0;
    if (reversed[file])
      add_note(log.report, "the newest line comes first, so the file was read from its end");
  }
  for (const LineKind& kind : log.kinds) {
    if (kind.pattern->act == LockAct::other || kind.pattern->act == LockAct::ignored)
      log.events.add(kind.last);
  }
  HoldTracker tracker(log, options);
  log.events.merge(
      [&](const StoredEvent& event) {
        return log.timelines.final_time(log.kinds[event.kind].timeline, event);
      },
      [&](const StoredEvent& event) {
        const std::uint32_t file = log.kinds[event.kind].file;
        return EventSpool::Tie(starts[file], file,
                               reversed[file] ? -static_cast<std::int64_t>(event.byte) : 0);
      },
      [&](const StoredEvent& event) { tracker.add(event); });
  checked.omitted = tracker.finish();
  checked.file = std::move(log.report);
  return checked;
}

}  // namespace lockstep
