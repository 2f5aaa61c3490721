#include "programs/deployment/http_client.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "formats/protocols/conversation.hpp"
#include "formats/protocols/values.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr int most_redirects = 10;

std::string request_bytes(const HttpCall& call) {
  std::string bytes = fmt::format("{} {} HTTP/1.1\r\n", call.method, call.target);
  for (const auto& [name, value] : call.headers) bytes += fmt::format("{}: {}\r\n", name, value);
  if (call.method != "GET" || !call.body.empty()) {
    bytes += fmt::format("Content-Length: {}\r\n", call.body.size());
  }
  return bytes + "\r\n" + call.body;
}

/// A result without a code says why there was no response.
Task<EventResult> exchange(Env& env, HttpCall call, Deadline until) {
  const Ports ports{call.port, static_cast<std::uint16_t>(env.random().between(32768, 60999))};
  const Result<ConnectionPtr> connection = co_await env.connect(call.node, ports, until);
  EventResult failure{EventResult::Status::skipped, "", "no connection"};
  if (!connection) co_return failure;
  protocols::EventList list;
  protocols::Conversation conversation(list);
  std::string request = request_bytes(call);
  conversation.from_client(request);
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

}  // namespace

HttpCall http_call_of(const Load& load, const Variables& values, NodeId node, std::uint16_t port) {
  HttpCall call{node, port, load.method, fill_in(load.path, values)};
  call.body = fill_in(load.body, values);
  call.timeout = load.timeout;
  // Frameworks such as Django and Rails accept this host by default, and refuse others.
  call.headers = {{"Host", fmt::format("localhost:{}", port)}, {"Connection", "close"}};
  if (!call.body.empty()) {
    const bool is_json = has_part("{[", stripped(call.body).substr(0, 1));
    call.headers.emplace_back("Content-Type",
                              is_json ? "application/json" : "application/x-www-form-urlencoded");
  }
  for (const auto& header : load.headers) {
    std::erase_if(call.headers, [&](const auto& old) {
      return in_upper_case(old.first) == in_upper_case(header.first);
    });
    call.headers.emplace_back(header.first, fill_in(header.second, values));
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
    const EventResult response = co_await exchange(env, call, until);
    const int status = number_in<int>(response.code).value_or(0);
    const bool is_refused =
        response.status == EventResult::Status::skipped || (status >= 400 && status < 500);
    answer.text = response.text;
    answer.was_served = answer.was_served || (status != 0 && status < 500);
    if (is_refused && !may_have_effect) answer.result = RequestResult::failed;
    if ((status >= 200 && status < 300) || status == 304) answer.result = RequestResult::succeeded;
    if (status < 300 || status >= 400 || status == 304) break;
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
