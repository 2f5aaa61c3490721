#pragma once
// The memory of one recording, which is freed all at once.

#include <cstdint>
#include <memory_resource>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::programs {

/// A range of a process's memory. `bytes` is shorter than `size` if the rest is not mapped.
template <class Bytes>
struct MemoryRange {
  int process = 0;  // its ID in the node, where several processes are mixed
  std::uint64_t address = 0;
  std::size_t size = 0;
  Bytes bytes;
};
using MemoryChunk = MemoryRange<std::string_view>;  // The bytes are in an Arena.
using MemoryCopies = std::vector<MemoryRange<std::string>>;

/// It uses shared mappings. Lockstep forks a supervisor for each node of each run, and Linux would
/// copy the page tables of private ones each time (vma_needs_copy in mm/memory.c).
class Arena final : private std::pmr::memory_resource {
 public:
  Arena() = default;
  Arena(const Arena&) = delete;
  Arena& operator=(const Arena&) = delete;
  ~Arena() override;

  std::pmr::memory_resource* resource() { return this; }
  char* allocate_bytes(std::size_t size) { return static_cast<char*>(allocate(size)); }
  std::span<const MemoryChunk> keep(const MemoryCopies& copies);

  /// The bytes that all arenas have given out.
  static std::size_t total_size();

 private:
  void* do_allocate(std::size_t size, std::size_t alignment) override;
  void do_deallocate(void*, std::size_t, std::size_t) override {}
  bool do_is_equal(const memory_resource& other) const noexcept override { return this == &other; }

  std::vector<std::span<char>> blocks_;
  std::span<char> free_;
  std::size_t size_ = 0;
};

}  // namespace lockstep::programs
