#pragma once
// The values of PostgreSQL's wire protocol, in text and binary format.

#include <cstdint>
#include <string_view>

#include "core/events.hpp"

namespace lockstep::protocols {

/// `type` is the OID, or 0 if it is unknown. A binary value becomes the text that the server would
/// print for it, or hexadecimal digits if its type is not a common one.
Datum postgres_value(std::string_view bytes, std::uint64_t type, bool is_binary);

}  // namespace lockstep::protocols
