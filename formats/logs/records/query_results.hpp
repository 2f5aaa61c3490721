#pragma once
// What a store of logs answers to a query, saved as it came: the entries lie deep in it, and each
// store has them in a shape of its own.

#include <functional>
#include <string_view>

#include "formats/logs/records/log_record.hpp"

namespace lockstep {

/// Takes an entry, and a text in which its fields stand by their names.
using HearEntry = std::function<void(const LogRecord& entry, std::string_view fields)>;

/// Tells the entries of a search of Elasticsearch, of a query of Loki or of CloudWatch Logs
/// Insights; also of several pages in one file. False where the text is none of these.
bool read_store_answer(std::string_view text, const HearEntry& hear);

}  // namespace lockstep
