#pragma once
// Reads structured log entries: flat or nested JSON objects from loggers, container runtimes and
// log store exports.

#include <optional>

#include "formats/logs/records/log_record.hpp"
#include "formats/syntax/json_objects.hpp"

namespace lockstep {

/// Returns nullopt if the text is not a JSON object, or has neither a message nor a lock name.
std::optional<LogRecord> read_json_record(const PlacedText& object);

/// Adds the fields of an object that follows a message:
/// Lock acquired {"lock":"orders","host":"web-1"}
void add_json_fields(std::string_view object, LogRecord& record);

}  // namespace lockstep
