#pragma once
// The schema `lockstep_data`, which notes all changes of a PostgreSQL database.

#include <string>

#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// Fills in `values` and these:
/// - {users} follows a namespace's OID, and tests whether the application owns that schema.
/// - {gate} is the key of the advisory lock of WatchedStore::set_gate.
std::string postgres_sql(const char* text, Variables values = {});

/// The settings of Lockstep's own session, whose changes are not noted.
std::string postgres_session_settings();

/// Creates the triggers, and these objects:
/// - `changes` gets each removed row with n = -1, and each added one with n = 1. A row with n = 0
///   says that the schema has changed.
/// - `sequences` lists those that are reset.
/// - `compare_copies()` returns the changes since its last call of the data that can have no
///   triggers: materialized views and large objects.
/// - `checksums` has a Checksum for each table, less the rows that are still in `changes`. It
///   leaves out the rows of large tables, unless `sums_large_tables` is set.
std::string postgres_watching_script(bool sums_large_tables);

}  // namespace lockstep::deployment
