#pragma once
// The JSON of a HAR file, as browsers and proxies write it.

#include <nlohmann/json.hpp>
#include <string>

#include "formats/text/file_error.hpp"

namespace lockstep::deployment {

using HarJson = nlohmann::json;

constexpr const char* export_advice = "export the visit again as a HAR file";

/// A string of the result may have bytes that are not UTF-8. No error quotes the text.
FileResult<HarJson> parse_har(std::string text);

/// Tools leave out members, or set them to null.
const HarJson& member_of(const HarJson& object, const char* name);
std::string text_of(const HarJson& object, const char* name);

}  // namespace lockstep::deployment
