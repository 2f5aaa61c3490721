#pragma once
// Compressed bodies: gzip, deflate, br and zstd (RFC 9110, section 8.4.1; RFC 7932; RFC 8878).

#include <optional>
#include <string>

#include "formats/protocols/http_message.hpp"
#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// Returns nothing if the headers name no coding, or if the body does not have that coding.
std::optional<std::string> decompressed_body(const Variables& headers, const std::string& body);
/// The same in place. The headers stay, so that a request can be compressed again.
void decompress_body(protocols::WholeHttpMessage& message);

/// A body that has the headers' coding already stays as it is, as does one with an unknown coding.
std::string compressed_body(const Variables& headers, std::string body);

}  // namespace lockstep::deployment
