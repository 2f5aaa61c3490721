#pragma once
// Reads saved query results of log stores. Each store nests the entries in its own JSON layout.

#include <functional>
#include <string_view>

#include "formats/logs/records/log_record.hpp"

namespace lockstep {

/// Receives an entry, and the raw text in which its fields can be looked up by name.
using EntryCallback = std::function<void(const LogRecord& entry, std::string_view fields)>;

/// Calls `on_entry` for each entry in a result from Elasticsearch, Loki or CloudWatch Logs
/// Insights. The text may contain several pages. Returns false if it has none of these formats.
bool read_query_results(std::string_view text, const EntryCallback& on_entry);

}  // namespace lockstep
