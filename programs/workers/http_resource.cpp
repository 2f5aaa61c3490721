#include "programs/workers/http_resource.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <charconv>
#include <limits>
#include <optional>
#include <string_view>
#include <utility>

namespace lockstep::workers {
namespace {

namespace http = boost::beast::http;
using HttpParser = http::request_parser<http::string_body>;

/// The response waits for a body of up to this size, which is enough for a number and some spaces.
constexpr std::size_t max_awaited_body = 64;
constexpr std::string_view bad_request = "400 Bad Request";
constexpr std::string_view resource_usage = "GET or PUT a whole number, with its length\n";

struct ParsedRequest {
  ResourceRequest request{};
  std::optional<std::uint64_t> if_match{};
  bool closes_connection = false;
  std::string error_response{};  // empty for valid requests
};

/// Accepts whitespace around the number, and the double quotes of an ETag.
template <class Number>
std::optional<Number> parse_http_number(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  text = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
  if (text.size() > 1 && text.starts_with('"') && text.ends_with('"')) {
    text = text.substr(1, text.size() - 2);
  }
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

std::string http_response(std::string_view status, std::string_view body,
                          std::string_view headers = {}) {
  return fmt::format("HTTP/1.1 {}\r\nContent-Type: text/plain\r\n{}Content-Length: {}\r\n\r\n{}",
                     status, headers, body.size(), body);
}

/// "counter" for the target "/counter?attempt=2".
std::string resource_name(std::string target) {
  target.erase(std::min(target.find('?'), target.size()));
  return target.erase(0, target.find_first_not_of('/'));
}

/// The parser must have the whole header. It may lack a part of the body.
ParsedRequest interpret_request(const HttpParser& parser) {
  const auto& message = parser.get();
  ParsedRequest parsed{.closes_connection = !parser.keep_alive()};
  parsed.request.resource = resource_name(std::string(message.target()));
  const auto reject = [&](std::string_view status, std::string_view body) {
    parsed.error_response = http_response(status, body);
    return parsed;
  };
  const auto number_in_header = [&](const char* name) {
    return parse_http_number<std::uint64_t>(std::string(message[name]));
  };

  if (!message[http::field::transfer_encoding].empty()) {
    return reject("411 Length Required", resource_usage);
  }
  const bool write = message.method() == http::verb::put || message.method() == http::verb::post;
  if (!write && message.method() != http::verb::get) {
    return reject("405 Method Not Allowed", resource_usage);
  }
  const auto value =
      parser.is_done() ? parse_http_number<std::int64_t>(message.body()) : std::nullopt;
  if (write && !value) return reject(bad_request, resource_usage);
  const auto token = number_in_header("Fencing-Token");
  if (!token && message.count("Fencing-Token") > 0) {
    return reject(bad_request, "Fencing-Token must be a non-negative integer, such as 7\n");
  }
  parsed.if_match = number_in_header("If-Match");
  // "*" matches every version (RFC 9110, 13.1.1), so it is the same as no header.
  if (!parsed.if_match && message.count("If-Match") > 0 && message["If-Match"] != "*") {
    return reject(bad_request, "If-Match must be one ETag of this resource, such as \"3\"\n");
  }
  parsed.request.write = write;
  parsed.request.value = value.value_or(0);
  parsed.request.token = token.value_or(0);
  return parsed;
}

}  // namespace

/// Splits the bytes of a connection into requests.
class HttpResource::RequestReader {
 public:
  /// Consumes `bytes` up to the end of the next request. Returns nothing if more bytes are needed.
  /// A request with a long or chunked body is returned as soon as its header is complete, and later
  /// calls discard the rest of that body.
  std::optional<ParsedRequest> next(std::string& bytes) {
    while (!failed_ && !bytes.empty()) {
      HttpParser& parser = parser_ && !parser_->is_done() ? *parser_ : begin_request();
      boost::beast::error_code error;
      bytes.erase(0, parser.put(boost::asio::buffer(bytes), error));
      if (error && error != http::error::need_more) {
        failed_ = true;
        return ParsedRequest{.closes_connection = true,
                             .error_response = http_response(bad_request, resource_usage)};
      }
      if (!returned_ && can_answer(parser)) {
        returned_ = true;
        return interpret_request(parser);
      }
      if (!parser.is_done()) break;
    }
    if (failed_) bytes.clear();
    return std::nullopt;
  }

 private:
  HttpParser& begin_request() {
    HttpParser& parser = parser_.emplace();
    parser.eager(true);
    parser.header_limit(std::numeric_limits<std::uint32_t>::max());
    returned_ = false;
    return parser;
  }

  static bool can_answer(const HttpParser& parser) {
    if (!parser.is_header_done()) return false;
    return parser.is_done() || parser.chunked() ||
           parser.content_length().value_or(0) > max_awaited_body;
  }

  std::optional<HttpParser> parser_;
  bool returned_ = false;  // `next` has returned the request that is being parsed
  bool failed_ = false;    // after a syntax error, the start of the next request is unknown
};

HttpResource::HttpResource(std::function<WorkerSession*()> session, ResourceLog& log)
    : session_(std::move(session)), log_(log), reader_(std::make_unique<RequestReader>()) {}

HttpResource::~HttpResource() = default;

Frame HttpResource::take(std::string& bytes) {
  std::optional<ParsedRequest> parsed = reader_->next(bytes);
  if (!parsed) return {};
  ResourceRequest& request = parsed->request;
  WorkerSession* const session = session_();
  if (session != nullptr && parsed->error_response.empty()) {
    log_.add(request, parsed->if_match,
             {session->process(), session->open_holds(), open_, thread_});
    session->begin_request(request);
  }
  pending_.push_back({request, parsed->closes_connection, std::move(parsed->error_response)});
  return make_frame(request);
}

std::string HttpResource::bytes_of(const Frame& frame) {
  const auto* answer = content_of<ResourceAnswer>(frame);
  if (answer == nullptr || pending_.empty()) return {};
  const PendingRequest pending = std::move(pending_.front());
  pending_.pop_front();
  // PHP reads to the end of the connection, whatever Content-Length says.
  is_over_ = pending.closes_connection;
  if (!pending.error_response.empty()) return pending.error_response;
  WorkerSession* const session = session_();
  if (session != nullptr && pending.request.section != 0) {
    log_.answer(pending.request, *answer);
    session->end_request(pending.request, *answer);
  }
  if (!answer->accepted) return http_response("409 Conflict", answer->refusal + "\n");
  return http_response("200 OK", fmt::format("{}", answer->value),
                       fmt::format("ETag: \"{}\"\r\n", answer->version));
}

}  // namespace lockstep::workers
