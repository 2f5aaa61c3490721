#include "programs/deployment/recorded/request_pieces.hpp"

#include "programs/deployment/load/web_text.hpp"
#include "programs/deployment/recorded/hidden_values.hpp"
#include "programs/deployment/recorded/linking.hpp"
#include "programs/deployment/text.hpp"
#include "programs/workers/value_parts.hpp"

namespace lockstep::deployment {
namespace {

bool may_be_in_name(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte >= 128 || std::isalnum(byte) != 0 || has_part("_-.[]%$@/+", {&c, 1});
}

bool is_harmless_constant(std::string_view value) {
  return workers::is_small_number(value) || is_any_of(value, {"true", "false", "null", "on"});
}

/// The name of its endpoint shows such a segment anyway.
bool is_harmless_segment(const std::string& segment) {
  return is_harmless_constant(segment) ||
         !has_part(endpoint_of({.method = "GET", .target = "/" + segment}), "{id}");
}

class PieceFinder {
 public:
  explicit PieceFinder(const RecordedRequest& request) : request_(request) {
    const std::string* const type = value_in(request.headers, "content-type");
    if (type != nullptr && type->starts_with("multipart/")) multipart_type_ = *type;
  }

  std::vector<RequestValue> find() && {
    using Part = RequestValue::Part;
    std::vector<RequestValue> query;
    std::vector<RequestValue> body;
    std::vector<std::vector<RequestValue>> headers(request_.headers.size());
    for (RequestValue& value : values_of(request_)) {
      if (value.is_piece) continue;
      if (value.part == Part::path) add_between_placeholders(value, false);
      if (value.part == Part::query) query.push_back(value);
      if (value.part == Part::header) headers[value.header].push_back(value);
      if (value.part == Part::body) body.push_back(std::move(value));
    }
    if (const std::size_t mark = request_.target.find('?'); mark != std::string::npos)
      add_text({.part = Part::query, .offset = mark + 1}, query);
    for (std::size_t i = 0; i < headers.size(); ++i) {
      const auto& [name, text] = request_.headers[i];
      if (!is_harmless_header(name, text))
        add_text({.part = Part::header, .header = i, .name = name}, headers[i]);
    }
    add_text({.part = Part::body}, body);
    return std::move(pieces_);
  }

 private:
  static bool is_harmless_header(const std::string& name, const std::string& text) {
    if (name == "referer")
      return std::ranges::all_of(split_at(target_of_url(text), '/'), is_harmless_segment);
    return describes_client(name) ||
           is_any_of(name, {"content-encoding", "range", "x-requested-with"});
  }

  /// `whole` says where the text begins. If more than structure lies between its values, it has
  /// another format than it seemed to have, so it is one piece. Only a form may have files there.
  void add_text(RequestValue whole, const std::vector<RequestValue>& values) {
    whole.length = text_with(request_, whole).size() - whole.offset;
    const std::size_t first = pieces_.size();
    bool is_understood = true;
    RequestValue gap = whole;
    const auto add_gap_until = [&](std::size_t end) {
      const std::size_t count = pieces_.size();
      gap.length = end - gap.offset;
      add_between_placeholders(gap, true);
      is_understood = is_understood && pieces_.size() == count;
    };
    for (const RequestValue& value : values) {
      if (value.offset < gap.offset) continue;
      add_gap_until(value.offset);
      add_between_placeholders(value, false);
      gap.offset = value.offset + value.length;
    }
    add_gap_until(whole.offset + whole.length);
    if (is_understood || (whole.part == RequestValue::Part::body && !multipart_type_.empty()))
      return;
    pieces_.resize(first);
    add_between_placeholders(whole, false);
  }

  void add_between_placeholders(const RequestValue& whole, bool is_gap) {
    const std::string_view text =
        std::string_view(text_with(request_, whole)).substr(whole.offset, whole.length);
    for (std::size_t at = 0; at < text.size();) {
      const std::size_t end =
          std::min({text.find(link_mark, at), text.find(hidden_mark, at), text.size()});
      const std::string_view bytes = text.substr(at, end - at);
      std::string value = decoded(bytes, whole.encoding, whole.part);
      if (!bytes.empty() && !(is_gap ? is_structure(bytes) : is_harmless(whole, value))) {
        pieces_.push_back({whole.part, whole.header, whole.offset + at, bytes.size(), whole.name,
                           std::move(value), whole.encoding, whole.is_bare});
      }
      at = std::min(text.find('}', end), text.size()) + 1;
    }
  }

  bool is_harmless(const RequestValue& whole, const std::string& value) const {
    if (whole.part == RequestValue::Part::path) return is_harmless_segment(value);
    const bool is_operation = has_part(request_.name + " ", " " + value + " ");
    return is_operation || is_harmless_constant(value);
  }

  /// Punctuation, constants, and names that a colon or an equals sign follows.
  bool is_structure(std::string_view text) const {
    for (std::size_t at = 0; at < text.size(); ++at) {
      const std::string_view rest = text.substr(at);
      const std::string_view run(rest.begin(), std::ranges::find_if_not(rest, may_be_in_name));
      const std::string_view word = stripped(run, "[]-/");
      const bool is_part_name = text.substr(0, at).ends_with(" name=\"");
      at += run.size();
      const std::size_t next = text.find_first_not_of("\" ", at);
      const bool is_assigned = next != std::string_view::npos && has_part(":=", {&text[next], 1});
      const bool is_constant =
          is_any_of(word, {"", "true", "false", "null", "Basic", "Bearer", "Token"}) ||
          has_part(multipart_type_, word);
      if (!is_constant && !((is_assigned || is_part_name) && is_field_name(word))) return false;
    }
    return true;
  }

  const RecordedRequest& request_;
  std::string multipart_type_;  // with the boundary
  std::vector<RequestValue> pieces_;
};

}  // namespace

std::vector<RequestValue> entered_pieces_of(const RecordedRequest& request) {
  return PieceFinder(request).find();
}

bool is_field_name(std::string_view text) {
  const std::string name = percent_decoded(text);
  return !name.empty() && std::ranges::all_of(name, may_be_in_name) &&
         name.find('@', 1) == std::string::npos && !looks_random(name) &&
         workers::text_in_base64(name).empty();
}

}  // namespace lockstep::deployment
