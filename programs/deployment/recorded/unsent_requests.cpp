#include "programs/deployment/recorded/unsent_requests.hpp"

#include <array>
#include <filesystem>
#include <map>
#include <set>

#include "formats/protocols/values.hpp"
#include "programs/deployment/recorded/linking.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

bool has_type_with(const Exchange& exchange, std::string_view part) {
  const std::string* const type = value_in(exchange.response.headers, "content-type");
  return type != nullptr && has_part(*type, part);
}

/// A stream that answers a write ends with that write's work. One that answers a GET never ends.
bool opens_stream(const Exchange& exchange) {
  const std::string* const upgrade = value_in(exchange.request.headers, "upgrade");
  return exchange.response.status == 101 ||
         (upgrade != nullptr && protocols::to_lower(*upgrade) == "websocket") ||
         (exchange.request.method == "GET" && has_type_with(exchange, "text/event-stream"));
}

}  // namespace

bool names_static_file(std::string_view target) {
  const std::filesystem::path path = protocols::to_lower(split_once(target, '?').first);
  return is_any_of(path.extension().native(),
                   {".js", ".mjs", ".css", ".map", ".ico", ".png", ".jpg", ".jpeg", ".gif", ".svg",
                    ".webp", ".woff", ".woff2", ".ttf", ".webmanifest"});
}

/// A preflight request is the browser's own, as those for the files of a page are.
bool looks_static(const Exchange& exchange) {
  if (exchange.request.method == "OPTIONS") return true;
  if (exchange.request.method != "GET" && exchange.request.method != "HEAD") return false;
  const auto is_its_type = [&](const char* part) { return has_type_with(exchange, part); };
  return std::ranges::any_of(std::array{"image/", "font", "audio/", "video/", "text/css",
                                        "javascript", "wasm", "manifest"},
                             is_its_type) ||
         names_static_file(exchange.request.target);
}

UnsentRequest unsent_request(const Exchange& exchange, UnsentRequest::Reason reason) {
  const protocols::WholeHttpMessage& sent = exchange.request;
  return {exchange.position, reason,
          endpoint_of({.group = exchange.group,
                       .method = sent.method,
                       .target = sent.target,
                       .body = sent.body})};
}

UnsentRequests take_unsent(Exchanges& exchanges) {
  using Reason = UnsentRequest::Reason;
  UnsentRequests unsent;
  const auto take = [&](const Exchange& exchange, Reason reason) {
    unsent.push_back(unsent_request(exchange, reason));
    return true;
  };
  std::erase_if(exchanges, [&](const Exchange& one) {
    if (opens_stream(one)) return take(one, Reason::stream);
    return one.request.body.size() > largest_recorded_body && take(one, Reason::too_large);
  });
  const auto others = static_cast<std::size_t>(std::ranges::count(exchanges, false, looks_static));
  std::size_t room_for_others = std::min(others, most_recorded_requests);
  std::size_t room_for_files = most_recorded_requests - room_for_others;
  std::erase_if(exchanges, [&](const Exchange& one) {
    std::size_t& room = looks_static(one) ? room_for_files : room_for_others;
    if (room == 0) return take(one, Reason::too_many);
    --room;
    return false;
  });
  return unsent;
}

/// A download that is refused after some successes counts them, so each of its requests stays.
std::size_t drop_repeated_files(Exchanges& exchanges) {
  const auto key_of_file = [](const Exchange& one) {
    return one.request.method + " " + one.request.target;
  };
  std::map<std::string, std::set<int>> statuses;
  for (const Exchange& one : exchanges) {
    const int status = one.response.status;
    // These come from the browser's cache, or ask for a part of the file.
    const bool is_like_success = status == 0 || status == 206 || status == 304;
    statuses[key_of_file(one)].insert(is_like_success ? 200 : status);
  }
  std::set<std::string> sent;
  return std::erase_if(exchanges, [&](const Exchange& one) {
    return looks_static(one) && !sent.insert(key_of_file(one)).second &&
           statuses.at(key_of_file(one)).size() == 1 &&
           value_in(one.response.headers, "set-cookie") == nullptr;
  });
}

}  // namespace lockstep::deployment
