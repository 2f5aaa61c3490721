#pragma once
// What a replay of real programs looks at from outside: the stacks of senders, or the frozen nodes.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/source_line.hpp"
#include "core/time.hpp"

namespace lockstep {

/// All that one node has printed. Each line begins with its time.
struct NodeLog {
  std::string node;
  std::string text;
};

struct FrozenProcess {
  int pid = 0;  // on the host
  std::string command{};
};

struct FrozenNode {
  std::string name;
  std::vector<FrozenProcess> processes{};
  /// The files that its programs have written, and all in its data directory. The keys are paths
  /// in the node, and the values are paths under which the host can read them.
  std::map<std::string, std::string> files{};
};

/// A query for a service, or a shell command.
struct FrozenProbe {
  std::string text;
  bool is_query = false;
  std::string service{};  // if empty, the only one that takes such a query

  std::vector<std::string> output{};
  std::string error{};  // empty if it succeeded
};

struct Freeze {
  WorldTime at = WorldTime::max();  // The run freezes at its end if that comes first.
  std::vector<FrozenProbe> probes{};
  /// Called first, before a probe lets the servers run on.
  std::function<void(WorldTime, const std::vector<FrozenNode>&, const std::vector<NodeLog>&)>
      on_frozen{};
  /// Called after the probes. A debugger can attach to the processes until it returns.
  std::function<void(const std::vector<FrozenNode>&)> on_stopped{};
};

/// An event of an earlier run of the same scenario, whose sender's stack is wanted.
struct WantedStack {
  static constexpr std::uint64_t any_thread = UINT64_MAX;

  std::size_t event = 0;
  std::string node;
  std::uint64_t thread = 0;  // ThreadId::thread
  WorldTime sent{};
};

/// Stacks are stored by Event::index. A message that only the trace has gets this plus its index.
constexpr std::size_t first_traced_message = SIZE_MAX / 2;

struct Inspection {
  std::vector<WantedStack> senders{};
  std::map<std::size_t, CallStack> stacks{};  // the result, by Event::index
  std::optional<Freeze> freeze{};
  bool may_disturb = false;  // A JVM is then made to print its threads.
  /// A client whose threads are read at the time `sent`. A JVM or a Go program prints them instead.
  std::optional<WantedStack> waiter{};
  std::vector<CallStack> waiting_stacks{};  // the result
  std::vector<std::string> variables{};     // "NAME=value", put in front of the programs' own value
};

}  // namespace lockstep
