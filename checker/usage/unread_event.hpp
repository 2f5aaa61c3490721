#pragma once
// What a run and a test say about a request that Lockstep could not interpret.

#include <string>

#include "core/cut.hpp"
#include "core/events.hpp"

namespace lockstep {

/// A run names no more than these.
constexpr std::size_t most_unread_parts = 5;

/// A noun phrase for what is not known. Empty if the request was understood, or has failed.
inline std::string unread_part_of(const Event& event) {
  constexpr std::size_t longest_quote = 100;
  if (event.is_understood || !event.result.is_ok()) return {};
  if (!is_sql(event.protocol)) return "the effect of the unknown command " + event.name;
  return "locks in a statement that could not be parsed (" + cut(event.shape, longest_quote) + ")";
}

}  // namespace lockstep
