#pragma once
// HTTP messages with all their headers and their whole body, which events do not keep.

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace lockstep::protocols {

using HttpHeaders = std::vector<std::pair<std::string, std::string>>;

inline std::optional<std::string_view> value_of(const HttpHeaders& pairs, std::string_view name) {
  for (const auto& [one, value] : pairs) {
    if (one == name) return value;
  }
  return std::nullopt;
}

struct WholeHttpMessage {
  std::string method{};  // of a request
  std::string target{};
  int status = 0;         // of a response
  HttpHeaders headers{};  // with names in lower case
  std::string body{};

  std::string_view header(std::string_view name) const {
    return value_of(headers, name).value_or("");
  }
};

/// Removes the first request from the bytes. Returns nothing if it is incomplete, and one without a
/// method if the bytes are not HTTP.
std::optional<WholeHttpMessage> take_http_request(std::string& bytes);

/// Removes the first response that is not informational, as far as the bytes have it.
WholeHttpMessage take_http_response(std::string_view& bytes, const std::string& method);

}  // namespace lockstep::protocols
