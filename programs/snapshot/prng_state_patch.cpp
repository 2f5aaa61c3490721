#include "programs/snapshot/prng_state_patch.hpp"

#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <functional>
#include <string_view>

#include "programs/kernel/memory_map.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {
namespace {

/// glibc's malloc reads a random key to detect double frees (tcache_key_initialize in malloc.c).
/// The key has no other effect.
constexpr std::size_t malloc_key_size = 8;

/// Python's `random` seeds its Mersenne Twister with a key as long as the state
/// (random_seed_urandom in _randommodule.c).
constexpr std::size_t twister_words = 624;
using Twister = std::array<std::uint32_t, twister_words>;

/// init_by_array of Matsumoto and Nishimura's mt19937ar.c, with a key as long as the state.
Twister twister_of(const std::string& bytes) {
  Twister key;
  std::memcpy(key.data(), bytes.data(), sizeof key);
  Twister state;
  state[0] = 19650218;
  const auto before = [&state](std::size_t i) { return state[i - 1] ^ state[i - 1] >> 30; };
  for (std::uint32_t i = 1; i < twister_words; ++i) state[i] = 1812433253 * before(i) + i;
  std::uint32_t i = 1;
  const auto step = [&] {
    if (++i < twister_words) return;
    state[0] = state[twister_words - 1];
    i = 1;
  };
  for (std::uint32_t j = 0; j < twister_words; ++j) {
    state[i] = (state[i] ^ before(i) * 1664525) + key[j] + j;
    step();
  }
  for (std::uint32_t k = 1; k < twister_words; ++k) {
    state[i] = (state[i] ^ before(i) * 1566083941) - i;
    step();
  }
  state[0] = 0x80000000;
  return state;
}

std::string_view bytes_of(const Twister& state) {
  return {reinterpret_cast<const char*>(state.data()), sizeof state};
}

/// Whether the address is in libc's static data. Its .bss is the anonymous mapping after the file.
bool is_in_libc_data(std::uint64_t at, int pid) {
  std::uint64_t end_of_libc = 0;
  for (const Mapping& mapping : memory_map(pid)) {
    const bool follows = mapping.begin == end_of_libc && !mapping.is_file();
    if (mapping.path.ends_with("/libc.so.6") || follows) end_of_libc = mapping.end;
    if (at >= mapping.begin && at < mapping.end) return end_of_libc == mapping.end;
  }
  return false;
}

/// The address of `bytes` in the process's writable memory; 0 unless they occur exactly once.
std::uint64_t find_unique(std::string_view bytes, int pid) {
  // string::find is slow here: it stops at every match of the first byte, which is zero.
  const std::boyer_moore_horspool_searcher searcher(bytes.begin(), bytes.end());
  std::uint64_t found = 0;
  for (const Mapping& mapping : memory_map(pid)) {
    if (mapping.permissions != "rw-p") continue;
    const std::uint64_t from = mapping.begin;
    std::string text(mapping.end - from, '\0');
    const iovec here{text.data(), text.size()};
    const iovec there{pointer_to(from), text.size()};
    if (::process_vm_readv(pid, &here, 1, &there, 1, 0) <= 0) continue;
    for (auto at = text.begin(); (at = std::search(at, text.end(), searcher)) != text.end(); ++at) {
      if (found != 0) return 0;
      found = from + static_cast<std::uint64_t>(at - text.begin());
    }
  }
  return found;
}

}  // namespace

std::string random_bytes(Random& random, std::size_t size) {
  std::string bytes(size, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random.next());
  return bytes;
}

std::optional<PrngStatePatch> PrngStatePatch::find(int pid, const RandomRead& read) {
  PrngStatePatch patch;
  patch.size_ = read.bytes.size();
  if (read.to == 0) return patch;
  if (patch.size_ == malloc_key_size && is_in_libc_data(read.to, pid)) return patch;
  if (patch.size_ != sizeof(Twister)) return std::nullopt;
  patch.at_ = find_unique(bytes_of(twister_of(read.bytes)), pid);
  return patch.at_ == 0 ? std::nullopt : std::optional(patch);
}

void PrngStatePatch::reseed(int pid, Random& random) const {
  const std::string bytes = random_bytes(random, size_);
  if (is_harmless()) return;
  Twister state = twister_of(bytes);
  const iovec here{state.data(), sizeof state};
  const iovec there{pointer_to(at_), sizeof state};
  (void)::process_vm_writev(pid, &here, 1, &there, 1, 0);
}

}  // namespace lockstep::programs
