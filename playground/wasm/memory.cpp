// operator new and delete for the browser, with a free list for each small size. A run allocates
// many small objects, mostly coroutine frames. wasi-libc's malloc splits and merges blocks each
// time, which took an eighth of the run time.

#ifdef __wasm__  // the native build uses mimalloc
#include <array>
#include <cstddef>
#include <cstdlib>
#include <new>

namespace {

/// The header before each allocation.
struct alignas(std::max_align_t) Block {
  std::size_t size;  // the size of the allocation, in units of sizeof(Block)
  Block* next;       // the next block in the free list
};

std::array<Block*, 128> free_lists{};  // indexed by Block::size

}  // namespace

void* operator new(std::size_t bytes) {
  const std::size_t size = bytes / sizeof(Block) + 1;
  Block* block = size < free_lists.size() ? free_lists[size] : nullptr;
  if (block != nullptr) {
    free_lists[size] = block->next;
    return block + 1;
  }
  const std::size_t total = (size + 1) * sizeof(Block);
  if (total > bytes) block = static_cast<Block*>(std::malloc(total));
  if (block == nullptr) throw std::bad_alloc();
  block->size = size;
  return block + 1;
}

void* operator new(std::size_t bytes, const std::nothrow_t& /*tag*/) noexcept {
  try {
    return operator new(bytes);
  } catch (const std::bad_alloc&) {
    return nullptr;
  }
}

void operator delete(void* object) noexcept {
  if (object == nullptr) return;
  Block* block = static_cast<Block*>(object) - 1;
  if (block->size >= free_lists.size()) return std::free(block);
  block->next = free_lists[block->size];
  free_lists[block->size] = block;
}

void operator delete(void* object, std::size_t /*bytes*/) noexcept {
  operator delete(object);
}

// libc++ without exceptions would call malloc directly here, and the block would have no header.
void* operator new[](std::size_t bytes, const std::nothrow_t& tag) noexcept {
  return operator new(bytes, tag);
}
#endif
