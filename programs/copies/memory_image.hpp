#pragma once
// The memory that a process has written.

#include <span>
#include <vector>

#include "core/result.hpp"
#include "programs/copies/arena.hpp"
#include "programs/kernel/memory_map.hpp"

namespace lockstep::programs {

struct MemoryImage {
  std::vector<Mapping> layout;
  std::vector<MemoryChunk> pages;
};

Result<MemoryImage> save_memory(int pid, Arena& arena);
/// Fails unless the process has the same mappings already.
Result<void> load_memory(int pid, const MemoryImage& image);

/// This also writes to read-only pages, and lets the stack grow.
bool write_chunks(int tid, std::span<const MemoryChunk> chunks);

}  // namespace lockstep::programs
