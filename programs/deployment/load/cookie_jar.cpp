#include "programs/deployment/load/cookie_jar.hpp"

#include <ctime>

#include "core/sorting.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// The three forms of RFC 9110, section 5.6.7, and their usual mixtures.
bool is_past_http_date(std::string date, Duration now) {
  std::ranges::replace(date, '-', ' ');
  for (const char* form : {" %a, %d %b %y %T", " %a, %d %b %Y %T", " %a %b %d %T %Y"}) {
    std::tm time{};
    if (::strptime(date.c_str(), form, &time) != nullptr) return ::timegm(&time) <= now / 1s;
  }
  return false;
}

/// Max-Age wins over Expires (RFC 6265, section 5.3).
bool deletes_cookie(const std::string& attributes, Duration now) {
  bool has_expired = false;
  for (const std::string& attribute : split_at(attributes, ';')) {
    const auto [key, value] = split_once(attribute, '=');
    const std::string name = in_upper_case(stripped(key));
    const std::optional<std::int64_t> seconds = number_in<std::int64_t>(stripped(value));
    if (name == "MAX-AGE" && seconds) return *seconds <= 0;
    if (name == "EXPIRES") has_expired = is_past_http_date(value, now);
  }
  return has_expired;
}

/// Without the attribute, it is the directory of the request.
std::string path_of_cookie(const std::string& attributes, std::string_view target) {
  std::string path;
  for (const std::string& attribute : split_at(attributes, ';')) {
    const auto [key, value] = split_once(attribute, '=');
    if (in_upper_case(stripped(key)) == "PATH") path = stripped(value);
  }
  if (path.starts_with('/')) return path;
  path = split_once(target, '?').first;
  const std::size_t slash = path.rfind('/');
  return slash == 0 || slash == std::string::npos ? "/" : path.substr(0, slash);
}

/// No name of a cookie has a tab. The path is encoded, because a jar may be kept as text.
std::string name_in_jar(std::string_view name, const std::string& path) {
  return std::string(name) + (path == "/" ? "" : "\t" + percent_encoded(path));
}

std::string path_in_jar(const std::pair<std::string, std::string>& cookie) {
  const std::string path = split_once(cookie.first, '\t').second;
  return path.empty() ? "/" : percent_decoded(path);
}

bool is_within_path(std::string_view target, std::string_view path) {
  return target.starts_with(path) && (target.size() == path.size() || path.ends_with('/') ||
                                      has_part("/?", target.substr(path.size(), 1)));
}

}  // namespace

void keep_cookies(const Variables& headers, std::string_view target, Duration now, Variables& jar) {
  for (const auto& [header, text] : headers) {
    if (header != "set-cookie") continue;
    const auto [cookie, attributes] = split_once(text, ';');
    const auto [name, value] = split_once(cookie, '=');
    const std::string key = name_in_jar(stripped(name), path_of_cookie(attributes, target));
    auto kept = std::ranges::find(jar, key, &Variables::value_type::first);
    if (kept == jar.end()) kept = jar.emplace(kept, key, "");
    kept->second = stripped(value);
    if (kept->second.empty() || deletes_cookie(attributes, now)) jar.erase(kept);
  }
}

Variables cookies_for(const Variables& jar, std::string_view target) {
  Variables cookies = jar;
  std::erase_if(cookies,
                [&](const auto& one) { return !is_within_path(target, path_in_jar(one)); });
  sort_stably_by(cookies, [](const auto& one) { return -std::ssize(path_in_jar(one)); });
  for (auto& [name, value] : cookies) name = split_once(name, '\t').first;
  return cookies;
}

}  // namespace lockstep::deployment
