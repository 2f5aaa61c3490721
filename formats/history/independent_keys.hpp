#pragma once
// Values that are [key value], as jepsen.independent has them, for many registers or locks in one
// history. Of a cas they may be [key from to].

#include "core/history.hpp"
#include "formats/text/file_error.hpp"

namespace lockstep {

/// Moves the key out of the value; false where the value is no such list. The nemesis keeps its
/// values whole.
bool split_key(Op& op);

/// What to say where split_key found none.
FileError no_key(Place at);

/// True where values can't be anything else: each is such a list, and one is that of a call that
/// has nothing to tell but the key, as in [key nil].
bool values_have_keys(const History& history);

}  // namespace lockstep
