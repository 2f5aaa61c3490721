#pragma once
// The syscalls with which a node's program has started, and its memory at some moments on the way.

#include <atomic>
#include <deque>
#include <map>
#include <memory_resource>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "programs/arch/arch.hpp"
#include "programs/copies/arena.hpp"
#include "programs/copies/process_image.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

struct RecordedCall {
  enum class Replay : std::uint8_t {
    direct,    // Only a stand-in makes the call. The Kernel does not intercept it.
    refused,   // The Kernel notes the refusal.
    executed,  // The Kernel handles the call, and a stand-in makes it.
    signaled,  // The Kernel handles it, and the stand-in runs only to take its signals.
    handled,   // The Kernel handles it, and the stand-in does not run.
    known,     // It only takes its simulated time, and its reply is `reply`.
  };

  Replay replay = Replay::handled;
  int thread = 0;  // its ID in the node
  int number = 0;
  arch::SyscallArguments arguments{};
  std::span<const MemoryChunk> inputs{};
  Reply reply{};
  TimePage clocks{};  // as the program had left them
};

/// A turn lasts from a reply until all threads are blocked in calls again.
struct RecordedTurn {
  std::uint64_t fingerprint = 0;
  WorldTime at{};
  std::span<const MemoryChunk> reads;  // by Lockstep, since the previous turn
};

struct NodeCheckpoint {
  std::size_t turns = 0;  // before it
  WorldTime at{};
  Duration cpu_time{};  // that the programs had used outside Linux
  std::vector<ProcessImage> processes;
  /// The nanoseconds that it has saved, less those of the replays that did not reach it.
  mutable std::atomic<std::int64_t> balance = 0;
};

struct Recording {
  std::string key;
  std::string node;
  Arena arena;
  std::pmr::deque<RecordedCall> calls{arena.resource()};
  std::pmr::deque<RecordedTurn> turns{arena.resource()};
  std::deque<NodeCheckpoint> checkpoints;

  /// The last checkpoint that is worth trying in a run that differs from that time on. Other nodes
  /// have usually had no effect before the first one, so that time does not apply to it.
  std::optional<std::size_t> best_checkpoint(WorldTime differs_from) const;
  /// The CPU time that a checkpoint saves, compared with the one before it.
  Duration gain_of(std::size_t checkpoint) const;

  void add_host_file(const std::string& path);
  bool has_changed_host_file() const;

 private:
  std::map<std::string, std::uint64_t> host_files_;  // with a hash of their status
};

}  // namespace lockstep::programs
