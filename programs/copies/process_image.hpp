#pragma once
// The state of a process that repeating its syscalls does not give to a stand-in.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "programs/arch/arch.hpp"
#include "programs/copies/memory_image.hpp"

namespace lockstep::programs {

class Kernel;

/// The argument of rt_sigaction, which differs from the C library's struct.
struct SignalAction {
  std::uint64_t handler = 0;
  std::uint64_t flags = 0;
  std::uint64_t restorer = 0;
  std::uint64_t mask = 0;

  bool has_handler() const { return handler > 1; }  // 0 is SIG_DFL, and 1 is SIG_IGN.
};

struct ThreadImage {
  arch::Registers registers;  // They repeat the call in which the thread is blocked.
  std::string vector_registers;
  std::uint64_t blocked_signals = 0;
  std::uint64_t pending_signals = 0;
};

struct ProcessImage {
  std::vector<ThreadImage> threads;
  std::map<int, SignalAction> signal_actions;
  std::map<int, std::string> descriptors;      // what each refers to, to check the copy
  std::map<int, std::int64_t> file_positions;  // Stand-ins skip the reads of read-only files.
  MemoryImage memory;
};

/// Whether each thread is blocked in a call that it can repeat without running a signal handler.
bool can_save_processes(Kernel& kernel);
/// The processes are as before, unless this fails with ErrorCode::invalid.
Result<std::vector<ProcessImage>> save_processes(Kernel& kernel, Arena& arena);
/// Turns the node's stand-ins into the saved processes.
Result<void> load_processes(Kernel& kernel, const std::vector<ProcessImage>& images);

}  // namespace lockstep::programs
