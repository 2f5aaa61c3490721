#include "programs/deployment/http_client.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

namespace http = boost::beast::http;
using ResponseParser = http::response_parser<http::string_body>;

/// Returns false if the bytes are no HTTP response.
bool parse_some(ResponseParser& parser, std::string& buffer) {
  while (!buffer.empty() && !parser.is_done()) {
    boost::beast::error_code error;
    buffer.erase(0, parser.put(boost::asio::buffer(buffer), error));
    if (error) return error == http::error::need_more;
  }
  return true;
}

HttpAnswer answer_of(const ResponseParser& parser) {
  const unsigned status = parser.get().result_int();
  const auto reason = parser.get().reason();
  const RequestResult result = status < 400   ? RequestResult::succeeded
                               : status < 500 ? RequestResult::failed
                                              : RequestResult::unknown;
  return {result, fmt::format("{} {}", status, std::string(reason)), status < 500};
}

}  // namespace

std::string http_request_of(const Load& load, const Variables& values, std::uint16_t port) {
  const std::string body = fill_in(load.body, values);
  // Frameworks such as Django and Rails accept this host by default, and refuse others.
  Variables headers{{"Host", fmt::format("localhost:{}", port)}, {"Connection", "close"}};
  if (!body.empty()) {
    const bool is_json = has_part("{[", stripped(body).substr(0, 1));
    headers.emplace_back("Content-Type",
                         is_json ? "application/json" : "application/x-www-form-urlencoded");
  }
  for (const auto& header : load.headers) {
    std::erase_if(headers, [&](const auto& old) {
      return in_upper_case(old.first) == in_upper_case(header.first);
    });
    headers.emplace_back(header.first, fill_in(header.second, values));
  }
  std::string bytes = fmt::format("{} {} HTTP/1.1\r\n", load.method, fill_in(load.path, values));
  for (const auto& [name, value] : headers) bytes += fmt::format("{}: {}\r\n", name, value);
  if (load.method != "GET" || !body.empty())
    bytes += fmt::format("Content-Length: {}\r\n", body.size());
  return bytes + "\r\n" + body;
}

Task<HttpAnswer> send_http(Env& env, programs::Run& run, HttpCall call) {
  const Deadline until = env.steady_now() + call.timeout;
  const Ports ports{call.port, static_cast<std::uint16_t>(env.random().between(32768, 60999))};
  const Result<ConnectionPtr> connection = co_await env.connect(call.node, ports, until);
  HttpAnswer answer{RequestResult::failed, "no connection"};
  if (!connection) co_return answer;
  (void)(*connection)->send(programs::frame_of_bytes(run, std::move(call.bytes)));
  answer = {RequestResult::unknown, "the connection was closed"};
  ResponseParser parser;
  parser.body_limit(programs::Limits().output);
  std::string buffer;
  while (!parser.is_done()) {
    const Result<Frame> frame = co_await (*connection)->receive(until);
    if (!frame && frame.error().code == ErrorCode::timeout)
      answer.text = "no answer within " + to_text(call.timeout);
    const std::string* const bytes = frame ? programs::bytes_in(*frame) : nullptr;
    if (bytes == nullptr || bytes->empty()) break;
    buffer += *bytes;
    if (!parse_some(parser, buffer)) {
      answer.text = "the answer is not HTTP";
      break;
    }
  }
  if (parser.is_header_done()) answer = answer_of(parser);
  co_return answer;
}

}  // namespace lockstep::deployment
