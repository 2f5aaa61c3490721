#pragma once
// What was so when a recording began, and no line of it says: a register had a value, somebody held
// the lock.

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "formats/history/file.hpp"

namespace lockstep {

/// What each key may have begun with, if that is told by nothing but what happened first: the
/// values that were read, or expected by a cas, before the first write had returned. Of locks, and
/// of keys without such, nothing.
std::map<std::string, std::vector<OpValue>> possible_beginnings(const History& history);

/// Puts a write of these values before all else, each by a process of its own.
void begin_with(HistoryFile& file, const std::map<std::string, OpValue>& values);

/// Lets whoever first released a lock have acquired it before the recording began.
void begin_held(HistoryFile& file);

/// True where an owner's first operation on a lock is a release that succeeded.
bool may_begin_held(const History& history);

/// Every key of the history, with one value.
std::map<std::string, OpValue> each_key(const History& history, const OpValue& value);

}  // namespace lockstep
