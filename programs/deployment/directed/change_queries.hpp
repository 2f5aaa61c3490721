#pragma once
// The statements with which each kind of store notes and returns its changed data.

#include <string>
#include <string_view>
#include <vector>

#include "programs/deployment/invariants/probe_runner.hpp"

namespace lockstep::deployment {

std::string postgres_triggers(std::size_t skipped_ids);
/// MariaDB has no generic trigger, so `mysql_triggers` needs the rows of this query.
std::string mysql_tables_query();
std::vector<std::string> mysql_triggers(const Rows& tables, std::size_t skipped_ids);

/// Each row has a table, one of its rows as JSON, and how often that was added or removed.
constexpr std::string_view changed_rows_query = "SELECT name, item, n FROM lockstep_data.changes";

/// Its reply has three strings for each element: the key, a hash's field or nothing, and the value.
std::string redis_keys_query(const Words& keys);

}  // namespace lockstep::deployment
