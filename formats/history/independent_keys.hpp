#pragma once
// jepsen.independent puts many registers or locks into one history by writing each value as [key
// value]. The value of a cas may also be [key from to].

#include "core/history.hpp"
#include "formats/text/file_error.hpp"

namespace lockstep {

/// Moves the key from the value to Op::key. Returns false if the value is not such a list. Leaves
/// nemesis operations unchanged.
bool split_key(Op& op);

/// The error to report when split_key fails.
FileError missing_key_error(Place at);

/// True if the values certainly have keys: all are such lists, and at least one call has [key nil].
bool values_have_keys(const History& history);

}  // namespace lockstep
