#pragma once
// Entries of structured logs: one JSON object each, flat or nested, as loggers, containers and
// exports of log stores write them.

#include <optional>

#include "formats/logs/records/log_record.hpp"
#include "formats/syntax/json_objects.hpp"

namespace lockstep {

/// Nothing where this is no JSON object, or one that tells neither what happened nor to which lock.
std::optional<LogRecord> read_json_record(const PlacedText& object);

/// What an object behind a message says more: Lock acquired {"lock":"orders","host":"web-1"}
void add_json_fields(std::string_view object, LogRecord& record);

}  // namespace lockstep
