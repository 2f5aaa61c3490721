#pragma once
// What SQL databases, MongoDB and DynamoDB have in common. A collection counts as a table, and a
// document or an item as a row.

#include "core/events.hpp"

namespace lockstep {

/// Whether an access names a table and selects rows in it, and a write counts only once committed.
constexpr bool has_rows(Protocol protocol) {
  return is_sql(protocol) || protocol == Protocol::mongodb || protocol == Protocol::dynamodb;
}

}  // namespace lockstep
