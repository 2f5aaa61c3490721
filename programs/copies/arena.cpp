#include "programs/copies/arena.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <atomic>
#include <memory>
#include <new>
#include <utility>

namespace lockstep::programs {
namespace {

std::atomic<std::size_t> size_of_all_arenas = 0;

}  // namespace

Arena::~Arena() {
  for (const std::span<char> block : blocks_) ::munmap(block.data(), block.size());
  size_of_all_arenas -= size_;
}

std::size_t Arena::total_size() {
  return size_of_all_arenas;
}

void* Arena::do_allocate(std::size_t size, std::size_t) {
  constexpr std::size_t alignment = alignof(std::max_align_t);
  constexpr std::size_t smallest_block = 32 << 20;  // Its pages use no memory until they are used.
  size = (size / alignment + 1) * alignment;
  if (size > free_.size()) {
    const std::size_t length = std::max(size, smallest_block);
    void* const block =
        ::mmap(nullptr, length, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (block == MAP_FAILED) throw std::bad_alloc();
    free_ = blocks_.emplace_back(static_cast<char*>(block), length);
  }
  size_ += size;
  size_of_all_arenas += size;
  return std::exchange(free_, free_.subspan(size)).data();
}

std::span<const MemoryChunk> Arena::keep(const MemoryCopies& copies) {
  if (copies.empty()) return {};
  auto* const chunks = static_cast<MemoryChunk*>(allocate(copies.size() * sizeof(MemoryChunk)));
  for (MemoryChunk* next = chunks; const auto& [process, address, size, bytes] : copies) {
    char* const kept = allocate_bytes(bytes.size());
    bytes.copy(kept, bytes.size());
    std::construct_at(next++, MemoryChunk{process, address, size, {kept, bytes.size()}});
  }
  return {chunks, copies.size()};
}

}  // namespace lockstep::programs
