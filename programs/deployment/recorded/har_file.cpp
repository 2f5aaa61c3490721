#include "programs/deployment/recorded/har_file.hpp"

#include <fmt/format.h>
#include <libpsl.h>

#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "core/sorting.hpp"
#include "formats/history/detect.hpp"
#include "formats/protocols/values.hpp"
#include "programs/deployment/load/content_coding.hpp"
#include "programs/deployment/load/web_text.hpp"
#include "programs/deployment/recorded/har_body.hpp"
#include "programs/deployment/recorded/unsent_requests.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

namespace fs = std::filesystem;

struct HarEntry {
  std::string origin;
  std::string began;
  Exchange exchange;
  bool has_whole_body = true;
};

/// Chrome and Firefox join repeated headers with line breaks.
Variables headers_of(const HarJson& message, const std::string& cookie_header) {
  Variables headers;
  for (const HarJson& header : member_of(message, "headers")) {
    const std::string name = protocols::to_lower(text_of(header, "name"));
    if (name.empty() || name.find_first_of(": \r\n") != std::string::npos) continue;
    for (const std::string& value : split_at(text_of(header, "value"), '\n'))
      headers.emplace_back(name, stripped(value));
  }
  if (value_in(headers, cookie_header) != nullptr) return headers;
  for (const HarJson& cookie : member_of(message, "cookies"))
    headers.emplace_back(cookie_header, text_of(cookie, "name") + "=" + text_of(cookie, "value"));
  return headers;
}

void add_type(protocols::WholeHttpMessage& message, const HarJson& content) {
  const std::string type(stripped(split_once(text_of(content, "mimeType"), '\n').first));
  if (value_in(message.headers, "content-type") == nullptr && !type.empty())
    message.headers.emplace_back("content-type", type);
}

HarEntry entry_of(const HarJson& json, const fs::path& directory) {
  const HarJson& request = member_of(json, "request");
  const HarJson& response = member_of(json, "response");
  const std::string url = split_once(text_of(request, "url"), '#').first;
  HarEntry entry{origin_of_url(url), text_of(json, "startedDateTime"), {}};
  if (const std::size_t at = entry.origin.rfind('@'); at != std::string::npos)
    entry.origin =
        entry.origin.substr(0, entry.origin.find("//") + 2) + entry.origin.substr(at + 1);
  // A WebSocket begins as an HTTP request to the same server.
  const bool is_socket = entry.origin.starts_with("ws");
  if (is_socket) entry.origin.replace(0, 2, "http");
  protocols::WholeHttpMessage& sent = entry.exchange.request;
  sent = {in_upper_case(text_of(request, "method")), target_of_url(url), 0,
          headers_of(request, "cookie")};
  add_type(sent, member_of(request, "postData"));
  HarBody body = body_of_request(request, sent.headers, directory);
  sent.body = std::move(body.bytes);
  entry.has_whole_body = body.is_complete;
  const HarJson& status = member_of(response, "status");
  protocols::WholeHttpMessage& received = entry.exchange.response;
  // Tools write 0 or -1 if there was no response, although the server may have got the request.
  received = {.status = status.is_number_integer() ? std::max(status.get<int>(), 0) : 0,
              .headers = headers_of(response, "set-cookie")};
  if (is_socket) received.status = 101;
  add_type(received, member_of(response, "content"));
  // Any word may occur in a script, so a link to it would be a coincidence.
  if (!looks_static(entry.exchange))
    received.body = content_of(member_of(response, "content"), directory);
  decompress_body(received);
  if (const std::string next = text_of(response, "redirectURL");
      value_in(received.headers, "location") == nullptr && !next.empty())
    received.headers.emplace_back("location", next);
  return entry;
}

std::string host_of(const std::string& origin) {
  const std::string authority = origin.substr(std::min(origin.find("//") + 2, origin.size()));
  return authority.substr(
      0, authority.starts_with('[') ? authority.find(']') + 1 : authority.find(':'));
}

bool is_local(const std::string& origin) {
  const std::string host = host_of(origin);
  return is_any_of(host, {"localhost", "127.0.0.1", "[::1]", "0.0.0.0"}) ||
         host.ends_with(".localhost");
}

/// "example.co.uk" for api.example.co.uk.
std::string site_of(const std::string& origin) {
  const std::string host = host_of(origin);
  const char* const site = psl_registrable_domain(psl_builtin(), host.c_str());
  return is_local(origin) || site == nullptr ? "" : site;
}

/// A CDN may get more requests than the application, and a browser may begin with one.
std::string origin_of_application(const std::vector<HarEntry>& entries, std::uint16_t port) {
  const auto is_dynamic = [](const HarEntry& one) {
    return !looks_static(one.exchange) && one.exchange.response.status >= 200;
  };
  std::map<std::string, std::pair<std::size_t, std::size_t>> counts;  // of writes, and of all
  const auto first = std::ranges::find_if(entries, is_dynamic);
  for (const HarEntry& entry : entries) {
    if (first != entries.end() && !is_dynamic(entry)) continue;
    counts[entry.origin].first += entry.exchange.request.method == "GET" ? 0U : 1U;
    ++counts[entry.origin].second;
  }
  const auto rank = [&](const auto& one) {
    const auto& [origin, count] = one;
    const HarEntry& page = first != entries.end() ? *first : entries.front();
    return std::tuple(is_local(origin) && origin.ends_with(fmt::format(":{}", port)),
                      site_of(origin) == site_of(page.origin), count);
  };
  return counts.empty() ? "" : std::ranges::max_element(counts, {}, rank)->first;
}

/// The application under test knows only its local name, and has no TLS.
void move_to_local_host(protocols::WholeHttpMessage& request, const std::string& origin) {
  const std::string local =
      is_local(origin) ? "http:" + origin.substr(origin.find("//")) : "http://localhost";
  std::erase_if(request.headers, [](const auto& header) { return header.first == "host"; });
  for (auto& [name, value] : request.headers) {
    if (is_any_of(name, {"origin", "referer"}) && origin_of_url(value) == origin)
      value.replace(0, origin.size(), local);
  }
  request.headers.emplace_back("host", local.substr(local.find("//") + 2));
}

FileResult<std::vector<HarEntry>> entries_of(std::string bytes, const fs::path& directory) {
  const FileResult<HarJson> json = parse_har(std::move(bytes));
  if (!json) return misread(json.error());
  const HarJson& list = member_of(member_of(*json, "log"), "entries");
  if (!list.is_array()) return misread(whole_file, "it has no list log.entries", export_advice);
  std::vector<HarEntry> entries;
  for (std::size_t i = 0; i < list.size(); ++i) {
    HarEntry entry = entry_of(list[i], directory);
    entry.exchange.position = i + 1;
    const std::string& method = entry.exchange.request.method;
    if (method.empty() || is_any_of(method, {sql_method, redis_method}) ||
        !std::ranges::all_of(method, [](char c) { return c >= 'A' && c <= 'Z'; }) ||
        text_of(member_of(list[i], "request"), "url").empty())
      return misread(whole_file, fmt::format("its entry {} has no method or no URL", i + 1),
                     export_advice);
    // A URL such as data: reaches no server, and a proxy lists a tunnel's requests by themselves.
    if (entry.origin.starts_with("http") && method != "CONNECT")
      entries.push_back(std::move(entry));
  }
  // One tool writes all times in the same zone. A proxy lists its entries as they end.
  if (std::ranges::count(entries, "", &HarEntry::began) == 0)
    sort_stably_by(entries, &HarEntry::began);
  return entries;
}

/// What is left of a body is still sent, because a form without its file can show a race too.
void add_to_visit(HarEntry entry, Visit& visit) {
  protocols::WholeHttpMessage& request = entry.exchange.request;
  if (entry.origin != visit.origin) {
    visit.unsent.push_back({entry.exchange.position, UnsentRequest::Reason::other_origin,
                            request.method + " " + entry.origin, entry.origin,
                            split_once(request.target, '?').first});
    return;
  }
  if (!entry.has_whole_body) {
    visit.unsent.push_back(unsent_request(entry.exchange, UnsentRequest::Reason::lost_body));
    if (request.body.empty()) return;
  }
  move_to_local_host(request, visit.origin);
  visit.exchanges.push_back(std::move(entry.exchange));
}

}  // namespace

FileResult<Visit> read_har(const fs::path& file, const std::string& origin, std::uint16_t port) {
  std::error_code absent;
  if (fs::file_size(file, absent) > largest_har_file && !absent) {
    return misread(whole_file, fmt::format("it is larger than {} MiB", largest_har_file >> 20),
                   "record a shorter visit, or leave out the images and scripts");
  }
  FileResult<std::string> bytes = read_file(file);
  if (!bytes) return misread(whole_file, bytes.error().text);
  return visit_in(std::move(*bytes), file.parent_path(), origin, port);
}

FileResult<Visit> visit_in(std::string bytes, const fs::path& directory, const std::string& origin,
                           std::uint16_t port) {
  FileResult<std::vector<HarEntry>> entries = entries_of(std::move(bytes), directory);
  if (!entries) return misread(entries.error());
  if (entries->empty())
    return misread(whole_file, "it has no HTTP request", "record a visit that changes data");
  Visit visit{origin.empty() ? origin_of_application(*entries, port) : origin_of_url(origin)};
  if (std::ranges::count(*entries, visit.origin, &HarEntry::origin) == 0) {
    std::set<std::string> others;
    for (const HarEntry& entry : *entries) others.insert(entry.origin);
    return misread(whole_file, "it has no request to " + visit.origin,
                   fmt::format("set origin to one of: {}", fmt::join(others, ", ")));
  }
  for (HarEntry& entry : *entries) add_to_visit(std::move(entry), visit);
  const auto dynamic = std::ranges::count(visit.exchanges, false, looks_static);
  if (std::cmp_greater(dynamic, most_recorded_requests)) {
    return misread(whole_file,
                   fmt::format("it has {} requests to the application, and the limit is {}",
                               dynamic, most_recorded_requests),
                   "record a shorter visit");
  }
  visit.repeated_files = drop_repeated_files(visit.exchanges);
  std::ranges::move(take_unsent(visit.exchanges), std::back_inserter(visit.unsent));
  return visit;
}

}  // namespace lockstep::deployment
