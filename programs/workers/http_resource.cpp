#include "programs/workers/http_resource.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <optional>

namespace lockstep::workers {
namespace {

constexpr std::size_t longest_body = 64;  // a number and some spaces

std::string in_small_letters(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

std::string_view without_spaces(std::string_view text) {
  const auto begin = std::min(text.find_first_not_of(" \t\r\n"), text.size());
  text.remove_prefix(begin);
  return text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
}

/// What stands behind "\nname:" in a head; empty when it isn't there.
std::string_view header(std::string_view head, std::string_view small_head, std::string_view name) {
  const std::size_t at = small_head.find(fmt::format("\n{}:", name));
  if (at == std::string_view::npos) return {};
  const std::size_t from = at + name.size() + 2;
  return without_spaces(head.substr(from, head.find('\n', from) - from));
}

template <class Number>
std::optional<Number> number_in(std::string_view text) {
  if (text.starts_with('"') && text.ends_with('"') && text.size() > 1) {  // as an ETag has it
    text = text.substr(1, text.size() - 2);
  }
  Number number{};
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool whole = read.ec == std::errc() && read.ptr == text.data() + text.size();
  return whole && !text.empty() ? std::optional(number) : std::nullopt;
}

std::string response(std::string_view status, std::string_view headers, std::string_view body) {
  return fmt::format("HTTP/1.1 {}\r\nContent-Type: text/plain\r\n{}Content-Length: {}\r\n\r\n{}",
                     status, headers, body.size(), body);
}

}  // namespace

Frame HttpResource::take(std::string& bytes) {
  const std::size_t end = bytes.find("\r\n\r\n");
  if (end == std::string::npos) return {};
  const std::string head = bytes.substr(0, end + 2);
  const std::string small_head = in_small_letters(head);
  const auto length = header(head, small_head, "content-length");
  const std::size_t size = number_in<std::size_t>(length).value_or(0);
  if (size <= longest_body && bytes.size() < end + 4 + size) return {};
  const std::string body = bytes.substr(end + 4, std::min(size, longest_body));
  bytes.erase(0, end + 4 + size);

  Asked asked;
  // PHP reads to the end of the connection, whatever length it was told.
  const std::string_view wish = header(small_head, small_head, "connection");
  asked.last = wish == "close" || (wish != "keep-alive" && small_head.find(" http/1.0\r\n") < end);
  ResourceRequest& request = asked.request;
  const std::size_t space = head.find(' ');
  const std::string method = head.substr(0, space);
  std::string path = head.substr(space + 1, head.find(' ', space + 1) - space - 1);
  path.erase(0, std::min(path.find_first_not_of('/'), path.size()));
  request.resource = path;
  request.write = method == "PUT" || method == "POST";
  request.token = number_in<std::uint64_t>(header(head, small_head, "fencing-token")).value_or(0);
  const auto if_match = number_in<std::uint64_t>(header(head, small_head, "if-match"));
  const auto value = number_in<std::int64_t>(without_spaces(body));
  if (!request.write && method != "GET") asked.wrong = "405 Method Not Allowed";
  if (!header(head, small_head, "transfer-encoding").empty()) asked.wrong = "411 Length Required";
  if (request.write && !value && asked.wrong.empty()) asked.wrong = "400 Bad Request";
  request.value = value.value_or(0);
  if (!asked.wrong.empty()) {
    request = ResourceRequest();
    request.resource = path;
  } else if (WorkerSession* const session = session_()) {
    log_.add(request, if_match, {session->process(), session->open_holds(), open_, thread_});
    session->begin_request(request);
  }
  Frame frame = make_frame(request);
  asked_.push_back(std::move(asked));
  return frame;
}

std::string HttpResource::bytes_of(const Frame& frame) {
  const auto* answer = content_of<ResourceAnswer>(frame);
  if (answer == nullptr || asked_.empty()) return {};
  const Asked asked = std::move(asked_.front());
  asked_.pop_front();
  is_over_ = asked.last;
  if (!asked.wrong.empty()) {
    return response(asked.wrong, {}, "GET or PUT a whole number, with its length\n");
  }
  if (WorkerSession* const session = session_(); session != nullptr && asked.request.section != 0) {
    log_.answer(asked.request, *answer);
    session->end_request(asked.request, *answer);
  }
  if (!answer->accepted) return response("409 Conflict", {}, answer->refusal + "\n");
  return response("200 OK", fmt::format("ETag: \"{}\"\r\n", answer->version),
                  fmt::format("{}", answer->value));
}

}  // namespace lockstep::workers
