#include "programs/deployment/recorded/response_values.hpp"

#include <fmt/core.h>

#include <nlohmann/json.hpp>
#include <tuple>

#include "formats/syntax/json_depth.hpp"
#include "programs/deployment/load/web_text.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// Of each short value. A list may have the same number many times.
constexpr std::size_t most_occurrences_in_response = 8;

/// The words of feed_ids, feedId or feed-id, in lower case and in the singular.
Words words_of_name(std::string_view name) {
  Words words(1);
  for (std::size_t i = 0; i < name.size(); ++i) {
    const auto c = static_cast<unsigned char>(name[i]);
    const bool begins_word =
        std::isupper(c) != 0 && i > 0 && std::islower(static_cast<unsigned char>(name[i - 1])) != 0;
    if (begins_word || std::isalpha(c) == 0) words.emplace_back();
    if (std::isalpha(c) != 0) words.back() += static_cast<char>(std::tolower(c));
  }
  std::erase(words, "");
  for (std::string& word : words) {
    if (word.ends_with("ies")) word.replace(word.size() - 3, 3, "y");
    while (word.size() > 2 && (word.ends_with('s') || word.ends_with('e'))) word.pop_back();
  }
  return words;
}

bool is_word_for_id(const std::string& word) {
  static const Words words = words_of_name("id pk uuid key code number slug iid ref");
  return std::ranges::count(words, word) > 0;
}

/// What the name identifies, without the words for an ID and for an envelope.
Words things_in(std::string_view name) {
  static const Words envelopes = words_of_name("data results attributes payload body api v");
  Words words = words_of_name(name);
  std::erase_if(words, [](const std::string& word) {
    return is_word_for_id(word) || std::ranges::count(envelopes, word) > 0;
  });
  return words;
}

bool is_envelope(const std::string& key) {
  return things_in(key).empty() && std::ranges::none_of(words_of_name(key), is_word_for_id);
}

/// The last segment without a digit, and that before it if the last one may be a verb.
std::string subject_of(const std::string& target) {
  Words segments = split_at(split_once(target, '?').first, '/');
  std::erase(segments, "");
  const auto has_digit = [](const std::string& one) {
    return one.find_first_of("0123456789") != std::string::npos;
  };
  while (!segments.empty() && has_digit(segments.back())) segments.pop_back();
  if (segments.empty()) return "";
  const std::string& last = segments.back();
  return segments.size() < 2 || last.ends_with('s') || has_digit(segments.end()[-2])
             ? last
             : segments.end()[-2] + " " + last;
}

bool share_word(const Words& one, const Words& other) {
  return std::ranges::find_first_of(one, other) != one.end();
}

/// A word of a route, such as "settings", is the same in every run.
bool may_be_id(std::string_view value) {
  return value.find_first_of("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") != std::string_view::npos &&
         !has_part(value, " ");
}

}  // namespace

class ResponseValues::Reader {
 public:
  Reader(ResponseValues& all, std::size_t index, const std::vector<RequestValue>& sent)
      : all_(all), index_(index), exchange_(all.exchanges_[index]) {
    for (const RequestValue& value : sent) {
      if (is_distinctive(value.value)) echoes_.insert(value.value);
      if (operation_.empty() && !value.is_piece && value.part == RequestValue::Part::body &&
          is_identifier(value.value))
        operation_ = value.value;
      // POST /users/7/orders can create order 7.
      if (value.part == RequestValue::Part::path) own_ids_.emplace(value.value, value.name);
    }
  }

  void read() {
    const protocols::WholeHttpMessage& response = exchange_.response;
    for (const auto& [name, value] : response.headers) {
      if (name == "location") read_location(value);
      if (name != "set-cookie") add(value, {.selector = "header:" + name, .key = name});
      if (name == "authorization")
        add(split_once(value, ' ').second, {.selector = "header:authorization: (.*)"});
    }
    const std::string* const table = value_in(response.headers, "table");
    const auto json = nlohmann::json::parse(without_deep_json(response.body), nullptr, false);
    if (json.is_structured())
      read_json(json, "", "", table != nullptr ? *table : subject_of(exchange_.request.target));
    const std::string text = readable_body(response);
    read_tokens(text, std::string(token_delimiters));
    read_tokens(text, fmt::format("{}{}", token_delimiters, url_delimiters));
  }

 private:
  void add(std::string_view value, Occurrence place) {
    if (!all_.wanted_.contains(value) || all_.chosen_by_client_.contains(value) ||
        echoes_.contains(value))
      return;
    const auto own = own_ids_.find(value);
    const Words things = things_in(place.key);
    if (own != own_ids_.end() &&
        share_word(things_in(own->second), things.empty() ? things_in(place.owner) : things))
      return;
    std::vector<Occurrence>& known = all_.occurrences_[std::string(value)];
    const bool is_needed = is_distinctive(value)
                               ? known.empty()
                               : !place.key.empty() && may_be_id(value) &&
                                     ++counts_[std::string(value)] <= most_occurrences_in_response;
    place.index = index_;
    if (is_needed) known.push_back(std::move(place));
  }

  void read_location(const std::string& url) {
    std::string target = target_of_url(url);
    std::ranges::replace(target, '#', has_part(target, "?") ? '&' : '?');
    const auto [path, query] = split_once(target, '?');
    const Words segments = split_at(path, '/');
    for (std::size_t i = 0; i < segments.size(); ++i) {
      add(percent_decoded(segments[i]), {.selector = fmt::format("path:{}", i),
                                         .key = "id",
                                         .owner = i > 0 ? segments[i - 1] : ""});
    }
    for (const std::string& field : split_at(query, '&')) {
      const auto [name, value] = split_once(field, '=');
      add(form_decoded(value),
          {.selector = "query:" + form_decoded(name), .key = name, .owner = subject_of(path)});
    }
  }

  /// The members of an object come before those of the objects within it.
  void read_json(const nlohmann::json& json, const std::string& path, const std::string& key,
                 const std::string& owner) {
    const std::string* const columns = value_in(exchange_.response.headers, "columns");
    const std::string inner_owner = json.is_object() && !things_in(key).empty() ? key : owner;
    for (const bool is_nested : {false, true}) {
      for (const auto& [name, member] : json.items()) {
        if (member.is_structured() != is_nested || has_part(name, ".")) continue;
        std::string inner_key = json.is_object() ? name : key;
        if (columns != nullptr && !is_nested) {
          const Words names = split_at(*columns, ',');
          inner_key = names[std::min(number_in<std::size_t>(name).value_or(0), names.size() - 1)];
        }
        const std::string inner_path = path.empty() ? name : fmt::format("{}.{}", path, name);
        if (is_nested) {
          read_json(member, inner_path, inner_key, inner_owner);
        } else if (path.empty() && member.is_number() && is_envelope(name)) {
          // The only result of createTask is the ID of a task.
          add(member.dump(), {.selector = "json:" + name, .key = "id", .owner = operation_});
        } else if (member.is_string() || member.is_number()) {
          add(member.is_string() ? member.get<std::string>() : member.dump(),
              {.selector = "json:" + inner_path, .key = inner_key, .owner = inner_owner});
        }
      }
    }
  }

  /// A short token counts only as a segment of a path, or as the value of a query's field.
  void read_tokens(std::string_view text, const std::string& delimiters) {
    std::string_view previous;
    for (std::size_t at = text.find_first_not_of(delimiters); at != std::string_view::npos;) {
      const std::size_t end = text.find_first_of(delimiters, at);
      const std::string_view token = text.substr(at, end - at);
      if (all_.wanted_.contains(token)) {
        const char before = at == 0 ? ' ' : text[at - 1];
        add(token, {.offset = at,
                    .key = std::string(before == '/'   ? "id"
                                       : before == '=' ? previous
                                                       : ""),
                    .owner = std::string(previous)});
      }
      previous = token;
      at = text.find_first_not_of(delimiters, end);
    }
  }

  ResponseValues& all_;
  const std::size_t index_;
  const Exchange& exchange_;
  std::set<std::string, std::less<>> echoes_;
  std::map<std::string, std::string, std::less<>> own_ids_;  // with their names
  std::map<std::string, std::size_t> counts_;
  std::string operation_;  // if the request is a remote procedure call
};

void ResponseValues::add(std::size_t index, const std::vector<RequestValue>& sent) {
  for (const RequestValue& value : sent) {
    if (is_distinctive(value.value) && !occurrences_.contains(value.value))
      chosen_by_client_.insert(value.value);
  }
  Reader(*this, index, sent).read();
}

std::string ResponseValues::selector_of(const Occurrence& found, const RequestValue& value) const {
  if (!found.selector.empty()) return found.selector;
  const protocols::WholeHttpMessage& response = exchanges_[found.index].response;
  if (value_of_input(response.body, value.name) == value.value) return "input:" + value.name;
  return "after:" + rule_for_token(readable_body(response), found.offset, value.value.size());
}

std::optional<ResponseLink> ResponseValues::link_for(const RequestValue& value,
                                                     const std::string& target) const {
  const auto known = occurrences_.find(value.value);
  if (known == occurrences_.end() || known->second.empty()) return std::nullopt;
  const Occurrence* best = is_distinctive(value.value) ? &known->second.front() : nullptr;
  const Words named = things_in(value.name);
  const Words things = named.empty() && !value.name.empty() ? things_in(subject_of(target)) : named;
  std::tuple<bool, bool, std::size_t> best_score;
  for (const Occurrence& one : std::span(known->second).subspan(best == nullptr ? 0 : 1)) {
    const bool is_own = things_in(one.key).empty();
    const bool is_version = one.key == "etag" && value.name == "if-match";
    if (!is_version && (std::ranges::none_of(words_of_name(one.key), is_word_for_id) ||
                        !share_word(things, things_in(is_own ? one.owner : one.key))))
      continue;
    // After a reset, the same ID belongs to the latest object.
    const protocols::WholeHttpMessage& request = exchanges_[one.index].request;
    const bool is_created = request.method != "GET" && !is_version &&
                            (is_own || share_word(things, things_in(subject_of(request.target))));
    const std::tuple score(is_created, is_own, one.index);
    if (best != nullptr && score <= best_score) continue;
    best = &one;
    best_score = score;
  }
  if (best == nullptr) return std::nullopt;
  constexpr std::size_t longest_plain_number = 5;
  const bool is_plain = value.value.size() <= longest_plain_number && number_in<int>(value.value);
  return ResponseLink{best->index + 1, selector_of(*best, value), is_plain ? value.value : ""};
}

}  // namespace lockstep::deployment
