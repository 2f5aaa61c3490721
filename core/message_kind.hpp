#pragma once
// Learns the kind of a message in an unknown protocol from its shape.

#include <string>
#include <string_view>

namespace lockstep {

/// Returns the message's first words, without numbers and IDs, and without the keys of those.
/// {"type": "vote", "term": 7} has the kind "type vote". A binary message is named after its first
/// byte.
std::string kind_of_message(std::string_view text);

/// One write to a connection may have several messages. Returns the beginning of the first one,
/// which follows its length or ends with its line.
std::string_view first_message_of(std::string_view bytes);

}  // namespace lockstep
