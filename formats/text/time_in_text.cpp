#include "formats/text/time_in_text.hpp"

#include <algorithm>
#include <cctype>
#include <ctime>
#include <string>

namespace lockstep {
namespace {

constexpr std::size_t digits_of_epoch_seconds = 10;
constexpr std::size_t length_of_iso_date = 11;  // with the separator after it
constexpr std::size_t length_of_clock = 8;

std::string_view leading_digits_of(std::string_view text) {
  return text.substr(0, text.find_first_not_of("0123456789"));
}

bool has_word_character_at(std::string_view text, std::size_t at) {
  return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
}

/// In the form, 0 stands for any digit.
bool starts_with_form(std::string_view text, std::string_view form) {
  return std::ranges::equal(text.substr(0, form.size()), form, [](char letter, char wanted) {
    return wanted == '0' ? std::isdigit(static_cast<unsigned char>(letter)) != 0 : letter == wanted;
  });
}

/// Adds the digits that follow as further fractions of a second.
void add_finer_digits(std::string_view digits, TimeInText& time) {
  time.length += digits.size();
  for (const char digit : digits) {
    if (time.resolution.count() == 1) return;
    time.resolution /= 10;
    time.value += (digit - '0') * time.resolution;
  }
}

void add_decimals(std::string_view text, TimeInText& time) {
  if (!starts_with_form(text.substr(time.length), ".0")) return;
  add_finer_digits(leading_digits_of(text.substr(++time.length)), time);
}

std::optional<TimeInText> epoch_time_in(std::string_view text) {
  constexpr std::size_t digits_of_nanoseconds = 19;
  const std::string_view digits = leading_digits_of(text);
  if (digits.size() < digits_of_epoch_seconds || digits.size() > digits_of_nanoseconds ||
      digits.size() % 3 != 1 || digits[0] < '1' || digits[0] > '4')
    return std::nullopt;
  const std::string seconds(digits.substr(0, digits_of_epoch_seconds));
  TimeInText time{seconds.size(), std::chrono::seconds(std::stoll(seconds)),
                  std::chrono::seconds(1)};
  add_finer_digits(digits.substr(seconds.size()), time);
  add_decimals(text, time);
  return has_word_character_at(text, time.length) ? std::nullopt : std::optional(time);
}

std::optional<TimeInText> clock_time_in(std::string_view text) {
  const bool has_date = starts_with_form(text, "0000-00-00T00:00:00") ||
                        starts_with_form(text, "0000-00-00 00:00:00");
  if (!has_date && !starts_with_form(text, "00:00:00")) return std::nullopt;
  const std::size_t clock = has_date ? length_of_iso_date : 0;
  const std::string whole = std::string(has_date ? text.substr(0, clock - 1) : "1970-01-01") + " " +
                            std::string(text.substr(clock, length_of_clock));
  std::tm parts{};
  if (::strptime(whole.c_str(), "%Y-%m-%d %H:%M:%S", &parts) == nullptr) return std::nullopt;
  TimeInText time{clock + length_of_clock, std::chrono::seconds(::timegm(&parts)),
                  std::chrono::seconds(1), has_date};
  add_decimals(text, time);
  const std::string zone(text.substr(time.length, 6));
  if (::strptime(zone.c_str(), "%z", &parts) != nullptr)
    time.value -= std::chrono::seconds(parts.tm_gmtoff);
  return time;
}

}  // namespace

std::optional<TimeInText> time_at(std::string_view text, std::size_t at) {
  if (!starts_with_form(text.substr(at), "0") || (at > 0 && has_word_character_at(text, at - 1)))
    return std::nullopt;
  const std::optional<TimeInText> time = epoch_time_in(text.substr(at));
  // The digits after a decimal point are no time.
  if (time) return at > 1 && starts_with_form(text.substr(at - 2), "0.") ? std::nullopt : time;
  return clock_time_in(text.substr(at));
}

}  // namespace lockstep
