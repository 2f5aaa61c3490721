#include "programs/deployment/recorded/request_values.hpp"

#include <nlohmann/json.hpp>

#include "core/sorting.hpp"
#include "formats/protocols/sql_tokens.hpp"
#include "formats/protocols/values.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

using Part = RequestValue::Part;
using Encoding = RequestValue::Encoding;

/// A longer value is a document or a file.
constexpr std::size_t longest_value_with_pieces = 64 << 10;

bool starts_with_placeholder(std::string_view text) {
  return text.starts_with(link_mark) || text.starts_with(hidden_mark);
}

/// Reads one text of a request.
class ValueFinder {
 public:
  ValueFinder(std::string_view text, Part part, std::vector<RequestValue>& found,
              std::size_t header = 0)
      : text_(text), part_(part), header_(header), found_(found) {}

  void add(std::size_t begin, std::size_t end, std::string name, Encoding encoding,
           bool is_bare = false) {
    if (begin >= end) return;
    found_.push_back({part_, header_, begin, end - begin, std::move(name),
                      decoded(text_.substr(begin, end - begin), encoding, part_), encoding,
                      is_bare});
    if (!is_bare && end - begin <= longest_value_with_pieces) add_pieces(begin, end, encoding);
  }

  void read_path(std::size_t end) {
    std::string previous;
    for (std::size_t begin = 1; begin < end;) {
      const std::size_t slash = std::min(text_.find('/', begin), end);
      const std::string segment(text_.substr(begin, slash - begin));
      add(begin, slash, std::exchange(previous, segment), Encoding::percent);
      begin = slash + 1;
    }
  }

  /// A form, or the cookies of a header.
  void read_fields(std::size_t begin, char separator, Encoding encoding) {
    while (begin < text_.size()) {
      const std::size_t end = std::min(text_.find(separator, begin), text_.size());
      const std::size_t sign = std::min(text_.substr(0, end).find('=', begin), end);
      add(sign + 1, end, decoded(stripped(text_.substr(begin, sign - begin)), encoding, part_),
          encoding);
      begin = end + 1;
    }
  }

  void read_header(const std::string& name) {
    if (name == "cookie") return read_fields(0, ';', Encoding::none);
    const std::size_t token = name.ends_with("authorization") ? text_.find(' ') + 1 : 0;
    const std::size_t user = starts_with_placeholder(text_.substr(token)) ? text_.find('}') : token;
    const std::size_t colon = text_.find(':', user);
    if (!text_.starts_with("Basic ") || colon == std::string_view::npos)
      return add(token, text_.size(), name, Encoding::none);
    add(token, colon, "user", Encoding::none);
    add(colon + 1, text_.size(), "password", Encoding::none);
  }

  /// It accepts a placeholder in place of a number, which no JSON parser does.
  void read_json() {
    Words outer_keys;
    std::string key;
    for (std::size_t at = 0, end = 0; at < text_.size(); at = std::max(end, at + 1)) {
      const char c = text_[at];
      // An ID is known by what it belongs to.
      const std::string name = key == "id" && !outer_keys.empty() ? outer_keys.back() + ".id" : key;
      if (starts_with_placeholder(text_.substr(at))) {
        end = std::min(text_.find('}', at), text_.size() - 1) + 1;
        add(at, end, name, Encoding::json, true);
      } else if (c == '"') {
        end = end_of_json_string(at);
        const std::size_t next = text_.find_first_not_of(" \t\r\n", end + 1);
        if (next < text_.size() && text_[next] == ':') {
          key = text_.substr(at + 1, end - at - 1);
        } else {
          add(at + 1, end, name, Encoding::json);
        }
        ++end;
      } else if (c == '-' || std::isdigit(static_cast<unsigned char>(c)) != 0) {
        end = std::min(text_.find_first_not_of("-+.eE0123456789", at), text_.size());
        add(at, end, name, Encoding::json, true);
      } else if (c == '{') {
        outer_keys.push_back(key);
      } else if (c == '}' && !outer_keys.empty()) {
        key = outer_keys.back();
        outer_keys.pop_back();
      }
    }
  }

  /// RFC 7578. The content of a file is no value.
  void read_multipart() {
    const std::string boundary = "\r\n" + std::string(text_.substr(0, text_.find("\r\n")));
    for (std::size_t at = 0, end = 0; at < text_.size(); at = end + boundary.size()) {
      end = std::min(text_.find(boundary, at), text_.size());
      const std::size_t content = std::min(text_.substr(0, end).find("\r\n\r\n", at), end);
      const std::string_view head = text_.substr(at, content - at);
      const std::size_t name = head.find(" name=");
      if (name == std::string_view::npos || has_part(head, "filename=")) continue;
      const std::string_view rest = head.substr(name + 6);
      add(content + 4, end, std::string(stripped(rest.substr(0, rest.find('\r')), "\"")),
          Encoding::none);
    }
  }

  /// The request's headers name the columns of its values.
  void read_sql(const Variables& columns) {
    for (const protocols::SqlToken& token : protocols::sql_tokens(text_, Protocol::postgres)) {
      const bool is_number = token.kind == protocols::SqlToken::Kind::number;
      if (!is_number && !token.source.starts_with('\'')) continue;
      const std::size_t quote = is_number ? 0 : 1;
      const std::size_t begin =
          static_cast<std::size_t>(token.source.data() - text_.data()) + quote;
      const std::size_t end = begin + token.source.size() - 2 * quote;
      const auto column = std::ranges::find(columns, text_.substr(begin, end - begin),
                                            &Variables::value_type::second);
      add(begin, end, column == columns.end() ? "" : column->first, Encoding::sql, is_number);
    }
  }

 private:
  std::size_t end_of_json_string(std::size_t open) const {
    std::size_t at = open + 1;
    while (at < text_.size() && text_[at] != '"') at += text_[at] == '\\' ? 2U : 1U;
    return std::min(at, text_.size());
  }

  /// How many bytes at this place separate two pieces. All encodings leave a piece as it is.
  std::size_t separator_at(std::size_t at, Encoding encoding) const {
    const char c = text_[at];
    if (starts_with_placeholder(text_.substr(at)))
      return std::min(text_.find('}', at), text_.size()) + 1 - at;
    if (c == '%' && encoding == Encoding::percent) return 3;
    if (c == '\\') return 2;
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_' ? 0 : 1;
  }

  void add_pieces(std::size_t begin, std::size_t end, Encoding encoding) {
    std::string previous;
    std::size_t last_end = begin;
    for (std::size_t at = begin; at < end; at += separator_at(at, encoding)) {
      const std::size_t first = at;
      while (at < end && separator_at(at, encoding) == 0) ++at;
      if (at == first) continue;
      if (at - first == end - begin) return;
      const std::string piece(text_.substr(first, at - first));
      // Only in a URL does the word before a piece name it.
      const std::string before = percent_decoded(text_.substr(last_end, first - last_end));
      const std::string name = before.ends_with('/') || before.ends_with('=') ? previous : "";
      found_.push_back({part_, header_, first, piece.size(), name, piece, encoding, false, true});
      previous = piece;
      last_end = at;
      if (at == end) return;
    }
  }

  std::string_view text_;
  Part part_;
  std::size_t header_;
  std::vector<RequestValue>& found_;
};

void add_values_of_body(const RecordedRequest& request, std::vector<RequestValue>& found) {
  const std::string* const type = value_in(request.headers, "content-type");
  const std::string_view start = stripped(request.body).substr(0, 1);
  ValueFinder body(request.body, Part::body, found);
  if (request.method == sql_method) {
    body.read_sql(request.headers);
  } else if (request.method == redis_method) {
    body.add(0, request.body.size(), "", Encoding::percent);
  } else if (type != nullptr && type->starts_with("multipart/")) {
    body.read_multipart();
  } else if (start == "{" || start == "[") {
    body.read_json();
  } else if (type != nullptr && has_part(*type, "urlencoded")) {
    body.read_fields(0, '&', Encoding::percent);
  } else {
    body.add(0, request.body.size(), "", Encoding::none);
  }
}

}  // namespace

bool describes_client(const std::string& header) {
  return header.starts_with("sec-") || header.starts_with("accept") ||
         is_any_of(header, {"host", "origin", "user-agent", "content-type", "cache-control",
                            "pragma", "priority"});
}

std::string decoded(std::string_view raw, Encoding encoding, Part part) {
  if (encoding == Encoding::percent)
    return part == Part::path ? percent_decoded(raw) : form_decoded(std::string(raw));
  if (encoding != Encoding::json || !has_part(raw, "\\")) return std::string(raw);
  const nlohmann::json text = nlohmann::json::parse("\"" + std::string(raw) + "\"", nullptr, false);
  return text.is_string() ? text.get<std::string>() : std::string(raw);
}

bool RequestValue::has_placeholder() const {
  return has_part(value, link_mark) || has_part(value, hidden_mark);
}

std::vector<RequestValue> values_of(const RecordedRequest& request) {
  std::vector<RequestValue> found;
  if (request.is_http()) {
    const std::size_t query = std::min(request.target.find('?'), request.target.size());
    ValueFinder(request.target, Part::path, found).read_path(query);
    ValueFinder(request.target, Part::query, found).read_fields(query + 1, '&', Encoding::percent);
    for (std::size_t i = 0; i < request.headers.size(); ++i) {
      const auto& [name, value] = request.headers[i];
      if (!describes_client(name)) ValueFinder(value, Part::header, found, i).read_header(name);
    }
  }
  add_values_of_body(request, found);
  return found;
}

void change_values(RecordedRequest& request, std::vector<ValueChange> changes) {
  sort_stably_by(changes, [](const ValueChange& one) { return SIZE_MAX - one.place.offset; });
  for (auto& [place, text] : changes) {
    if (!starts_with_placeholder(text) && place.encoding == Encoding::percent)
      text = percent_encoded(text);
    if (place.encoding == Encoding::json) text = json_escaped(text);
    std::string& whole = place.part == Part::body     ? request.body
                         : place.part == Part::header ? request.headers[place.header].second
                                                      : request.target;
    whole.replace(place.offset, place.length, text);
  }
}

bool overlaps(const RequestValue& value, const std::vector<ValueChange>& changes) {
  // A piece directly follows its value, or another piece of that.
  if (changes.empty()) return false;
  const RequestValue& last = changes.back().place;
  return last.part == value.part && last.header == value.header && last.offset <= value.offset &&
         value.offset < last.offset + last.length;
}

bool is_identifier(std::string_view value) {
  constexpr std::size_t longest = 60;
  return !value.empty() && value.size() <= longest && !is_any_of(value, {"true", "false", "on"}) &&
         std::ranges::all_of(value, [](char c) {
           return std::isalpha(static_cast<unsigned char>(c)) != 0 || has_part("_.:/-", {&c, 1});
         });
}

bool is_distinctive(std::string_view value) {
  constexpr std::size_t shortest = 8;
  const auto count = [&](char first, char last) {
    return std::ranges::count_if(value, [&](char c) { return c >= first && c <= last; });
  };
  const bool is_date = value.size() >= 10 && value[4] == '-' && value[7] == '-';
  if (value.size() < shortest || has_part(value, " ") || is_date) return false;
  return count('0', '9') > 0 || (count('A', 'Z') > 1 && count('a', 'z') > 1) ||
         count('A', 'Z') == std::ssize(value);
}

}  // namespace lockstep::deployment
