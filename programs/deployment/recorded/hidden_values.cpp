#include "programs/deployment/recorded/hidden_values.hpp"

#include <fmt/core.h>

#include <map>
#include <ranges>
#include <set>

#include "formats/protocols/secret_fields.hpp"
#include "formats/protocols/values.hpp"
#include "programs/deployment/config/secrets.hpp"
#include "programs/deployment/recorded/request_values.hpp"
#include "programs/deployment/recorded/unsent_requests.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// A shorter secret may be a user's name or a word as well, so only its own field is hidden.
constexpr std::size_t shortest_unique_secret = 8;
/// Each is searched for in each request. A visit has more only if every request has a random value.
constexpr std::size_t most_secrets_within_texts = 200;

bool has_name_of_secret(const RequestValue& value, const RecordedRequest& request) {
  if (value.is_piece || value.part == RequestValue::Part::path) return false;
  const std::string name = protocols::to_lower(value.name);
  if (value.part == RequestValue::Part::header) {
    const std::string& header = request.headers[value.header].first;
    return name != "user" && (may_be_secret(header) || has_part(header, "session"));
  }
  return is_secret_field(name, "any value") || has_part(name, "passw") ||
         is_any_of(name, {"pass", "pwd", "pw", "pin", "otp", "totp", "passcode", "cvc", "cvv"}) ||
         (is_distinctive(value.value) &&
          (may_be_secret(name) || has_part(name, "session") || name == "code" || name == "sig"));
}

std::string placeholder_for(const std::string& name) {
  return fmt::format("{}{}}}", hidden_mark, name);
}

void hide_within_texts(RecordedRequest& request, const std::string& name,
                       const std::string& secret) {
  const std::string placeholder = placeholder_for(name);
  for (std::string* text : texts_of(request)) {
    for (const std::string& form : {secret, percent_encoded(secret), json_escaped(secret)}) {
      for (std::size_t at = text->find(form); at != std::string::npos;
           at = text->find(form, at + placeholder.size()))
        text->replace(at, form.size(), placeholder);
    }
  }
  for (ResponseLink& link : request.links) {
    if (has_part(link.selector, secret)) link.selector = "header:none";
  }
}

}  // namespace

/// A UUID and a slug have only shorter parts.
bool looks_random(std::string_view value) {
  constexpr std::size_t shortest_run = 16;
  const auto is_alphanumeric = [](unsigned char c) { return std::isalnum(c) != 0; };
  while (!value.empty()) {
    const std::string_view run(value.begin(), std::ranges::find_if_not(value, is_alphanumeric));
    if (run.size() >= shortest_run && is_distinctive(run) && !protocols::is_decimal(run))
      return true;
    value.remove_prefix(std::min(run.size() + 1, value.size()));
  }
  return false;
}

std::string variable_name_for(const std::string& field) {
  std::string name = "HAR_" + in_upper_case(field.empty() || looks_random(field) ? "value" : field);
  std::ranges::replace_if(name, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  return name;
}

std::vector<std::string*> texts_of(RecordedRequest& request) {
  std::vector<std::string*> texts{&request.target, &request.body};
  for (auto& [name, value] : request.headers) texts.push_back(&value);
  for (ResponseLink& link : request.links) texts.push_back(&link.fallback);
  return texts;
}

void hide_known_secrets(RecordedRequests& requests, const Variables& secrets) {
  std::map<std::string, std::string> names;  // by value
  for (const auto& [name, secret] : secrets) names.try_emplace(secret, name);
  for (RecordedRequest& request : requests) {
    std::vector<ValueChange> changes;
    for (const RequestValue& value : values_of(request)) {
      if (names.contains(value.value) && !overlaps(value, changes) &&
          (value.value.size() >= shortest_unique_secret || has_name_of_secret(value, request)))
        changes.push_back({value, placeholder_for(names.at(value.value))});
    }
    change_values(request, std::move(changes));
    for (ResponseLink& link : request.links) {
      if (is_distinctive(link.fallback) && names.contains(link.fallback))
        link.fallback = placeholder_for(names.at(link.fallback));
    }
    for (const auto& [name, secret] : secrets | std::views::take(most_secrets_within_texts)) {
      if (is_distinctive(secret)) hide_within_texts(request, name, secret);
    }
  }
}

Variables secrets_of_visit(const RecordedRequests& requests) {
  Variables secrets;
  std::set<std::string> values;
  std::map<std::string, int> counts;  // by name
  const auto add = [&](const std::string& field, const std::string& value) {
    if (!values.insert(value).second) return;
    const std::string name = variable_name_for(field);
    const int number = ++counts[name];
    // Two underscores keep the second "password" apart from a field "password_2".
    secrets.emplace_back(number == 1 ? name : fmt::format("{}__{}", name, number), value);
  };
  for (const RecordedRequest& request : requests) {
    std::vector<ValueChange> found;
    const bool is_static = request.is_safe() && names_static_file(request.target);
    for (const RequestValue& value : values_of(request)) {
      // The names of a site's files have thousands of digests.
      const bool names_file = is_static && value.part <= RequestValue::Part::query;
      if (value.has_placeholder() || overlaps(value, found) || names_file) continue;
      const bool is_token =
          looks_random(value.value) && value.value.find_first_of(" :?\r\n") == std::string::npos;
      if (!is_token && !has_name_of_secret(value, request)) continue;
      add(value.name, value.value);
      found.push_back({value, ""});
    }
    for (const ResponseLink& link : request.links) {
      if (is_distinctive(link.fallback) && !has_part(link.fallback, hidden_mark))
        add("token", link.fallback);
    }
  }
  return secrets;
}

Words hidden_names_in(const RecordedRequests& requests) {
  Words names;
  for (RecordedRequest request : requests) {
    for (const std::string* text : texts_of(request)) {
      for (std::size_t at = text->find(hidden_mark); at != std::string::npos;
           at = text->find(hidden_mark, at)) {
        at += hidden_mark.size();
        add_once(names, text->substr(at, text->find('}', at) - at));
      }
    }
  }
  return names;
}

}  // namespace lockstep::deployment
