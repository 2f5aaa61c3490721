#pragma once
// The requests of a HAR file or of a team's tests. A value that came from an earlier response is a
// link to it. docs/decisions/0039-recorded-loads.md has the method.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace lockstep {

constexpr std::size_t most_recorded_requests = 5000;
/// A scenario has the requests, and must stay small enough to be read again.
constexpr std::size_t largest_recorded_body = 2 << 20;

/// Tests also write to the stores themselves. The target of such a request is the database, and its
/// body is the statement, or the percent-encoded words of a command.
constexpr std::string_view sql_method = "SQL";
constexpr std::string_view redis_method = "REDIS";

constexpr std::string_view link_mark = "{link.";
constexpr std::string_view hidden_mark = "{hidden:";
constexpr std::string_view entered_mark = "{entered:";

struct ResponseLink {
  std::size_t source = 0;  // the number of a request; 0 if `selector` is the name of a cookie
  std::string selector{};
  std::string fallback{};  // for a response that lacks the value

  bool operator==(const ResponseLink&) const = default;
};

/// Its texts have {link.1} for the first of its links, and {hidden:NAME} for a secret.
struct RecordedRequest {
  std::size_t number = 0;     // as a load
  std::size_t recording = 0;  // the number of the load that names the file or the tests
  std::size_t position = 0;   // in that recording, from 1
  std::string name{};         // "PUT /feeds/{id}"
  std::string group{};        // the program or the service
  std::string method{};
  std::string target{};
  std::vector<std::pair<std::string, std::string>> headers{};
  std::string body{};
  int status = 0;
  std::string location{};   // the result of shape_of_location for a redirect
  std::size_t visitor = 0;  // Requests with the same one share their cookies.
  std::vector<ResponseLink> links{};
  std::vector<std::size_t> needs{};    // the requests that bring about its state, in their order
  std::vector<std::string> changes{};  // tables and keys
  bool is_raced = true;                // Otherwise it is sent only for those that need it.
  /// The result of terms_of_recorded. It may have secrets, so no scenario gets it.
  std::optional<std::vector<std::string>> response{};
  std::string media_type{};  // of that response; no scenario gets it either

  bool is_http() const { return method != sql_method && method != redis_method; }
  bool is_safe() const { return method == "GET" || method == "HEAD"; }
  bool operator==(const RecordedRequest&) const = default;
};

using RecordedRequests = std::vector<RecordedRequest>;

/// A recorded request that cannot be sent as it was.
struct UnsentRequest {
  enum class Reason : std::uint8_t { other_origin, lost_body, too_large, stream, too_many };

  std::size_t position = 0;  // in its recording, from 1
  Reason reason{};
  std::string endpoint{};  // "PUT /files/{id}", or "GET https://cdn.example"
  std::string origin{};    // unless it is the application's
  std::string path{};      // at that origin; it may have a secret, so it is never shown

  bool operator==(const UnsentRequest&) const = default;
};

using UnsentRequests = std::vector<UnsentRequest>;

struct RecordedLoads {
  RecordedRequests requests{};  // in the order of their numbers
  /// One sender goes through them once, because nothing could be checked under a fault.
  bool is_sent_once = false;
  bool is_sealed = false;  // Each value that a visitor entered is replaced by its name.

  bool operator==(const RecordedLoads&) const = default;
};

/// Recorded loads as a scenario has them. They may be large, so copies share them.
class SharedLoads {
 public:
  SharedLoads() = default;
  /// Leaves out the responses, which may have secrets.
  explicit SharedLoads(RecordedLoads loads) {
    for (RecordedRequest& request : loads.requests) {
      request.response.reset();
      request.media_type.clear();
    }
    loads_ = std::make_shared<const RecordedLoads>(std::move(loads));
  }

  explicit operator bool() const { return loads_ != nullptr; }
  const RecordedLoads& operator*() const { return *loads_; }
  const RecordedLoads* operator->() const { return loads_.get(); }

  friend bool operator==(const SharedLoads& a, const SharedLoads& b) {
    return a.loads_ == b.loads_ || (a && b && *a == *b);
  }

 private:
  std::shared_ptr<const RecordedLoads> loads_;
};

}  // namespace lockstep
