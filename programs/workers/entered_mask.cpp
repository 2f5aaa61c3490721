#include "programs/workers/entered_mask.hpp"

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <span>

#include "programs/workers/unescaped_text.hpp"
#include "programs/workers/value_parts.hpp"

namespace lockstep::workers {
namespace {

constexpr std::size_t longest_form = 200;
/// A log may cut a longer value off anywhere, so such a value is found in pieces of this length.
constexpr std::size_t length_of_piece = 24;
constexpr std::size_t largest_value_with_encodings = 4096;
constexpr std::size_t shortest_unbounded_form = 6;
constexpr std::size_t shortest_shortened_form = 4;
constexpr const char* all_digits = "0123456789";

enum class ByteClass : std::uint8_t { punctuation, alphanumeric, beyond_ascii };

ByteClass class_of_byte(char c) {
  const auto byte = static_cast<unsigned char>(c);
  if (byte >= 128) return ByteClass::beyond_ascii;
  return std::isalnum(byte) != 0 ? ByteClass::alphanumeric : ByteClass::punctuation;
}

bool continues_word(char c) {
  return class_of_byte(c) == ByteClass::alphanumeric || c == '_';
}

/// Divides the text wherever the class of its bytes changes.
std::vector<std::string_view> runs_of(std::string_view text) {
  std::vector<std::string_view> runs;
  while (!text.empty()) {
    const auto differs = [&](char c) { return class_of_byte(c) != class_of_byte(text[0]); };
    runs.emplace_back(text.begin(), std::ranges::find_if(text, differs));
    text.remove_prefix(runs.back().size());
  }
  return runs;
}

bool contains_digit(std::string_view text) {
  return text.find_first_of(all_digits) != std::string_view::npos;
}

std::size_t start_of_form(std::string_view text) {
  return static_cast<unsigned char>(text[0]) * 256U + static_cast<unsigned char>(text[1]);
}

/// "hiddenLoginUser" for HAR_LOGIN_USER. It has letters in place of digits.
std::string label_for_name(std::string_view name) {
  std::string label = "hidden";
  bool begins_word = true;
  for (const char c : name.substr(name.find('_') + 1)) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isdigit(byte) != 0) label += "OABCDEFGHI"[c - '0'];
    if (std::isalpha(byte) != 0) label += begins_word ? c : static_cast<char>(std::tolower(byte));
    begins_word = std::isalpha(byte) == 0;
  }
  return label;
}

std::string in_letters(std::size_t number) {
  constexpr std::size_t letters = 26;
  const char last = static_cast<char>('A' + number % letters);
  return (number < letters ? "" : in_letters(number / letters - 1)) + last;
}

/// A number that is a part of a time, a fraction or a UUID is not the number that was entered.
bool is_part_of_number(std::string_view before, std::string_view form, std::string_view after) {
  const auto joins = [](char sign, char next) {
    return (sign == '-' || sign == '.') && std::isxdigit(static_cast<unsigned char>(next)) != 0;
  };
  if (form.find_first_not_of(all_digits) == std::string_view::npos) {
    return (after.size() > 1 && joins(after[0], after[1])) ||
           (before.size() > 1 && before.back() == '.' && contains_digit({&before.end()[-2], 1}));
  }
  const bool is_date = form.size() >= 10 && form[4] == '-' && form[7] == '-' &&
                       form.find_first_not_of("0123456789-T ") == std::string_view::npos;
  return is_date && after.size() > 1 && after.find_first_of(" T:") == 0 &&
         contains_digit(after.substr(1, 1));
}

}  // namespace

void add_words_of(std::string_view text, WordSet& words) {
  while (!text.empty()) {
    const std::string_view word(text.begin(), std::ranges::find_if_not(text, continues_word));
    if (!word.empty() && !words.contains(word)) words.emplace(word);
    text.remove_prefix(std::max<std::size_t>(word.size(), 1));
  }
}

class EnteredMask::Builder {
 public:
  Builder(EnteredMask& mask, WordSet public_words)
      : mask_(mask), public_words_(std::move(public_words)) {
    // The compared data has "now" in its mark for the current time.
    public_words_.insert({"true", "false", "null", "on", "now"});
  }

  /// Whole values come first, so that they get their own labels if they are parts of others too.
  void add_whole(const std::string& name, const std::string& value) {
    const std::string text = UnescapedText(value).text();
    const bool is_short_number = is_small_number(text) && text.size() < 3;
    if (!is_short_number && text.size() <= longest_form) add_form(text, label_for_name(name));
  }

  void add_parts(const std::string& name, const std::string& value) {
    const std::string label = label_for_name(name);
    const std::string text = UnescapedText(value).text();
    std::vector<std::string> parts = parts_of_value(text);
    parts.push_back(text);
    std::size_t count = 0;
    for (const std::string& part : parts) {
      if (is_small_number(part) || is_public(part) || !known_parts_.insert(part).second) continue;
      const std::string own = part == text ? label : label + "Part" + in_letters(count++);
      if (part.size() > longest_form) {
        if (part.find(' ') == std::string::npos) add_pieces(part, own);
        continue;
      }
      add_form(part, own);
      if (text.size() > largest_value_with_encodings) {
        known_parts_.erase(part);  // A smaller value may have it too.
        continue;
      }
      std::size_t number = 0;
      for (const std::string& form : encodings_of(part))
        add_form(UnescapedText(form).text(), own + "As" + in_letters(number++));
    }
  }

  void finish() {
    for (auto& [text, label] : labels_) {
      const bool needs_bounds = text.size() < shortest_unbounded_form || is_plain_word(text) ||
                                text.find_first_not_of("0123456789.") == std::string::npos;
      mask_.starts_.set(start_of_form(text));
      mask_.forms_.push_back({text, std::move(label), needs_bounds});
    }
  }

 private:
  /// "/orders/7" has nothing but a route and a small number.
  bool is_public(std::string_view text) const {
    if (public_words_.contains(text)) return true;
    bool has_public_word = false;
    bool has_word = false;
    for (const std::string_view run : runs_of(text)) {
      if (class_of_byte(run[0]) == ByteClass::punctuation) continue;
      has_word = true;
      has_public_word |= public_words_.contains(run);
      if (!public_words_.contains(run) && !is_small_number(run)) return false;
    }
    return has_public_word || (!has_word && text.size() < shortest_unbounded_form);
  }

  std::string unused_label(std::string label, std::string_view text) {
    for (std::size_t uses = uses_of_labels_[label]++; uses > 0; uses = uses_of_labels_[label]++)
      label += "No" + in_letters(uses);
    return contains_digit(text) ? label + '0' : label;
  }

  void add_pieces(const std::string& part, const std::string& label) {
    for (std::size_t at = 0; at < part.size(); at += length_of_piece) {
      const std::size_t begin = std::min(at, part.size() - length_of_piece);
      labels_.try_emplace(part.substr(begin, length_of_piece),
                          label + "At" + in_letters(at / length_of_piece));
    }
  }

  void add_form(const std::string& text, const std::string& label) {
    if (text.size() < 2 || labels_.contains(text) || is_public(text)) return;
    const auto as_word = mask_.labels_of_words_.find(text);
    const std::string& own = labels_[text] =
        as_word != mask_.labels_of_words_.end() ? as_word->second : unused_label(label, text);
    std::size_t count = 0;
    for (const std::string_view run : runs_of(text)) {
      if (class_of_byte(run[0]) == ByteClass::punctuation) continue;
      const std::string suffix = in_letters(count++);
      if (mask_.labels_of_words_.contains(run) || public_words_.contains(run) ||
          (run != text && (run.size() < 2 || is_small_number(run))))
        continue;
      const std::string of_word = run == text ? own : unused_label(label + suffix, run);
      mask_.labels_of_words_.emplace(run, of_word);
      mask_.words_of_labels_.emplace(of_word, run);
    }
  }

  EnteredMask& mask_;
  WordSet public_words_;
  WordSet known_parts_;
  std::map<std::string, std::string> labels_;  // by form
  std::map<std::string, std::size_t> uses_of_labels_;
};

EnteredMask::EnteredMask(const std::vector<std::pair<std::string, std::string>>& values,
                         WordSet public_words) {
  Builder builder(*this, std::move(public_words));
  for (const auto& [name, value] : values) builder.add_whole(name, value);
  for (const auto& [name, value] : values) builder.add_parts(name, value);
  builder.finish();
}

/// The longest form that begins there, or the beginning of one that an ellipsis ends.
EnteredMask::Match EnteredMask::match_at(std::string_view text, std::size_t at,
                                         const WordSet& names) const {
  const bool is_within_word = at > 0 && continues_word(text[at - 1]) && continues_word(text[at]);
  Match best;
  std::span<const Form> forms = forms_;  // that begin with the next `length` bytes
  for (std::size_t length = 1; at + length <= text.size(); ++length) {
    const auto last_byte = [&](const Form& form) {
      return form.text.size() < length ? -1 : static_cast<unsigned char>(form.text[length - 1]);
    };
    const int wanted = static_cast<unsigned char>(text[at + length - 1]);
    const auto same = std::ranges::equal_range(forms, wanted, {}, last_byte);
    if (same.empty()) break;
    forms = {same.begin(), same.end()};
    const Form& form = forms.front();
    const std::string_view after = text.substr(at + length);
    const bool is_shortened = length >= shortest_shortened_form && after.starts_with("…");
    if (form.text.size() != length && !is_shortened) continue;
    const bool word_goes_on =
        !after.empty() && continues_word(after[0]) && continues_word(form.text.back());
    if (form.needs_bounds && (is_within_word || word_goes_on)) continue;
    if (!names.contains(form.text) && !is_part_of_number(text.substr(0, at), form.text, after))
      best = {&form, length};
  }
  return best;
}

std::string EnteredMask::in_text(std::string text, const WordSet& names) const {
  if (forms_.empty()) return text;
  const UnescapedText unescaped(text);
  const std::string_view plain = unescaped.text();
  std::string masked;
  std::size_t copied = 0;
  for (std::size_t at = 0; at + 1 < plain.size(); ++at) {
    if (!starts_[start_of_form({plain.data() + at, 2})]) continue;
    const Match match = match_at(plain, at, names);
    if (match.form == nullptr) continue;
    masked.append(text, copied, unescaped.origin_of(at) - copied).append(match.form->label);
    copied = unescaped.origin_of(at + match.length);
    at += match.length - 1;
  }
  return copied == 0 ? text : masked.append(text, copied);
}

std::string EnteredMask::in_words(std::string_view text) const {
  std::string masked;
  for (const std::string_view run : runs_of(text)) {
    const auto label = labels_of_words_.find(run);
    // Without the brackets, the label would merge with the letters around it.
    const bool is_apart = class_of_byte(run[0]) == ByteClass::alphanumeric;
    masked += label == labels_of_words_.end() ? std::string(run)
              : is_apart                      ? label->second
                                              : "(" + label->second + ")";
  }
  return masked;
}

std::string_view EnteredMask::kind_of_key(std::string_view key) {
  std::size_t end = std::min(key.find_first_not_of("abcdefghijklmnopqrstuvwxyz_."), key.size());
  if (end < key.size() && class_of_byte(key[end]) != ByteClass::punctuation)
    end = key.substr(0, end).find_last_of("_.") + 1;
  return key.substr(0, end);
}

std::string EnteredMask::in_key(std::string_view key) const {
  const std::string_view kind = kind_of_key(key);
  return std::string(kind) + in_words(key.substr(kind.size()));
}

std::string EnteredMask::unmasked(std::string_view text) const {
  std::string plain;
  bool has_bracket = false;
  for (const std::string_view run : runs_of(text)) {
    const auto word = words_of_labels_.find(run);
    const std::size_t skipped = std::exchange(has_bracket, false) ? 1 : 0;
    if (word == words_of_labels_.end()) {
      plain += run.substr(skipped);
      continue;
    }
    has_bracket = class_of_byte(word->second[0]) == ByteClass::beyond_ascii && plain.ends_with('(');
    if (has_bracket) plain.pop_back();
    plain += word->second;
  }
  return plain;
}

}  // namespace lockstep::workers
