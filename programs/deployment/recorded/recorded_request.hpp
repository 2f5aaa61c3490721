#pragma once
// The requests of a HAR file or of a team's tests, and their text in a scenario. A value that came
// from an earlier response is a link to it. docs/decisions/0039-recorded-loads.md has the method.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/result.hpp"

namespace lockstep::deployment {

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

struct Link {
  std::size_t source = 0;  // the number of a request; 0 if `selector` is the name of a cookie
  std::string selector{};
  std::string fallback{};  // for a response that lacks the value

  bool operator==(const Link&) const = default;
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
  std::vector<Link> links{};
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
  bool writes_responses = false;  // to their text, which must then never be saved
  UnsentRequests unsent{};        // of a team's tests
  bool is_sealed = false;         // see entered_values.hpp
};

/// "/orders/*/*" tells a redirect to an order from one to the login, whatever its ID is.
std::string shape_of_location(std::string_view url);

/// Numbers the requests from `first` on, and drops their needs and links to any that are missing.
RecordedRequests renumbered(RecordedRequests requests, std::size_t first);

/// A line of JSON for the whole, and one for each request.
std::string recorded_text(const RecordedLoads& loads);
Result<RecordedLoads> parse_recorded(const std::string& text);

}  // namespace lockstep::deployment
