// new and delete for the browser. A run makes and drops small objects all the time, coroutine
// frames above all, and wasi-libc's malloc, which joins and splits its blocks each time, took an
// eighth of it. Here a small block that was dropped waits for the next object of its size.

#ifdef __wasm__  // elsewhere the program has mimalloc
#include <array>
#include <cstddef>
#include <cstdlib>
#include <new>

namespace {

/// Stands before each object.
struct alignas(std::max_align_t) Block {
  std::size_t size;  // of the object, in Blocks
  Block* next;       // of those that wait
};

std::array<Block*, 128> waiting{};  // by size

}  // namespace

void* operator new(std::size_t bytes) {
  const std::size_t size = bytes / sizeof(Block) + 1;
  Block* block = size < waiting.size() ? waiting[size] : nullptr;
  if (block != nullptr) {
    waiting[size] = block->next;
    return block + 1;
  }
  const std::size_t whole = (size + 1) * sizeof(Block);
  if (whole > bytes) block = static_cast<Block*>(std::malloc(whole));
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
  if (block->size >= waiting.size()) return std::free(block);
  block->next = waiting[block->size];
  waiting[block->size] = block;
}

void operator delete(void* object, std::size_t /*bytes*/) noexcept {
  operator delete(object);
}

// libc++ without exceptions takes these straight from malloc.
void* operator new[](std::size_t bytes, const std::nothrow_t& tag) noexcept {
  return operator new(bytes, tag);
}
#endif
