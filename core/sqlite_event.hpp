#pragma once
// SQLite runs inside a program, so its events are the steps of a transaction, and not statements.
// Their names are READ, LOCK, EXCLUSIVE, COMMIT, SYNC and UNLOCK. Event::statement is the file's
// absolute path in its node, and Event::database is the same for all nodes that share the file.

#include <string_view>

#include "core/events.hpp"

namespace lockstep {

inline bool is_sqlite(const Event& event) {
  return event.protocol == Protocol::file && !event.database.empty();
}

/// The shape of each such event begins with this, so the name of its point contains it.
constexpr std::string_view sqlite_shape_prefix = "SQLite ";

}  // namespace lockstep
