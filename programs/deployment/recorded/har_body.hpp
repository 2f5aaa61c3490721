#pragma once
// A HAR file has each body as text, so tools convert, shorten or leave out what is not text. This
// finds the bytes that were sent, or that they are lost.

#include <filesystem>
#include <string>

#include "programs/deployment/config/deployment.hpp"
#include "programs/deployment/recorded/har_json.hpp"

namespace lockstep::deployment {

struct HarBody {
  std::string bytes{};  // not compressed
  bool is_complete = true;
};

/// `request` is the entry's member of that name, and `headers` must include its type.
HarBody body_of_request(const HarJson& request, const Variables& headers,
                        const std::filesystem::path& directory);

/// Of the member `postData` or `content`.
std::string content_of(const HarJson& content, const std::filesystem::path& directory);

}  // namespace lockstep::deployment
