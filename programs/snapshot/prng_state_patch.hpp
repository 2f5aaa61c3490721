#pragma once
// What programs are known to make of random bytes that they read when they start. Where it is
// known, a copy of a started program can be given others.

#include <cstdint>
#include <optional>
#include <string>

#include "core/random.hpp"

namespace lockstep::programs {

/// `size` random bytes.
std::string draw_bytes(Random& random, std::size_t size);

/// Random bytes that a program has read at once.
struct Drawn {
  std::uint64_t to = 0;  // where it wanted them; 0: with that program they are gone
  std::string bytes;
};

class PrngStatePatch {
 public:
  /// What the process `pid` has made of them; none when it isn't known, or has been used since.
  static std::optional<PrngStatePatch> find(int pid, const Drawn& drawn);
  /// Nothing that the program does depends on them.
  bool is_harmless() const { return at_ == 0; }
  /// Gives the process `pid`, a copy of that one, what it would have made of other bytes.
  void draw_anew(int pid, Random& random) const;

 private:
  std::size_t size_ = 0;  // how many bytes were read
  std::uint64_t at_ = 0;  // where a generator's state lies; 0: nothing depends on them
};

}  // namespace lockstep::programs
