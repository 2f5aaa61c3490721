#pragma once
// Decides whether two accesses concern the same key or row.

#include <vector>

#include "checker/work/units.hpp"

namespace lockstep {

/// Whether the two may concern the same key or row.
bool may_meet(const Touch& one, const Touch& other);
/// Whether they certainly do.
bool share_row(const Touch& one, const Touch& other);

/// The columns that identify the rows of an access.
const std::vector<Field>& row_key_of(const DataAccess& access);
/// A value that the server computes may be equal to any other.
bool has_field(const std::vector<Field>& fields, const Field& field, bool with_value);
bool is_same_request(const Event& one, const Event& other);
/// Only the table's schema may know the key of such a statement.
bool is_upsert_without_key(const Touch& write);

}  // namespace lockstep
