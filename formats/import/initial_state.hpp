#pragma once
// A recording may start when a register already has a value, or when a lock is already held. These
// functions add that initial state as operations.

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "formats/history/file.hpp"

namespace lockstep {

/// Returns each key's possible initial values: those that a read returned, or a cas expected,
/// before the first write completed. Omits locks, and keys without such values.
std::map<std::string, std::vector<OpValue>> possible_initial_values(const History& history);

/// Inserts a write of each value before the first event, each by a new process.
void prepend_initial_writes(HistoryFile& file, const std::map<std::string, OpValue>& values);

/// Inserts an acquire before the first event for each owner that starts with a release.
void prepend_initial_acquires(HistoryFile& file);

/// True if an owner's first operation on a lock is a successful release.
bool starts_with_release(const History& history);

/// Maps every key of the history to `value`.
std::map<std::string, OpValue> value_for_each_key(const History& history, const OpValue& value);

}  // namespace lockstep
