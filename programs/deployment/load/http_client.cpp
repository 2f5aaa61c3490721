#include "programs/deployment/load/http_client.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "formats/protocols/conversation.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/base64.hpp"
#include "programs/deployment/load/content_coding.hpp"
#include "programs/deployment/load/cookie_jar.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr int most_redirects = 10;

std::string ascii_target(const std::string& target) {
  std::string encoded;
  for (const char c : target) {
    const auto byte = static_cast<unsigned char>(c);
    encoded += byte > ' ' && byte < 127 ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return encoded;
}

/// A request has only one Cookie header (RFC 6265, section 5.4). The step's own cookies win.
Variables headers_with_cookies(const HttpCall& call) {
  Variables headers = call.headers;
  if (call.cookies == nullptr) return headers;
  const Variables cookies = cookies_for(*call.cookies, call.target);
  if (cookies.empty()) return headers;
  const auto own = std::ranges::find_if(
      headers, [](const auto& header) { return in_upper_case(header.first) == "COOKIE"; });
  std::string& line = (own != headers.end() ? *own : headers.emplace_back("Cookie", "")).second;
  Words given = split_at(line, ';');
  for (std::string& cookie : given) cookie = split_once(stripped(cookie), '=').first;
  for (const auto& [name, value] : cookies) {
    if (std::ranges::count(given, name) == 0)
      line += fmt::format("{}{}={}", line.empty() ? "" : "; ", name, value);
  }
  return headers;
}

std::string request_bytes(const HttpCall& call) {
  std::string bytes = fmt::format("{} {} HTTP/1.1\r\n", call.method, ascii_target(call.target));
  for (const auto& [name, value] : headers_with_cookies(call))
    bytes += fmt::format("{}: {}\r\n", name, value);
  // A browser sends no length with these, and a server may take a length of 0 for a broken body.
  const bool lacks_content =
      call.method == "GET" ||
      (call.is_recorded && is_any_of(call.method, {"DELETE", "HEAD", "OPTIONS"}));
  const std::string body = call.is_recorded ? compressed_body(call.headers, call.body) : call.body;
  if (!lacks_content || !body.empty()) bytes += fmt::format("Content-Length: {}\r\n", body.size());
  return bytes + "\r\n" + body;
}

/// A result without a code says why there was no response. `received` gets the response's bytes.
Task<EventResult> exchange(Env& env, HttpCall call, Deadline until, std::string& received) {
  const Ports ports{call.port, static_cast<std::uint16_t>(env.random().between(32768, 60999))};
  const Result<ConnectionPtr> connection = co_await env.connect(call.node, ports, until);
  EventResult failure{EventResult::Status::skipped, "", "no connection"};
  if (!connection) co_return failure;
  protocols::EventList list;
  protocols::Conversation conversation(list);
  std::string request = request_bytes(call);
  conversation.from_client(request);
  if (list.events.empty())
    co_return EventResult{EventResult::Status::skipped, "", "it is not valid HTTP"};
  (void)(*connection)->send(programs::frame_of_bytes(std::move(request), list.events.at(0).text));
  const EventResult& result = list.events.at(0).result;
  failure = {EventResult::Status::pending, "", "the connection was closed"};
  while (result.code.empty() && conversation.is_readable()) {
    const Result<Frame> frame = co_await (*connection)->receive(until);
    if (!frame && frame.error().code == ErrorCode::timeout) {
      failure.text = "no answer within " + to_text(call.timeout);
    }
    const std::string* const bytes = frame ? programs::bytes_in(*frame) : nullptr;
    if (bytes == nullptr || bytes->empty()) break;
    conversation.from_server(*bytes);
    if (received.size() < protocols::largest_message) received += *bytes;
  }
  conversation.end();
  if (!conversation.is_readable()) failure.text = "the answer is not HTTP";
  co_return result.code.empty() ? failure : result;
}

/// Resolves "." and ".." in the path, as in section 5.2.4 of RFC 3986.
std::string without_dot_segments(const std::string& target) {
  const std::size_t query = std::min(target.find('?'), target.size());
  std::string path;
  for (std::size_t slash = 0; slash < query;) {
    const std::size_t next = std::min(target.find('/', slash + 1), query);
    const std::string segment = target.substr(slash, next - slash);
    if (segment == "/.." && !path.empty()) path.resize(path.rfind('/'));
    const bool is_dots = segment == "/." || segment == "/..";
    path += !is_dots ? segment : next == query ? "/" : "";
    slash = next;
  }
  return path + target.substr(query);
}

/// The target on the same server that a redirect leads to, or else an empty string.
std::string redirect_target(const HttpCall& call, const EventResult& response) {
  const auto header = std::ranges::find(response.headers, "location", &Field::name);
  if (header == response.headers.end()) return {};
  std::string location = header->value.bytes.substr(0, header->value.bytes.find('#'));
  if (location.starts_with("//")) location.insert(0, "http:");
  if (const std::size_t scheme = location.find("://"); scheme < location.find_first_of("/?")) {
    const std::size_t path = std::min(location.find_first_of("/?", scheme + 3), location.size());
    const std::string origin = protocols::to_lower(location.substr(0, path));
    const bool is_same = std::ranges::any_of(call.headers, [&](const auto& one) {
      const std::string host = "http://" + protocols::to_lower(one.second);
      return in_upper_case(one.first) == "HOST" &&
             (origin == host || origin == host.substr(0, host.rfind(':')));
    });
    if (!is_same) return {};
    location = (location[path] == '/' ? "" : "/") + location.substr(path);
  }
  if (location.starts_with('/')) return without_dot_segments(location);
  const std::string path = call.target.substr(0, call.target.find('?'));
  const std::string base = location.starts_with('?') ? path : path.substr(0, path.rfind('/') + 1);
  return without_dot_segments(base + location);
}

std::string xml_escaped(const std::string& text) {
  std::string escaped;
  for (const char c : text)
    escaped += has_part("&<>\"'", {&c, 1}) ? fmt::format("&#{};", int{c}) : std::string(1, c);
  return escaped;
}

/// The step's own header, or else what the body looks like.
std::string content_type_of(const HttpStep& step, const Variables& values) {
  for (const auto& [name, value] : step.headers) {
    if (in_upper_case(name) == "CONTENT-TYPE")
      return protocols::to_lower(split_once(value, ';').first);
  }
  if (stripped(step.body).starts_with('<')) return "application/xml";
  const bool is_json = has_part("{[", stripped(fill_in(step.body, values)).substr(0, 1));
  return is_json ? "application/json" : "application/x-www-form-urlencoded";
}

std::string escaped_for_body(const std::string& type, const std::string& value) {
  if (has_part(type, "json")) return json_escaped(value);
  if (has_part(type, "xml")) return xml_escaped(value);
  return has_part(type, "urlencoded") ? percent_encoded(value) : value;
}

std::string without_controls(std::string text) {
  std::erase_if(text, [](unsigned char c) { return c < ' '; });
  return text;
}

template <class Escape>
std::string fill_in_escaped(std::string_view text, Variables values, Escape escape) {
  for (auto& [name, value] : values) value = escape(value);
  return fill_in(text, values);
}

/// "Basic ann:secret" can have placeholders, which its encoded form (RFC 7617) cannot.
std::string with_encoded_login(const std::string& header) {
  const auto [scheme, login] = split_once(header, ' ');
  return scheme == "Basic" && has_part(login, ":") ? "Basic " + base64(login) : header;
}

/// A path that starts with a placeholder gets a captured link, which may be a whole URL.
std::string target_of(const std::string& path, const Variables& values) {
  const std::size_t end = path.starts_with('{') ? path.find('}') + 1 : 0;
  std::string link = fill_in_escaped(path.substr(0, end), values, without_controls);
  if (const std::size_t scheme = link.find("://"); scheme < link.find('/'))
    link.erase(0, link.find('/', scheme + 3));
  const auto encoded = [](const std::string& value) { return percent_encoded(value); };
  const std::string target = link + fill_in_escaped(path.substr(end), values, encoded);
  return target.starts_with('/') ? target : "/" + target;
}

}  // namespace

HttpCall http_call_of(const HttpStep& step, const Variables& values, NodeId node,
                      std::uint16_t port) {
  HttpCall call{node, port, step.method, target_of(step.path, values)};
  const std::string type = content_type_of(step, values);
  call.body = fill_in_escaped(
      step.body, values, [&](const std::string& value) { return escaped_for_body(type, value); });
  call.accepted = step.accepted;
  // Frameworks such as Django and Rails accept this host by default, and refuse others.
  call.headers = {{"Host", fmt::format("localhost:{}", port)}, {"Connection", "close"}};
  if (!call.body.empty()) call.headers.emplace_back("Content-Type", type);
  for (const auto& header : step.headers) {
    std::erase_if(call.headers, [&](const auto& old) {
      return in_upper_case(old.first) == in_upper_case(header.first);
    });
    call.headers.emplace_back(
        header.first, with_encoded_login(fill_in_escaped(header.second, values, without_controls)));
  }
  return call;
}

/// RFC 9110, section 15.4: 307 and 308 repeat the request, and the others lead to a GET.
Task<HttpAnswer> send_http(Env& env, HttpCall call) {
  const Deadline until = env.steady_now() + call.timeout;
  HttpAnswer answer;
  // After a redirect to a page, the request itself may have had its effect already.
  bool may_have_effect = false;
  for (int redirects = 0; redirects <= most_redirects; ++redirects) {
    std::string bytes;
    const EventResult response = co_await exchange(env, call, until, bytes);
    const int status = number_in<int>(response.code).value_or(0);
    std::string_view rest = bytes;
    if (status != 0) {
      decompress_body(
          answer.responses.emplace_back(protocols::take_http_response(rest, call.method)));
    }
    if (status != 0 && call.cookies != nullptr) {
      keep_cookies(answer.responses.back().headers, call.target, env.wall_now().time_since_epoch(),
                   *call.cookies);
    }
    const bool is_refused =
        response.status == EventResult::Status::skipped || (status >= 400 && status < 500);
    answer.text = response.text;
    answer.was_served = answer.was_served || (status != 0 && status < 500);
    if (is_refused && !may_have_effect) answer.result = RequestResult::failed;
    const bool is_success = (status >= 200 && status < 300) || status == 304 ||
                            std::ranges::count(call.accepted, status) > 0;
    if (is_success) answer.result = RequestResult::succeeded;
    if (is_success || status < 300 || status >= 400 || call.is_recorded) break;
    const std::string target = redirect_target(call, response);
    if (target.empty() || has_part(target, " ")) break;
    const bool repeats = status == 307 || status == 308;
    if (!repeats && call.method != "GET") {
      may_have_effect = true;
      call.method = "GET";
      call.body.clear();
    }
    if (!repeats) answer.page = target;
    call.target = target;
  }
  co_return answer;
}

}  // namespace lockstep::deployment
