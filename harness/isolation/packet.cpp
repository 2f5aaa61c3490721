#include "harness/isolation/packet.hpp"

#include <optional>

#include "harness/isolation/bytes.hpp"

namespace lockstep {
namespace {

/// One more than the index; 0: there is none.
void put(ByteWriter& writer, const std::optional<std::size_t>& index) {
  writer.put(static_cast<std::uint64_t>(index ? *index + 1 : 0));
}

std::optional<std::size_t> index_in(ByteReader& reader) {
  const std::uint64_t number = reader.number();
  if (number == 0) return std::nullopt;
  return static_cast<std::size_t>(number - 1);
}

void put(ByteWriter& writer, const Verdict& verdict) {
  writer.put(verdict.property);
  writer.put(static_cast<std::uint64_t>(verdict.status));
  writer.put(static_cast<std::uint64_t>(verdict.claimed));
  writer.put(verdict.explanation);
  writer.put(static_cast<std::uint64_t>(verdict.at.has_value()));
  writer.put(verdict.at ? nanos(*verdict.at) : std::int64_t{0});
  writer.put(verdict.tried);
  writer.put(static_cast<std::uint64_t>(verdict.witness.size()));
  for (const Evidence& evidence : verdict.witness) {
    writer.put(nanos(evidence.at));
    writer.put(evidence.who);
    writer.put(evidence.text);
    writer.put(evidence.op);
    writer.put(static_cast<std::uint64_t>(evidence.source.of));
    writer.put(static_cast<std::uint64_t>(evidence.source.index));
    writer.put(evidence.sort);
  }
  writer.put(static_cast<std::uint64_t>(verdict.breach.kind));
  put(writer, verdict.breach.first);
  put(writer, verdict.breach.second);
  writer.put(static_cast<std::uint64_t>(verdict.tested));
}

void put(ByteWriter& writer, const ProgramError& error) {
  writer.put(error.node);
  writer.put(static_cast<std::uint64_t>(error.server));
  writer.put(error.ending);
  writer.put(error.text);
  writer.put(nanos(error.at));
  writer.put(error.count);
  writer.put(static_cast<std::uint64_t>(error.fatal));
}

ProgramError program_error_in(ByteReader& reader) {
  ProgramError error;
  error.node = reader.text();
  error.server = reader.number() != 0;
  error.ending = reader.text();
  error.text = reader.text();
  error.at = WorldTime(Duration(reader.whole()));
  error.count = reader.number();
  error.fatal = reader.number() != 0;
  return error;
}

Verdict verdict_in(ByteReader& reader) {
  Verdict verdict;
  verdict.property = reader.text();
  verdict.status = static_cast<Status>(reader.number());
  verdict.claimed = reader.number() != 0;
  verdict.explanation = reader.text();
  const bool timed = reader.number() != 0;
  const WorldTime at{Duration(reader.whole())};
  if (timed) verdict.at = at;
  verdict.tried = reader.number();
  for (std::uint64_t left = reader.number(); left > 0 && reader.good(); --left) {
    Evidence evidence;
    evidence.at = WorldTime(Duration(reader.whole()));
    evidence.who = reader.text();
    evidence.text = reader.text();
    evidence.op = reader.whole();
    evidence.source.of = static_cast<Source::Of>(reader.number());
    evidence.source.index = static_cast<std::size_t>(reader.number());
    evidence.sort = reader.text();
    verdict.witness.push_back(std::move(evidence));
  }
  verdict.breach.kind = static_cast<BreachKind>(reader.number());
  verdict.breach.first = index_in(reader);
  verdict.breach.second = index_in(reader);
  verdict.tested = reader.number() != 0;
  return verdict;
}

}  // namespace

std::string packed(const Outcome& outcome) {
  ByteWriter writer;
  writer.put(outcome.failure);
  writer.put(outcome.gave_up);
  writer.put(outcome.diverged);
  writer.put(outcome.digest);
  writer.put(outcome.stats.events);
  writer.put(outcome.stats.messages);
  writer.put(outcome.stats.simulated.count());
  writer.put(outcome.stats.holds);
  writer.put(outcome.stats.faults_in_hold);
  writer.put(outcome.stats.long_holds);
  writer.put(outcome.stats.takeovers);
  writer.put(outcome.stats.shared_holds);
  writer.put(static_cast<std::uint64_t>(outcome.stats.uncontended));
  writer.put(static_cast<std::uint64_t>(outcome.program_errors.size()));
  for (const ProgramError& error : outcome.program_errors) put(writer, error);
  writer.put(static_cast<std::uint64_t>(outcome.verdicts.size()));
  for (const Verdict& verdict : outcome.verdicts) put(writer, verdict);
  return writer.take();
}

bool unpack(std::string_view bytes, Outcome& outcome) {
  ByteReader reader(bytes);
  outcome.failure = reader.text();
  outcome.gave_up = reader.text();
  outcome.diverged = reader.text();
  outcome.digest = reader.number();
  outcome.stats.events = reader.number();
  outcome.stats.messages = reader.number();
  outcome.stats.simulated = Duration(reader.whole());
  outcome.stats.holds = reader.number();
  outcome.stats.faults_in_hold = reader.number();
  outcome.stats.long_holds = reader.number();
  outcome.stats.takeovers = reader.number();
  outcome.stats.shared_holds = reader.number();
  outcome.stats.uncontended = reader.number() != 0;
  for (std::uint64_t left = reader.number(); left > 0 && reader.good(); --left) {
    outcome.program_errors.push_back(program_error_in(reader));
  }
  for (std::uint64_t left = reader.number(); left > 0 && reader.good(); --left) {
    outcome.verdicts.push_back(verdict_in(reader));
  }
  return reader.complete();
}

}  // namespace lockstep
