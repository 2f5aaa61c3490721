#pragma once
// Keeps as much of a recorded response as is needed to tell whether a replay got the same one.

#include <optional>
#include <string>
#include <vector>

#include "formats/protocols/http_message.hpp"

namespace lockstep::deployment {

/// Its terms without the tokens (formats/text/response_terms.hpp). Returns nothing if the recording
/// may lack its content.
std::optional<std::vector<std::string>> terms_of_recorded(
    const protocols::WholeHttpMessage& response);

}  // namespace lockstep::deployment
