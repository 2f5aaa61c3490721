#include "formats/logs/holds/owner_names.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace lockstep {
namespace {

using Lines = std::vector<LineKind*>;

int change_in_holds(const LockEvent& event) {
  if (event.act == LockAct::acquired) return 1;
  return event.act == LockAct::released || event.act == LockAct::releasing ? -1 : 0;
}

/// Handles "[web-a] Scheduler acquired ...". If all lines name the same owner and each thread
/// releases what it acquires, the threads are the owners.
void prefer_threads(const Lines& lines) {
  std::set<std::string_view> named;
  std::map<std::string_view, std::ptrdiff_t> threads;  // open holds by thread
  for (const LineKind* line : lines) {
    const LockEvent& event = line->first;
    if (event.thread.empty() || event.thread == event.who) return;
    named.insert(event.who);
    threads[event.thread] += change_in_holds(event) * static_cast<std::ptrdiff_t>(line->count);
  }
  const bool balanced =
      std::ranges::all_of(threads, [](const auto& one) { return one.second == 0; });
  if (named.size() != 1 || threads.size() < 2 || !balanced) return;
  for (LineKind* line : lines) line->first.who = line->first.thread;
}

/// For example, "app-n1" is the file or the host of "n1".
bool is_host_of(std::string_view host, std::string_view who) {
  if (who.find_first_not_of("0123456789") == std::string_view::npos) return false;
  if (!host.ends_with(who)) return false;
  return host.size() == who.size() ||
         std::string_view("-_. ").find(host[host.size() - who.size() - 1]) !=
             std::string_view::npos;
}

/// Matches "n1", "api-2" and "b", but not "app", which could run on every host.
bool is_node_name(std::string_view who) {
  return who.size() < 3 || who.find_first_of("0123456789-") != std::string_view::npos;
}

/// Every node may log what all nodes do. A node's own log takes precedence.
void drop_second_hand_lines(const Lines& lines) {
  std::set<std::string> hosts;
  for (const LineKind* line : lines) hosts.insert(line->first.host);
  for (LineKind* line : lines) {
    LockEvent& event = line->first;
    if (event.who.empty() || event.host.empty() || is_host_of(event.host, event.who)) continue;
    const bool is_named =
        event.who != event.thread && is_node_name(event.who) && hosts.size() < 1000;
    const auto is_its_host = [&](const std::string& host) { return is_host_of(host, event.who); };
    if (hosts.contains(event.who) || (is_named && std::ranges::any_of(hosts, is_its_host))) {
      event.act = LockAct::ignored;
    }
  }
}

/// The names that the lines about locks of one host have.
struct Writer {
  std::map<std::string, std::set<std::string>> names{};  // with the processes that use each
  std::map<std::string, std::set<int>> processes{};      // with the changes in holds that each logs

  /// A number in the prefix that never both acquires and releases is not a process ID.
  bool has_several_processes() const {
    const auto is_whole = [](const auto& one) {
      return one.second.contains(1) && one.second.contains(-1);
    };
    const auto releases = [](const auto& one) { return one.second.contains(-1); };
    return processes.size() > 1 &&
           (std::ranges::any_of(processes, is_whole) || std::ranges::none_of(processes, releases));
  }
};

}  // namespace

void resolve_owner_names(LogEvents& log) {
  std::map<std::string_view, Lines> by_lock;
  for (LineKind& kind : log.kinds) {
    if (kind.is_operation()) by_lock[kind.first.key].push_back(&kind);
  }
  for (const auto& [key, lines] : by_lock) {
    if (lines.front()->pattern->guesses_names()) prefer_threads(lines);
    drop_second_hand_lines(lines);
  }
  std::map<std::string, Writer> writers;
  for (LineKind& kind : log.kinds) {
    LockEvent& event = kind.first;
    if (!kind.is_operation()) continue;
    if (event.who != event.thread) kind.named_owner = event.who;
    if (is_host_of(event.host, event.who)) event.who.clear();  // "n1" on app-n1
    Writer& writer = writers[event.host];
    if (!event.who.empty()) writer.names[event.who].insert(event.process);
    if (!event.process.empty()) writer.processes[event.process].insert(change_in_holds(event));
  }
  std::set<std::string_view> shared_hosts;
  for (const auto& [host, writer] : writers) {
    if (writer.has_several_processes()) shared_hosts.insert(host);
  }
  for (LineKind& kind : log.kinds) {
    LockEvent& event = kind.first;
    const Writer& writer = writers[event.host];
    const bool is_stranger = !event.process.empty() && !writer.processes.empty() &&
                             !writer.processes.contains(event.process);
    if (!kind.is_operation() && !writer.names.contains(event.who)) event.who = event.thread;
    if (!event.host.empty() && writer.names.size() < 2) event.who.clear();
    if (!shared_hosts.contains(event.host) && !is_stranger) event.process.clear();
    const auto name = writer.names.find(event.who);
    const bool is_unique = name != writer.names.end() && name->second.size() == 1 &&
                           name->second.contains(event.process);
    if (event.process.empty() || is_unique || event.who == event.process) continue;
    event.who = event.who.empty() ? event.process : event.process + " " + event.who;
  }
}

}  // namespace lockstep
