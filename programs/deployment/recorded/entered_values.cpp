#include "programs/deployment/recorded/entered_values.hpp"

#include <fmt/core.h>

#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "programs/deployment/recorded/hidden_values.hpp"
#include "programs/deployment/recorded/request_pieces.hpp"
#include "programs/deployment/text.hpp"
#include "programs/workers/entered_mask.hpp"

namespace lockstep::deployment {
namespace {

/// The size of a document is in its name, so that a new recording cannot put another in its place.
constexpr std::size_t shortest_document = 40;
constexpr std::size_t shortest_slice = 4;

/// A placeholder names its escaping, so that the same bytes are sent as in the recording.
std::string escaped_as(std::string_view escaping, const std::string& value) {
  if (escaping == "json") return json_escaped(value);
  if (escaping.empty()) return value;
  std::string text = percent_encoded(value);
  for (std::size_t at = 0; escaping == "form" && (at = text.find("%20", at)) != std::string::npos;)
    text.replace(at, 3, "+");
  return text;
}

std::vector<std::string_view> escapings_of(const RequestValue& piece) {
  if (piece.encoding == RequestValue::Encoding::percent) return {"url", "form"};
  return {piece.encoding == RequestValue::Encoding::json && !piece.is_bare ? "json" : ""};
}

std::string_view recorded_bytes_of(const RecordedRequest& request, const RequestValue& piece) {
  return std::string_view(text_with(request, piece)).substr(piece.offset, piece.length);
}

std::optional<std::string_view> exact_escaping(const RequestValue& piece, std::string_view bytes) {
  for (const std::string_view escaping : escapings_of(piece)) {
    if (escaped_as(escaping, piece.value) == bytes) return escaping;
  }
  return std::nullopt;
}

/// The last word of the endpoint and the field, so that a new recording has the same names.
std::string name_of_piece(const RecordedRequest& request, const RequestValue& piece) {
  std::string endpoint = request.name;
  std::ranges::replace(endpoint, '/', ' ');
  Words words = split_at(endpoint, ' ');
  std::erase_if(words, [](const std::string& word) { return is_any_of(word, {"", "{id}"}); });
  const std::string field = piece.part == RequestValue::Part::path   ? "id"
                            : is_field_name(piece.name)              ? piece.name
                            : piece.part == RequestValue::Part::body ? "body"
                                                                     : "value";
  return variable_name_for(words.empty() ? field : words.back() + "_" + field);
}

/// {entered:NAME|ESCAPING|OFFSET,LENGTH} stands for a slice of the value. Empty parts are left out.
std::string entered_placeholder(const std::string& name, std::string_view escaping,
                                const std::string& slice = "") {
  return fmt::format("{}{}}}", entered_mark,
                     stripped(fmt::format("{}|{}|{}", name, escaping, slice), "|"));
}

std::size_t common_start(std::string_view one, std::string_view other) {
  return static_cast<std::size_t>(std::ranges::mismatch(one, other).in1 - one.begin());
}

std::size_t common_end(std::string_view one, std::string_view other) {
  return static_cast<std::size_t>(
      std::mismatch(one.rbegin(), one.rend(), other.rbegin(), other.rend()).first - one.rbegin());
}

/// Writes the variant as slices of the original, so that only Lockstep's own changes are visible.
std::string as_slices(std::string_view variant, const std::string& name, std::string_view original,
                      std::string_view escaping) {
  const std::size_t end_of_changes = variant.size() - common_end(variant, original);
  std::string text;
  std::string changed;
  for (std::size_t at = 0; at < variant.size();) {
    const std::string_view rest = variant.substr(at);
    const std::size_t from = at >= end_of_changes ? original.size() - rest.size()
                             : at == 0 && variant[0] == original[0]
                                 ? 0
                                 : original.find(rest.substr(0, shortest_slice));
    if (from == std::string_view::npos) {
      changed += variant[at++];
      continue;
    }
    const std::size_t length = common_start(rest, original.substr(from));
    text += escaped_as(escaping, std::exchange(changed, ""));
    text += entered_placeholder(
        name, escaping, length == original.size() ? "" : fmt::format("{},{}", from, length));
    at += length;
  }
  return text + escaped_as(escaping, changed);
}

/// Where the selector begins to quote a response. See rule_for_token.
std::size_t start_of_quote(const std::string& selector) {
  if (!selector.starts_with("after:")) return selector.size();
  std::size_t at = 0;
  for (int colons = 0; colons < 3; ++colons) at = selector.find(':', at) + 1;
  return at;
}

bool is_from_visit(const RecordedRequest& request, const Deployment& deployment) {
  if (request.recording == 0 || request.recording > deployment.loads.size()) return false;
  const std::optional<RecordingSource>& source = deployment.loads[request.recording - 1].source;
  return source && !source->har.empty();
}

class Sealer {
 public:
  explicit Sealer(const Variables& values) {
    for (const auto& [name, value] : values) names_.try_emplace(value, name);
  }

  void seal(RecordedRequest& request) const {
    const std::vector<RequestValue> pieces = entered_pieces_of(request);
    for (const RequestValue& piece : pieces | std::views::reverse) {
      const std::string text = sealed_text(piece, recorded_bytes_of(request, piece));
      text_with(request, piece).replace(piece.offset, piece.length, text);
    }
  }

 private:
  std::string sealed_text(const RequestValue& piece, std::string_view bytes) const {
    const std::optional<std::string_view> exact = exact_escaping(piece, bytes);
    if (const auto as_recorded = names_.find(bytes); !exact && as_recorded != names_.end())
      return entered_placeholder(as_recorded->second, "");
    const std::string_view escaping = exact.value_or(escapings_of(piece).front());
    if (const auto known = names_.find(piece.value); known != names_.end())
      return entered_placeholder(known->second, escaping);
    if (names_.empty()) return std::string(bytes);
    // A value that has too little in common with the piece is not its original.
    const auto likeness = [&](const auto& known) {
      const std::string& value = known.first;
      const std::size_t common =
          std::min(common_start(piece.value, value) + common_end(piece.value, value), value.size());
      return common < std::min(value.size(), shortest_slice) ? 0 : common;
    };
    const auto& closest = *std::ranges::max_element(names_, {}, likeness);
    return likeness(closest) == 0 ? std::string(bytes)
                                  : as_slices(piece.value, closest.second, closest.first, escaping);
  }

  std::map<std::string, std::string, std::less<>> names_;  // by value
};

}  // namespace

Variables entered_values_of(const RecordedRequests& requests) {
  Variables values;
  std::set<std::string, std::less<>> known;
  std::map<std::string, int> counts;  // by name
  const auto add = [&](std::string name, std::string_view value) {
    if (!known.emplace(value).second) return;
    if (value.size() >= shortest_document) name += fmt::format("_{}", value.size());
    const int number = ++counts[name];
    values.emplace_back(number == 1 ? name : fmt::format("{}__{}", name, number), value);
  };
  for (const RecordedRequest& request : requests) {
    for (const RequestValue& piece : entered_pieces_of(request)) {
      const std::string name = name_of_piece(request, piece);
      const std::string_view bytes = recorded_bytes_of(request, piece);
      add(name, piece.value);
      if (!exact_escaping(piece, bytes)) add(name + "_ESCAPED", bytes);
    }
  }
  return values;
}

RecordedLoads sealed(RecordedLoads loads, const Deployment& deployment) {
  if (!deployment.entered_mask) return loads;
  const workers::EnteredMask& mask = *deployment.entered_mask;
  const Sealer sealer(deployment.entered_values);
  for (RecordedRequest& request : loads.requests) {
    if (!is_from_visit(request, deployment)) continue;
    sealer.seal(request);
    // These come from the application, which may have repeated a value in them.
    for (std::string& key : request.changes) key = mask.in_key(key);
    for (ResponseLink& link : request.links) {
      const std::size_t quote = start_of_quote(link.selector);
      link.selector = link.selector.substr(0, quote) + mask.in_words(link.selector.substr(quote));
    }
    loads.is_sealed = true;
  }
  return loads;
}

std::string without_entered_values(const std::string& text, const Deployment& deployment) {
  return deployment.entered_mask ? deployment.entered_mask->in_text(text) : text;
}

void unseal(RecordedRequest& request,
            const std::function<std::string(const std::string& name)>& value_of) {
  for (std::string* const text : texts_of(request)) {
    std::string plain;
    std::string_view rest = *text;
    for (std::size_t at = 0; (at = rest.find(entered_mark)) != std::string_view::npos;) {
      plain += rest.substr(0, at);
      rest.remove_prefix(at + entered_mark.size());
      Words parts = split_at(rest.substr(0, rest.find('}')), '|');
      rest.remove_prefix(std::min(rest.find('}'), rest.size() - 1) + 1);
      parts.resize(3);
      const std::string value = value_of(parts[0]);
      const auto [offset, length] = split_once(parts[2], ',');
      const std::size_t from = std::min(number_in<std::size_t>(offset).value_or(0), value.size());
      plain += escaped_as(parts[1],
                          value.substr(from, number_in<std::size_t>(length).value_or(SIZE_MAX)));
    }
    *text = plain.append(rest);
  }
}

Variables variants_in(const RecordedRequests& requests, const Deployment& deployment) {
  const auto recorded = std::views::values(deployment.entered_values);
  const std::set<std::string> known(recorded.begin(), recorded.end());
  Variables variants;
  for (const RecordedRequest& request : requests) {
    if (!is_from_visit(request, deployment)) continue;
    for (const RequestValue& piece : entered_pieces_of(request)) {
      if (!known.contains(piece.value))
        variants.emplace_back(name_of_piece(request, piece) + "_VARIED", piece.value);
    }
    for (const RequestValue& value : values_of(request)) {
      if (has_part(value.value, hidden_mark) && value.value.size() < shortest_document) {
        variants.emplace_back(name_of_piece(request, value) + "_VARIED",
                              fill_in(value.value, deployment.hidden_values));
      }
    }
  }
  return variants;
}

}  // namespace lockstep::deployment
