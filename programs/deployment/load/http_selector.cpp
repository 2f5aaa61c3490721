#include "programs/deployment/load/http_selector.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

std::optional<std::string> json_member(const std::string& body, const std::string& path) {
  const nlohmann::json whole = nlohmann::json::parse(body, nullptr, false);
  const nlohmann::json* at = &whole;
  for (const std::string& key : split_at(path, '.')) {
    const std::size_t index = number_in<std::size_t>(key).value_or(SIZE_MAX);
    if (at->is_array() ? index >= at->size() : !at->contains(key)) return std::nullopt;
    at = at->is_array() ? &at->at(index) : &at->at(key);
  }
  if (at->is_null() || !at->is_primitive()) return std::nullopt;
  return at->is_string() ? at->get<std::string>() : at->dump();
}

std::optional<std::string> form_field(std::string form, const std::string& name) {
  std::ranges::replace(form, '+', ' ');
  for (const std::string& field : split_at(form, '&')) {
    const auto [key, value] = split_once(field, '=');
    if (percent_decoded(key) == name) return percent_decoded(value);
  }
  return std::nullopt;
}

}  // namespace

Result<HttpSelector> HttpSelector::parse(const std::string& text) {
  const Words kinds{"json", "header", "cookie", "form", "query", "path", "regex"};
  const auto [kind, name] = split_once(text, ':');
  const auto known = std::ranges::find(kinds, kind);
  if (known == kinds.end() || name.empty()) {
    return fail(ErrorCode::invalid,
                fmt::format("\"{}\" must start with one of {}: and name a value", text,
                            fmt::join(kinds, ":, ")));
  }
  HttpSelector selector;
  selector.text_ = text;
  selector.kind_ = static_cast<Kind>(known - kinds.begin());
  selector.name_ = name;
  if (selector.kind_ != Kind::regex) return selector;
  Result<LogRegex> regex = LogRegex::compile(name);
  if (!regex) return fail(regex.error());
  if (!has_part(name, "("))
    return fail(ErrorCode::invalid, "put the wanted part of the regex in ()");
  selector.regex_ = std::move(*regex);
  return selector;
}

std::optional<std::string> HttpSelector::find_in(const protocols::WholeHttpMessage& message) const {
  const auto [path, query] = split_once(message.target, '?');
  if (kind_ == Kind::json) return json_member(message.body, name_);
  if (kind_ == Kind::form) return form_field(message.body, name_);
  if (kind_ == Kind::query) return form_field(query, name_);
  if (kind_ == Kind::regex) {
    const std::optional<LogRegex::Match> match = regex_.search(message.body, message.body.size());
    return match ? std::optional(match->first_group) : std::nullopt;
  }
  if (kind_ == Kind::path) {
    const Words segments = split_at(path, '/');
    const std::size_t number = number_in<std::size_t>(name_).value_or(SIZE_MAX);
    return number < segments.size() ? std::optional(percent_decoded(segments[number]))
                                    : std::nullopt;
  }
  for (const auto& [name, value] : message.headers) {
    if (kind_ == Kind::header && in_upper_case(name) == in_upper_case(name_)) return value;
    const auto [cookie, content] = split_once(split_once(value, ';').first, '=');
    if (kind_ == Kind::cookie && name == "set-cookie" && cookie == name_) return content;
  }
  return std::nullopt;
}

}  // namespace lockstep::deployment
