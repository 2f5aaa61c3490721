#include "programs/deployment/recorded/shared_objects.hpp"

#include <fmt/core.h>

#include <ranges>
#include <span>

#include "core/sorting.hpp"
#include "formats/protocols/values.hpp"
#include "programs/deployment/recorded/request_values.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr std::size_t most_varied_fields = 3;
constexpr std::size_t most_rivals_with_other_value = 12;

/// The same number means different things in different fields.
std::string key_of(const RequestValue& value) {
  return protocols::is_decimal(value.value) ? value.name + "\n" + value.value : value.value;
}

std::vector<RequestValue> literals_of(const RecordedRequest& request) {
  std::vector<RequestValue> values = values_of(request);
  std::erase_if(values, [](const RequestValue& one) {
    return one.is_piece || has_part(one.value, link_mark);
  });
  return values;
}

/// The name that one test gave to its object stands for the name that the other gave to its own.
void note_differences(const RecordedRequest& own, const RecordedRequest& other,
                      std::map<std::string, std::string>& values) {
  std::vector<RequestValue> others = literals_of(other);
  for (const RequestValue& value : literals_of(own)) {
    const auto depth = [](const RecordedRequest& request, const RequestValue& one) {
      return std::ranges::count(request.target.substr(0, one.offset), '/');
    };
    const auto same = std::ranges::find_if(others, [&](const RequestValue& one) {
      if (one.part != value.part || one.is_bare != value.is_bare) return false;
      return one.part == RequestValue::Part::path ? depth(other, one) == depth(own, value)
                                                  : one.name == value.name;
    });
    if (same == others.end()) continue;
    values.try_emplace(key_of(value), same->value);
    others.erase(same);
  }
}

std::string varied(const std::string& text) {
  return has_part(text, "@") ? "b" + text : text + "b";
}

bool is_one_hidden_value(const std::string& text) {
  return text.starts_with(hidden_mark) && text.find('}') == text.size() - 1;
}

/// An application may check the format of a key, so a UUID and a number keep theirs. The real value
/// may be a secret, so the result takes only its layout.
std::string other_value(const std::string& text, std::string real, std::size_t number) {
  const bool is_hexadecimal =
      is_distinctive(real) &&
      real.find_first_not_of("0123456789abcdefABCDEF-") == std::string::npos;
  if (!is_hexadecimal && !protocols::is_decimal(real)) return varied(text);
  constexpr std::size_t longest_plain_number = 3;
  if (text == real && real.size() <= longest_plain_number)
    return std::to_string(number_in<int>(real).value_or(0) + 1);
  const std::string digits = std::to_string(number);
  for (std::size_t i = 0; i < real.size(); ++i) {
    char& c = real[real.size() - 1 - i];
    if (c != '-')
      c = i < digits.size() && i + 1 < real.size() ? digits[digits.size() - 1 - i] : '8';
  }
  constexpr std::size_t version_of_uuid = 14;  // RFC 9562, section 4.2
  if (std::ranges::count(real, '-') == 4 && real.size() > version_of_uuid)
    real[version_of_uuid] = '4';
  return real;
}

bool may_tell_requests_apart(const RequestValue& value, const std::string& real,
                             const RecordedRequest& request) {
  if (value.has_placeholder() && !is_one_hidden_value(value.value)) return false;
  if (value.part == RequestValue::Part::header) {
    const std::string& header = request.headers[value.header].first;
    if (is_any_of(header, {"referer", "cookie", "authorization"})) return false;
  }
  if (value.is_piece || value.part == RequestValue::Part::path) return is_distinctive(real);
  return !value.is_bare || protocols::is_decimal(real);
}

}  // namespace

RecordedRequest SharedObjects::mapped(RecordedRequest request, const Mapping& mapping) const {
  for (ResponseLink& link : request.links) {
    if (mapping.numbers.contains(link.source)) link.source = mapping.numbers.at(link.source);
  }
  if (mapping.visitors.contains(request.visitor))
    request.visitor = mapping.visitors.at(request.visitor);
  std::vector<ValueChange> changes;
  for (const RequestValue& value : literals_of(request)) {
    const auto other = mapping.values.find(key_of(value));
    if (other != mapping.values.end() && other->second != value.value)
      changes.push_back({value, other->second});
  }
  change_values(request, std::move(changes));
  request.needs = mapping.needs;
  std::ranges::sort(request.needs);
  return request;
}

const RecordedRequest* SharedObjects::stand_in_for(const RecordedRequest& request,
                                                   const Mapping& mapping) const {
  const RecordedRequest wanted = mapped(request, mapping);
  const auto is_in_state = [&](std::size_t number) {
    return std::ranges::count(mapping.needs, number) > 0;
  };
  for (const RecordedRequest& copy : std::span(requests).subspan(first_copy_)) {
    const bool is_other_visitor =
        mapping.visitors.contains(request.visitor)
            ? wanted.visitor != copy.visitor
            : std::ranges::count(std::views::values(mapping.visitors), copy.visitor) > 0;
    if (kind_of(copy) == kind_of(request) && !is_in_state(copy.number) && !is_other_visitor &&
        std::ranges::all_of(copy.needs, is_in_state) &&
        std::ranges::equal(copy.links, wanted.links, {}, &ResponseLink::source,
                           &ResponseLink::source))
      return &copy;
  }
  return nullptr;
}

/// An ID that no request of the state has named belongs to the prepared data.
void SharedObjects::aim_at_first_object(RecordedRequest& request, const Mapping& mapping) {
  const Words shape = split_at(request.name, '/');
  std::vector<ValueChange> changes;
  for (const RequestValue& value : literals_of(request)) {
    if (value.part != RequestValue::Part::path) continue;
    const auto depth =
        static_cast<std::size_t>(std::ranges::count(request.target.substr(0, value.offset), '/'));
    const bool is_named = std::ranges::count(std::views::values(mapping.values), value.value) > 0;
    if (depth >= shape.size() || shape[depth] != "{id}" || is_named) continue;
    const std::string path = fmt::format("{} {}", depth, value.name);
    changes.push_back({value, first_objects_.try_emplace(path, value.value).first->second});
  }
  change_values(request, std::move(changes));
}

std::size_t SharedObjects::add(RecordedRequest request, std::string kind) {
  for (const RecordedRequest& copy : std::span(requests).subspan(first_copy_)) {
    if (std::tie(copy.method, copy.target, copy.headers, copy.body, copy.links, copy.needs) ==
            std::tie(request.method, request.target, request.headers, request.body, request.links,
                     request.needs) &&
        kind_of(copy) == kind && copy.visitor == request.visitor)
      return copy.number;
  }
  request.number = requests.back().number + 1;
  requests.push_back(std::move(request));
  kinds_.push_back(std::move(kind));
  return requests.back().number;
}

std::size_t SharedObjects::add_copy(std::size_t number) {
  const RecordedRequest original = at(number);
  Mapping mapping;
  for (const std::size_t need : original.needs) {
    const RecordedRequest earlier = at(need);
    const RecordedRequest* const stand_in = stand_in_for(earlier, mapping);
    const RecordedRequest copy =
        stand_in != nullptr ? *stand_in : at(add(mapped(earlier, mapping), kind_of(earlier)));
    if (stand_in == nullptr) originals_.try_emplace(copy.number, need);
    mapping.numbers[need] = copy.number;
    mapping.visitors.try_emplace(earlier.visitor, copy.visitor);
    note_differences(earlier, copy, mapping.values);
    mapping.needs.push_back(copy.number);
  }
  RecordedRequest copy = mapped(original, mapping);
  aim_at_first_object(copy, mapping);
  return originals_.try_emplace(add(std::move(copy), kind_of(original)), number).first->first;
}

bool SharedObjects::is_same_as_recorded(std::size_t copy, std::size_t recorded) {
  const RecordedRequest& one = at(copy);
  const RecordedRequest& other = at(recorded);
  std::vector<std::size_t> needs;
  for (const std::size_t need : one.needs) needs.push_back(originals_.at(need));
  std::ranges::sort(needs);
  return std::tie(one.target, one.headers, one.body, needs) ==
         std::tie(other.target, other.headers, other.body, other.needs);
}

/// A token from an earlier response, such as that of a form, may be valid only once.
std::size_t SharedObjects::add_with_new_source(RecordedRequest request, std::size_t source) {
  const std::size_t again = add(at(source), "again");
  for (ResponseLink& link : request.links) {
    if (link.source == source) link.source = again;
  }
  request.needs.push_back(again);
  return add(std::move(request), "");
}

std::vector<std::size_t> SharedObjects::add_rivals(std::size_t number) {
  const RecordedRequest original = at(number);
  std::vector<ValueChange> changes;
  for (const RequestValue& value : values_of(original)) {
    const std::string real = fill_in(value.value, hidden_);
    if (may_tell_requests_apart(value, real, original))
      changes.push_back({value, other_value(value.value, real, number)});
  }
  sort_stably_by(changes, [&](const ValueChange& one) {
    return std::pair(one.place.is_piece, !is_distinctive(fill_in(one.place.value, hidden_)));
  });
  std::vector<std::size_t> numbers;
  for (const ValueChange& change : changes | std::views::take(most_rivals_with_other_value)) {
    RecordedRequest rival = original;
    change_values(rival, {change});
    numbers.push_back(add(std::move(rival), ""));
  }
  for (const std::size_t need : original.needs | std::views::reverse) {
    if (std::ranges::count(original.links, need, &ResponseLink::source) > 0)
      numbers.push_back(add_with_new_source(original, need));
  }
  return numbers;
}

std::size_t SharedObjects::add_refusal(std::size_t number, std::size_t successes, int status) {
  RecordedRequest refusal = at(number);
  refusal.needs.insert(refusal.needs.end(), successes, number);
  refusal.status = status;
  return add(std::move(refusal), "");
}

std::vector<std::size_t> SharedObjects::add_variants(std::size_t number) {
  const RecordedRequest original = at(number);
  std::vector<ValueChange> all;
  for (const RequestValue& value : literals_of(original)) {
    const bool is_text =
        std::ranges::any_of(value.value, [](unsigned char c) { return std::isalpha(c) != 0; });
    const bool is_operation = has_part(original.name + " ", " " + value.value + " ");
    if (value.part == RequestValue::Part::body && is_text && !is_operation && !value.is_bare &&
        !value.name.empty() && !value.has_placeholder() &&
        !is_any_of(value.value, {"true", "false", "on"}))
      all.push_back({value, varied(value.value)});
  }
  std::vector<std::vector<ValueChange>> choices;
  if (all.size() > 1) choices.push_back(all);
  for (std::size_t i = 0; i < std::min(all.size(), most_varied_fields); ++i)
    choices.push_back({all[i]});
  std::vector<std::size_t> numbers;
  for (std::vector<ValueChange>& changes : choices) {
    RecordedRequest variant = original;
    change_values(variant, std::move(changes));
    // A variant stands in for no other request.
    numbers.push_back(add(std::move(variant), ""));
  }
  return numbers;
}

}  // namespace lockstep::deployment
