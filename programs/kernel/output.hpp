#pragma once
// Splits the standard output and error of a node's programs into lines, for Run::on_line.

#include <cstdint>
#include <string>

#include "programs/files/location.hpp"
#include "programs/kernel/refusal_log.hpp"
#include "programs/kernel/thread.hpp"
#include "programs/program.hpp"
#include "programs/sandbox/supervisor.hpp"

namespace lockstep::programs {

class Output {
 public:
  Output(Env& env, Run& run, const Supervisor& supervisor, RefusalLog& refusals);

  enum Stream : std::int8_t { none = -1, standard = 0, error = 1 };
  /// The stream that a program's open file refers to, if any.
  Stream stream_of(const Location& file) const;
  /// Consumes `text` up to and including its first newline. Returns the number of bytes consumed.
  std::size_t take(Stream stream, std::string_view text, int pid = 0);
  /// Reads output that reached the pipes without an intercepted write.
  void drain();
  /// Reports the remaining output after the programs have ended, even without a final newline.
  void finish();
  std::size_t total() const { return total_; }

 private:
  void report_line(Stream stream, int pid = 0);

  Env& env_;
  Run& run_;
  RefusalLog& refusals_;
  int pipes_[2];
  std::uint64_t device_;
  std::uint64_t inodes_[2];
  std::string lines_[2];  // the incomplete line of each stream
  std::size_t total_ = 0;
};

}  // namespace lockstep::programs
