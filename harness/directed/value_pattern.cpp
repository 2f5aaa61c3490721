#include "harness/directed/value_pattern.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <string_view>

#include "core/unit_log.hpp"

namespace lockstep::directed {
namespace {

using WordKind = VaryingWord::Kind;

constexpr std::string_view decimal_digits = "0123456789";

/// The letters of Base64 and of its variant for URLs belong to words, so a token is never split.
bool is_in_word(char letter) {
  return std::isalnum(static_cast<unsigned char>(letter)) != 0 ||
         std::string_view("_-.+/=").find(letter) != std::string_view::npos;
}

struct ValuePart {
  std::string text{};
  bool is_time = false;
  std::optional<TimeInText> time{};  // none for the mark of the current time

  bool is_word() const { return is_time || is_in_word(text.front()); }
};

/// Words and separators. The parts of a time change at different rates, so each time is one word.
std::vector<ValuePart> parts_of(const std::string& value) {
  std::vector<ValuePart> parts;
  for (std::size_t at = 0; at < value.size();) {
    const std::optional<TimeInText> time = time_at(value, at);
    if (time || std::string_view(value).substr(at).starts_with(current_time)) {
      parts.push_back({value.substr(at, time ? time->length : current_time.size()), true, time});
      at += parts.back().text.size();
      continue;
    }
    if (parts.empty() || parts.back().is_time || parts.back().is_word() != is_in_word(value[at]))
      parts.emplace_back();
    parts.back().text += value[at++];
  }
  return parts;
}

bool is_number_text(std::string_view word) {
  return !word.empty() && word.find_first_not_of("0123456789.-+e") == std::string_view::npos;
}

bool has_only_digits(std::string_view word) {
  return word.find_first_not_of(decimal_digits) == std::string_view::npos;
}

bool differ_by_skip(const std::string& one, const std::string& other, std::size_t skip) {
  std::uint64_t first = 0;
  std::uint64_t second = 0;
  std::from_chars(one.data(), one.data() + one.size(), first);
  std::from_chars(other.data(), other.data() + other.size(), second);
  return skip > 0 && second > first && (second - first) % skip == 0;
}

/// Such words are too many for two of them to be equal by chance.
bool looks_random(const std::string& word) {
  constexpr std::size_t shortest_token = 6;
  constexpr std::size_t shortest_number = 5;
  if (has_only_digits(word)) return word.size() >= shortest_number;
  return word.size() >= shortest_token && !is_number_text(word) &&
         word.find_first_of(" \n") == std::string::npos &&
         word.find_first_not_of("abcdefghijklmnopqrstuvwxyz_-") != std::string::npos;
}

/// A UUID or MongoDB's ObjectId, which carry no data of the application.
bool is_standard_id(std::string word) {
  constexpr std::size_t digits_of_uuid = 32;
  constexpr std::size_t digits_of_object_id = 24;
  const std::size_t hyphens = std::erase(word, '-');
  return word.size() == (hyphens == 4 ? digits_of_uuid : digits_of_object_id) &&
         std::ranges::all_of(word, [](unsigned char one) { return std::isxdigit(one) != 0; });
}

/// Splits "/orders/7/" and "/orders/1016/" around their numbers.
void split_off_number(VaryingWord& word) {
  auto& [one, other] = word.seen;
  const auto common = static_cast<std::size_t>(std::ranges::mismatch(one, other).in1 - one.begin());
  const std::size_t start = common == 0 ? 0 : one.find_last_not_of(decimal_digits, common - 1) + 1;
  const std::size_t end = std::min(one.find_first_not_of(decimal_digits, start), one.size());
  const std::size_t other_end =
      std::min(other.find_first_not_of(decimal_digits, start), other.size());
  if (end == start || other_end == start || one.substr(end) != other.substr(other_end)) return;
  word.prefix = one.substr(0, start);
  word.suffix = one.substr(end);
  word.seen = {one.substr(start, end - start), other.substr(start, other_end - start)};
}

/// Nothing unless the two times move with the clock.
std::optional<VaryingWord> varying_time(const ValuePart& one, const ValuePart& other,
                                        const Repetition& repetition) {
  if (!one.is_time || !other.is_time) return std::nullopt;
  VaryingWord word{WordKind::time, {one.text, other.text}};
  if (!repetition.first || !repetition.second) return word;
  word.time = {one.time, *repetition.first};
  const StoredTime repeated{other.time, *repetition.second};
  const bool is_of_units = !word.time->is_before_units() && !repeated.is_before_units() &&
                           are_alike(*word.time, repeated, ClockReading::during_units);
  word.reading = is_of_units ? ClockReading::during_units : ClockReading::during_simulation;
  return are_alike(*word.time, repeated, word.reading) ? std::optional(word) : std::nullopt;
}

WordKind kind_of_words(const std::string& one, const std::string& other) {
  if (is_standard_id(one) && is_standard_id(other)) return WordKind::id;
  return looks_random(one) && looks_random(other) ? WordKind::token : WordKind::unexplained;
}

VaryingWord varying_word(const ValuePart& one, const ValuePart& other,
                         const Repetition& repetition) {
  if (std::optional<VaryingWord> time = varying_time(one, other, repetition)) return *time;
  VaryingWord word{WordKind::unexplained, {one.text, other.text}};
  const auto& [first, second] = word.seen;
  const bool are_times = one.is_time && other.is_time;
  if (!are_times && (!is_number_text(first) || !is_number_text(second))) split_off_number(word);
  // Two random delays can end in the same millisecond. A longer number may be a Snowflake ID.
  const bool may_repeat =
      are_times && (!has_only_digits(first) || !one.time || one.time->resolution >= 1ms);
  if (!may_repeat) word.kind = kind_of_words(first, second);
  if (has_only_digits(first) && differ_by_skip(first, second, repetition.skip))
    word.kind = WordKind::id;
  return word;
}

bool matches_time(const VaryingWord& word, const ValuePart& part,
                  const std::optional<RunPeriod>& period) {
  if (!part.is_time) return false;
  return !word.time || !period || (part.time && part.text == word.seen.first) ||
         are_alike(*word.time, {part.time, *period}, word.reading);
}

}  // namespace

ValuePattern::ValuePattern(const std::string& one, const std::string& other,
                           const Repetition& repetition) {
  const std::vector<ValuePart> first = parts_of(one);
  const std::vector<ValuePart> second = parts_of(other);
  is_whole_ = !std::ranges::equal(first, second, [](const ValuePart& a, const ValuePart& b) {
    return a.text == b.text || (a.is_word() && b.is_word());
  });
  if (is_whole_) {
    parts_.emplace_back();
    varying_.push_back({kind_of_words(one, other), {one, other}});
    return;
  }
  for (std::size_t i = 0; i < first.size(); ++i) {
    const bool is_fixed = first[i].text == second[i].text && first[i].text != current_time;
    parts_.push_back(is_fixed ? std::optional(first[i].text) : std::nullopt);
    if (!is_fixed) varying_.push_back(varying_word(first[i], second[i], repetition));
  }
}

std::optional<std::vector<std::string>> ValuePattern::match(
    const std::string& value, const std::optional<RunPeriod>& period) const {
  // A value that is absent in one run is another result, however the others vary.
  if (value == "null" && varying_.size() == 1 && varying_[0].kind != WordKind::unexplained)
    return std::nullopt;
  const std::vector<ValuePart> parts = is_whole_ ? std::vector{ValuePart{value}} : parts_of(value);
  if (parts.size() != parts_.size()) return std::nullopt;
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const std::string& text = parts[i].text;
    if (parts_[i] && parts_[i] != text) return std::nullopt;
    if (parts_[i]) continue;
    const VaryingWord& word = varying_[texts.size()];
    const std::size_t around = word.prefix.size() + word.suffix.size();
    if (text.size() < around || !text.starts_with(word.prefix) || !text.ends_with(word.suffix) ||
        (word.kind == WordKind::time && !matches_time(word, parts[i], period)))
      return std::nullopt;
    texts.push_back(text.substr(word.prefix.size(), text.size() - around));
  }
  return texts;
}

std::string ValuePattern::with(const std::vector<std::string>& texts) const {
  std::string value;
  for (std::size_t next = 0; const std::optional<std::string>& part : parts_) {
    value += part ? *part : varying_[next].prefix + texts.at(next) + varying_[next].suffix;
    if (!part) ++next;
  }
  return value;
}

std::string with_current_times(const std::string& value, const RunPeriod& own,
                               const RunPeriod& other) {
  std::string marked;
  for (const ValuePart& part : parts_of(value)) {
    const bool is_current =
        part.time && part.time->has_date && part.time->value >= own.from &&
        are_alike({part.time, own}, {std::nullopt, other}, ClockReading::during_units);
    marked += is_current ? current_time : part.text;
  }
  return marked;
}

bool is_time(const std::string& value) {
  const std::vector<ValuePart> parts = parts_of(value);
  return !parts.empty() && parts.front().is_time &&
         value.find_first_not_of("Z+-:0123456789", parts.front().text.size()) == std::string::npos;
}

}  // namespace lockstep::directed
