#include "harness/isolation/packet.hpp"

#include <cereal/cereal.hpp>
#include <cereal/types/chrono.hpp>
#include <optional>
#include <utility>

// This archive checks every length against the input, which a crashing child may have truncated.
#include "backends/raft/encoding.hpp"

namespace lockstep {

// cereal finds these functions by argument-dependent lookup. The structured bindings stop compiling
// when a field is added, so that no field is forgotten.

template <class Archive>
void serialize(Archive& archive, Evidence& evidence) {
  auto& [at, who, text, op, source, sort] = evidence;
  archive(at, who, text, op, source.of, source.index, sort);
}

template <class Archive>
void serialize(Archive& archive, Verdict& verdict) {
  auto& [property, status, claimed, explanation, witness, at, tried, breach, tested] = verdict;
  archive(property, status, claimed, explanation, witness, at, tried, tested);
  archive(breach.kind, breach.first, breach.second);
}

template <class Archive>
void serialize(Archive& archive, ProgramError& error) {
  auto& [node, server, ending, text, at, count, fatal, signal] = error;
  archive(node, server, ending, text, at, count, fatal, signal);
}

template <class Archive>
void serialize(Archive& archive, Stats& stats) {
  auto& [events, messages, simulated, holds, faults_in_hold, long_holds, takeovers, shared_holds,
         uncontended] = stats;
  archive(events, messages, simulated, holds, faults_in_hold, long_holds, takeovers, shared_holds,
          uncontended);
}

/// Only the parts that packed() promises.
template <class Archive>
void serialize(Archive& archive, Outcome& outcome) {
  archive(outcome.failure, outcome.gave_up, outcome.diverged, outcome.digest, outcome.stats,
          outcome.program_errors, outcome.verdicts);
}

std::string packed(const Outcome& outcome) {
  return raft::to_bytes(outcome);
}

bool unpack(std::string_view bytes, Outcome& outcome) {
  std::optional<Outcome> decoded = raft::from_bytes<Outcome>(std::string(bytes));
  if (decoded) outcome = std::move(*decoded);
  return decoded.has_value();
}

}  // namespace lockstep
