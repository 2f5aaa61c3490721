#pragma once
// Gives a program that is forked from a snapshot the random state that a fresh start would have.
//
// Python seeds its `random` module on import, which nearly every worker does during its startup.
// Without this patch, no such worker could be forked (docs/simulated-machine.md has the cost).
//
// The patch assumes nothing about Python's version or memory layout. It computes the 2,496-byte
// Mersenne Twister state that the random bytes lead to, and searches the process for it. Unless
// that state occurs exactly once, no snapshot is made and every run starts the program again, which
// is only slower. The determinism check also compares forked runs with fresh ones.

#include <cstdint>
#include <optional>
#include <string>

#include "core/random.hpp"

namespace lockstep::programs {

std::string random_bytes(Random& random, std::size_t size);

/// One read of random bytes by a program.
struct RandomRead {
  std::uint64_t to = 0;  // the buffer's address; 0 if an execve has replaced that program
  std::string bytes;
};

class PrngStatePatch {
 public:
  /// Finds the state that the process derived from the bytes. Returns nullopt if their use is
  /// unknown, or if the generator has advanced since.
  static std::optional<PrngStatePatch> find(int pid, const RandomRead& read);
  /// Whether the program's behavior is independent of the bytes.
  bool is_harmless() const { return at_ == 0; }
  /// Takes new bytes from `random`, and writes the state derived from them into the copy `pid`.
  void reseed(int pid, Random& random) const;

 private:
  std::size_t size_ = 0;  // how many bytes were read
  std::uint64_t at_ = 0;  // the address of the generator's state; 0 if the bytes are harmless
};

}  // namespace lockstep::programs
