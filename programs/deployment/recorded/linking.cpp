#include "programs/deployment/recorded/linking.hpp"

#include <fmt/format.h>

#include <numeric>

#include "core/cut.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/base64.hpp"
#include "formats/text/utf8.hpp"
#include "programs/deployment/config/env_file.hpp"
#include "programs/deployment/load/web_text.hpp"
#include "programs/deployment/recorded/recorded_response.hpp"
#include "programs/deployment/recorded/response_values.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// They describe the recorded connection, its tracing, or the client's cache.
bool is_left_out(const std::string& header, const std::string& method) {
  return is_any_of(header, {"connection", "content-length", "transfer-encoding", "keep-alive", "te",
                            "accept-encoding", "expect", "upgrade-insecure-requests", "cookie",
                            "priority", "proxy-connection", "proxy-authorization"}) ||
         header.starts_with("sec-ch-") ||
         is_any_of(header, {"traceparent", "tracestate", "baggage"}) ||
         (method == "GET" && is_any_of(header, {"if-none-match", "if-modified-since"}));
}

std::string with_readable_login(const std::string& header) {
  const auto [scheme, encoded] = split_once(header, ' ');
  const std::string login = from_base64(encoded);
  const bool is_readable =
      protocols::to_lower(scheme) == "basic" && has_part(login, ":") && valid_utf8(login) == login;
  return is_readable ? "Basic " + login : header;
}

RecordedRequest request_of(const Exchange& exchange, std::size_t number) {
  const protocols::WholeHttpMessage& sent = exchange.request;
  RecordedRequest request{.number = number,
                          .position = exchange.position,
                          .group = exchange.group,
                          .method = sent.method,
                          .target = sent.target,
                          .body = sent.body,
                          .status = exchange.response.status};
  for (const auto& [name, value] : sent.headers) {
    if (request.is_http() && is_left_out(name, sent.method)) continue;
    request.headers.emplace_back(name, name == "authorization" ? with_readable_login(value)
                                       : name == "referer"     ? split_once(value, '?').first
                                                               : value);
  }
  if (request.is_http()) request.response = terms_of_recorded(exchange.response);
  if (const std::string* const type = value_in(exchange.response.headers, "content-type"))
    request.media_type = *type;
  if (request.status == 304) request.status = 200;
  const std::string* const location = value_in(exchange.response.headers, "location");
  if (request.status / 100 == 3 && location != nullptr)
    request.location = shape_of_location(*location);
  return request;
}

Variables cookies_in(const Variables& headers, std::string_view name) {
  Variables cookies;
  for (const auto& [header, value] : headers) {
    if (header != name) continue;
    Words parts = split_at(value, ';');
    if (name == "set-cookie") parts.resize(1);
    for (const std::string& part : parts) cookies.push_back(split_once(stripped(part), '='));
  }
  return cookies;
}

/// A request belongs to the visitor who got its cookies. One without cookies begins a visit.
class Visitors {
 public:
  explicit Visitors(const Exchanges& exchanges) : leaders_(exchanges.size()) {
    std::iota(leaders_.begin(), leaders_.end(), 0);
    std::map<std::pair<std::string, std::string>, std::size_t> receivers;
    std::map<std::pair<std::string, std::string>, std::size_t> first_senders;
    for (std::size_t i = 0; i < exchanges.size(); ++i) {
      Variables& foreign = foreign_.emplace_back();
      for (const auto& cookie : cookies_in(exchanges[i].request.headers, "cookie")) {
        const auto receiver = receivers.find(cookie);
        if (receiver == receivers.end()) foreign.push_back(cookie);
        join(i, receiver != receivers.end() ? receiver->second
                                            : first_senders.try_emplace(cookie, i).first->second);
        has_cookies_ = true;
      }
      for (const auto& cookie : cookies_in(exchanges[i].response.headers, "set-cookie"))
        receivers[cookie] = i;
    }
  }

  bool has_cookies() const { return has_cookies_; }
  std::size_t visitor_of(std::size_t index) { return leader_of(index) + 1; }
  /// The cookies of the request that no response has set.
  const Variables& foreign_cookies(std::size_t index) const { return foreign_[index]; }

 private:
  std::size_t leader_of(std::size_t index) {
    while (leaders_[index] != index) index = leaders_[index] = leaders_[leaders_[index]];
    return index;
  }
  void join(std::size_t index, std::size_t earlier) {
    leaders_[leader_of(index)] = leader_of(earlier);
  }

  std::vector<std::size_t> leaders_;
  std::vector<Variables> foreign_;
  bool has_cookies_ = false;
};

bool is_from_browser(const Exchange& exchange) {
  const std::string* const agent = value_in(exchange.request.headers, "user-agent");
  return agent != nullptr && agent->starts_with("Mozilla/");
}

class Linker {
 public:
  explicit Linker(const Exchanges& exchanges) : exchanges_(exchanges), visitors_(exchanges) {}

  RecordedRequests link() && {
    RecordedRequests requests;
    std::set<std::string, std::less<>> wanted;
    for (const Exchange& exchange : exchanges_) {
      requests.push_back(request_of(exchange, requests.size() + 1));
      for (RequestValue& value : values_of(requests.back())) wanted.insert(std::move(value.value));
    }
    ResponseValues responses(exchanges_, std::move(wanted));
    for (std::size_t i = 0; i < requests.size(); ++i) {
      const std::vector<RequestValue> values = values_of(requests[i]);
      // By default, Chrome removes all cookies from a HAR file.
      lacks_cookies_ = !visitors_.has_cookies() && is_from_browser(exchanges_[i]);
      requests[i].visitor = lacks_cookies_ ? exchanges_.size() + 1 : visitors_.visitor_of(i);
      add_links(requests[i], values, responses);
      add_foreign_cookies(requests[i], visitors_.foreign_cookies(i));
      if (!requests[i].is_http()) requests[i].headers.clear();
      responses.add(i, values);
      const protocols::WholeHttpMessage& response = exchanges_[i].response;
      const std::string* const type = value_in(response.headers, "content-type");
      if (response.status == 200 && type != nullptr && has_part(*type, "html"))
        last_pages_[requests[i].visitor] = i;
    }
    return requests;
  }

 private:
  static void add_foreign_cookies(RecordedRequest& request, const Variables& cookies) {
    Words parts;
    for (const auto& [name, value] : cookies) parts.push_back(fmt::format("{}={}", name, value));
    if (!parts.empty())
      request.headers.emplace_back("cookie", fmt::to_string(fmt::join(parts, "; ")));
  }

  /// A CSRF token may repeat a cookie.
  std::optional<ResponseLink> link_to_cookie(const RequestValue& value, std::size_t index) const {
    for (const auto& cookie : cookies_in(exchanges_[index].request.headers, "cookie")) {
      if (percent_decoded(cookie.second) == value.value && is_distinctive(value.value) &&
          std::ranges::count(visitors_.foreign_cookies(index), cookie) == 0)
        return ResponseLink{0, cookie.first};
    }
    return std::nullopt;
  }

  /// Browsers drop the content of a page that the user has left, and Chrome also the cookies. A
  /// token's own name then says where it was, and the recorded value remains if it is not there.
  std::optional<ResponseLink> link_by_name(const RequestValue& value,
                                           const RecordedRequest& request) const {
    const auto page = last_pages_.find(request.visitor);
    const bool lacks_page =
        page != last_pages_.end() && exchanges_[page->second].response.body.empty();
    const bool is_header = value.part == RequestValue::Part::header && value.name.starts_with("x-");
    const std::string name = is_header ? value.name.substr(2) : value.name;
    constexpr std::size_t shortest_token = 20;
    if (value.is_piece || value.value.size() < shortest_token || !is_distinctive(value.value) ||
        (!is_header && value.part != RequestValue::Part::body))
      return std::nullopt;
    if (lacks_page && !(lacks_cookies_ && is_header && name != "csrf-token"))
      return ResponseLink{page->second + 1, "input:" + name, value.value};
    if (lacks_cookies_ && is_header) return ResponseLink{0, name, value.value};
    return std::nullopt;
  }

  bool is_undone(std::size_t source, const RecordedRequest& request) const {
    return exchanges_[source - 1].undone_at <= request.position;
  }

  void add_links(RecordedRequest& request, const std::vector<RequestValue>& values,
                 const ResponseValues& responses) const {
    std::vector<ValueChange> changes;
    for (const RequestValue& value : values) {
      // A page that is only named needs no request of its own.
      const bool is_referer = value.part == RequestValue::Part::header &&
                              request.headers[value.header].first == "referer";
      if (overlaps(value, changes) || is_referer) continue;
      std::optional<ResponseLink> link = link_to_cookie(value, request.number - 1);
      if (!link) link = responses.link_for(value, request.target);
      if (!link) link = link_by_name(value, request);
      if (!link || (link->source != 0 && is_undone(link->source, request))) continue;
      const auto number = std::ranges::find(request.links, *link) - request.links.begin() + 1;
      if (number > std::ssize(request.links)) request.links.push_back(*link);
      changes.push_back({value, fmt::format("{}{}}}", link_mark, number)});
    }
    change_values(request, std::move(changes));
  }

  const Exchanges& exchanges_;
  Visitors visitors_;
  std::map<std::size_t, std::size_t> last_pages_;  // by visitor
  bool lacks_cookies_ = false;
};

/// GraphQL sends all its operations to one path.
std::string graphql_field_of(const RecordedRequest& request) {
  for (const RequestValue& value : values_of(request)) {
    if (value.name != "query" || value.is_piece || !has_part(value.value, "{")) continue;
    const std::string selection(stripped(split_once(value.value, '{').second));
    return selection.substr(0, selection.find_first_of(" \t\r\n({:}"));
  }
  return "";
}

}  // namespace

RecordedRequests linked_requests(const Exchanges& exchanges) {
  return Linker(exchanges).link();
}

std::string endpoint_of(const RecordedRequest& request, const std::vector<std::string>& ids) {
  if (!request.is_http()) return "a statement to " + request.group;
  Words segments = split_at(split_once(request.target, '?').first, '/');
  for (std::string& segment : segments) {
    const std::string value = percent_decoded(segment);
    const bool is_id =
        has_part(segment, "{") || protocols::is_decimal(segment) ||
        (is_distinctive(value) && value.find_first_of("0123456789") != std::string::npos);
    if (is_id || std::ranges::count(ids, value) > 0) segment = "{id}";
  }
  constexpr std::size_t longest_name = 120;
  const std::string field = graphql_field_of(request);
  return cut(fmt::format("{} {}{}{}", request.method, fmt::join(segments, "/"),
                         field.empty() ? "" : " ", field),
             longest_name);
}

}  // namespace lockstep::deployment
