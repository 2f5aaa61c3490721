#pragma once
// A published or delivered message of NATS.

#include <map>
#include <string>

namespace lockstep::protocols {

struct NatsMessage {
  std::string subject{};
  std::string reply_to{};  // empty unless it is a request
  std::string status{};    // "503" or "404 Message Not Found"; empty in an ordinary message
  std::map<std::string, std::string> headers{};
  std::string payload{};

  /// Empty if it has no such header.
  std::string header(const std::string& name) const {
    const auto found = headers.find(name);
    return found == headers.end() ? "" : found->second;
  }
};

}  // namespace lockstep::protocols
