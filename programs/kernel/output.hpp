#pragma once
// What the programs of one node write to their standard output and error, line by line.

#include <cstdint>
#include <string>

#include "programs/files/location.hpp"
#include "programs/kernel/thread.hpp"
#include "programs/program.hpp"
#include "programs/sandbox/supervisor.hpp"

namespace lockstep::programs {

class Output {
 public:
  Output(Env& env, Run& run, const Supervisor& supervisor);

  enum Stream : std::int8_t { none = -1, standard = 0, error = 1 };
  /// Which of the two a program's descriptor is.
  Stream stream_of(const Location& file) const;
  /// Takes text, up to the end of its first line: how much of it that was.
  std::size_t take(Stream stream, std::string_view text, int pid = 0);
  /// What reached us by other ways than a write that we answered.
  void drain();
  /// Programs have ended: what they left without an end of line counts as a line.
  void finish();
  std::size_t total() const { return total_; }

 private:
  void tell(Stream stream, int pid = 0);

  Env& env_;
  Run& run_;
  int pipes_[2];
  std::uint64_t device_;
  std::uint64_t inodes_[2];
  std::string lines_[2];  // unfinished
  std::size_t total_ = 0;
};

}  // namespace lockstep::programs
