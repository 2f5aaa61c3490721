#include "formats/syntax/lenient_json.hpp"

#include <algorithm>
#include <utility>

namespace lockstep {
namespace {

constexpr std::string_view blanks = " \t\r\n";

bool in_word(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
         c == '$' || c == '.' || c == '+' || c == '-';
}

class JsonRepairer {
 public:
  explicit JsonRepairer(std::string_view text) : text_(text) {}

  std::string repair() {
    while (at_ < text_.size()) {
      const char c = text_[at_];
      if (c == '"' || c == '\'') {
        quoted(c);
      } else if (text_.substr(at_).starts_with("//")) {
        at_ = std::min(text_.find('\n', at_), text_.size());
      } else if (text_.substr(at_).starts_with("/*")) {
        const std::size_t end = text_.find("*/", at_);
        at_ = end == std::string_view::npos ? text_.size() : end + 2;
      } else if (in_word(c)) {
        word();
      } else {
        ++at_;
        const std::size_t next = std::min(text_.find_first_not_of(blanks, at_), text_.size());
        const bool last = next < text_.size() && (text_[next] == '}' || text_[next] == ']');
        if (c != ',' || !last) out_ += c;
      }
    }
    return std::move(out_);
  }

 private:
  void quoted(char quote) {
    out_ += '"';
    for (++at_; at_ < text_.size() && text_[at_] != quote; ++at_) {
      const char c = text_[at_];
      if (c == '\\' && at_ + 1 < text_.size()) {
        const char next = text_[++at_];
        if (next != '\'') out_ += c;
        out_ += next;
      } else if (c == '"') {
        out_ += "\\\"";
      } else {
        out_ += c;
      }
    }
    ++at_;
    out_ += '"';
  }

  void word() {
    const std::size_t begin = at_;
    while (at_ < text_.size() && in_word(text_[at_])) ++at_;
    const std::string_view word = text_.substr(begin, at_ - begin);
    const std::size_t next = text_.find_first_not_of(blanks, at_);
    const bool name = next != std::string_view::npos && text_[next] == ':';
    if (name) {
      (out_ += '"').append(word) += '"';
    } else if (word == "None" || word == "nil" || word == "undefined") {
      out_ += "null";
    } else {
      out_ += word == "True" ? "true" : word == "False" ? "false" : word;
    }
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::string out_;
};

}  // namespace

std::string lenient_json(std::string_view text) {
  return JsonRepairer(text).repair();
}

FileResult<PlacedJson> read_lenient_json(std::string_view text, Place begin) {
  FileResult<PlacedJson> strict = read_placed_json(text, begin);
  if (strict) return strict;
  FileResult<PlacedJson> repaired = read_placed_json(lenient_json(text), begin);
  if (!repaired) return strict;
  for (auto& field : repaired->fields) field.second.at = begin;
  return repaired;
}

}  // namespace lockstep
