#pragma once
// How a trace says what one server of several has granted. The record has only the grants of the
// service as a whole.

#include <string_view>

#include "core/digest.hpp"
#include "core/trace.hpp"

namespace lockstep {

/// Identifies the same grant on every server, and in the record.
inline std::uint64_t grant_number(std::string_view lock, std::string_view owner) {
  Digest digest;
  digest.fold(lock);
  digest.fold(owner);
  return digest.value();
}

/// A grant lasts until another entry ends it, or until its server goes down.
inline Gist gist_of_grant(std::uint64_t number, bool begins) {
  return {Gist::Kind::promises, number, begins ? Duration::max() : Duration::zero()};
}

/// The entry's node is the server. Its peer is the node that caused the change, if that is known.
inline bool is_traced_grant(const TraceEntry& entry) {
  return entry.kind == TraceKind::node && entry.gist.kind == Gist::Kind::promises;
}

}  // namespace lockstep
