#include "formats/syntax/flat_object.hpp"

#include <algorithm>

namespace lockstep {
namespace {

class FlatReader {
 public:
  explicit FlatReader(std::string_view text) : text_(text) {}

  bool read(std::vector<FlatField>& fields) {
    if (!eat('{')) return false;
    do {
      FlatField field;
      if (!quoted(field.name) || !eat(':') || !value(field)) return false;
      const bool twice = std::any_of(fields.begin(), fields.end(), [&](const FlatField& other) {
        return other.name == field.name;
      });
      if (twice) return false;
      fields.push_back(field);
    } while (eat(','));
    if (!eat('}')) return false;
    blanks();
    return at_ == text_.size();
  }

 private:
  void blanks() {
    while (at_ < text_.size() && std::string_view(" \t\r\n").find(text_[at_]) != text_.npos) ++at_;
  }
  bool eat(char c) {
    if (at_ < text_.size() && text_[at_] != c) blanks();
    if (at_ == text_.size() || text_[at_] != c) return false;
    ++at_;
    return true;
  }
  bool quoted(std::string_view& out) {
    if (!eat('"')) return false;
    const std::size_t begin = at_;
    while (at_ < text_.size() && text_[at_] != '"') {
      const char c = text_[at_++];
      if (c < ' ' || c == '\\' || c == '\x7f')
        return false;  // and all beyond ASCII, being negative
    }
    out = text_.substr(begin, at_ - begin);
    return eat('"');
  }
  bool value(FlatField& field) {
    blanks();
    if (at_ == text_.size()) return false;
    if (text_[at_] == '"') return quoted(field.value);
    const std::size_t begin = at_;
    for (const std::string_view word : {"null", "true", "false"}) {
      if (!text_.substr(at_).starts_with(word)) continue;
      at_ += word.size();
      field.kind = FlatField::Kind::word;
      field.value = word;
      return true;
    }
    if (text_[at_] == '-') ++at_;
    const std::size_t first = at_;
    while (at_ < text_.size() && text_[at_] >= '0' && text_[at_] <= '9') ++at_;
    const std::size_t digits = at_ - first;
    field.kind = FlatField::Kind::number;
    field.value = text_.substr(begin, at_ - begin);
    return digits > 0 && digits < 19 && (digits == 1 || text_[first] != '0') && field.value != "-0";
  }

  std::string_view text_;
  std::size_t at_ = 0;
};

}  // namespace

bool read_flat_object(std::string_view text, std::vector<FlatField>& fields) {
  fields.clear();
  return FlatReader(text).read(fields);
}

}  // namespace lockstep
