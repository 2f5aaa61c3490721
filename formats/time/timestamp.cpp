// A recursive descent parser. Each function consumes the format that it knows, or leaves the cursor
// unchanged.
#include "formats/time/timestamp.hpp"

#include <fmt/core.h>

#include <array>
#include <chrono>
#include <utility>

#include "formats/time/month_names.hpp"
#include "formats/time/zone_names.hpp"

namespace lockstep {
namespace {

constexpr std::int64_t second = 1'000'000'000;

struct Date {
  int year = 1972;  // a leap year, so that February 29 is valid
  int month = 0;
  int day = 0;
  DateParts known = DateParts::without_year;
  DayOrder order = DayOrder::settled;
  bool may_start_with_year = false;
};

class Cursor {
 public:
  explicit Cursor(std::string_view text) : text_(text) {}

  std::size_t at() const { return at_; }
  void seek(std::size_t at) { at_ = at; }
  char peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  bool eat(char c) {
    if (peek() != c || at_ == text_.size()) return false;
    ++at_;
    return true;
  }
  bool eat_any(std::string_view of) {
    if (at_ == text_.size() || of.find(text_[at_]) == std::string_view::npos) return false;
    ++at_;
    return true;
  }
  bool eat_word(std::string_view word) {
    if (!text_.substr(at_).starts_with(word)) return false;
    at_ += word.size();
    return true;
  }
  /// Reads "PM" or "UTC", but not the start of a name such as "pmm-1", "am.example" or "UTC_sync".
  bool eat_whole_word(std::string_view word) {
    const std::size_t begin = at_;
    if (!eat_word(word)) return false;
    const char next = peek();
    const bool dotted = next == '.' && at_ + 1 < text_.size() && text_[at_ + 1] != ' ';
    const bool letter = (next | 0x20) >= 'a' && (next | 0x20) <= 'z';
    if (!letter && !dotted && !is_digit(next) && next != '_' && next != '-') return true;
    at_ = begin;
    return false;
  }
  void skip_spaces() {
    while (eat(' ')) {
    }
  }
  /// Reads a number that has between `least` and `most` digits.
  bool number(std::size_t least, std::size_t most, int& out) {
    const std::size_t begin = at_;
    out = 0;
    while (at_ - begin < most && is_digit(peek())) out = out * 10 + (text_[at_++] - '0');
    if (at_ - begin >= least && !is_digit(peek())) return true;
    at_ = begin;
    return false;
  }
  /// Reads a month name such as "Dec" or "Dezember", if a day or a year follows it.
  bool month(int& out) {
    std::size_t end = at_;
    const auto in_word = [&] {
      const auto byte = static_cast<unsigned char>(text_[end]);
      return byte >= 0x80 || ((byte | 0x20) >= 'a' && (byte | 0x20) <= 'z');
    };
    while (end < text_.size() && end - at_ < longest_month && in_word()) ++end;
    if (end - at_ < 3 || end == text_.size()) return false;
    const std::size_t after = text_.find_first_not_of("., -/", end);
    const bool fits = after != text_.npos && (is_digit(text_[after]) || text_[after] == 'd');
    const std::optional<int> named =
        fits ? parse_month(text_.substr(at_, end - at_)) : std::nullopt;
    if (!named) return false;
    at_ = end;
    out = *named;
    return true;
  }
  /// Skips the text around a month name, as in "4. Dezember" and "4 de mayo de".
  void skip_date_separator() {
    eat_any("./-");
    skip_spaces();
    if (eat_word("de ") || eat_word("del ")) skip_spaces();
  }
  void skip_weekday() {
    for (const std::string_view name : {"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"}) {
      if (!eat_word(name)) continue;
      eat(',');
      skip_spaces();
      return;
    }
  }
  /// Reads the digits after a decimal point as nanoseconds, and ignores any further digits.
  std::int64_t fraction() {
    std::int64_t ns = 0;
    std::int64_t digit_ns = second / 10;
    for (; is_digit(peek()); ++at_, digit_ns /= 10) ns += (text_[at_] - '0') * digit_ns;
    return ns;
  }
  /// Reads a word in upper case. Returns an empty string unless a delimiter follows it.
  std::string upper_case_word() {
    std::size_t end = at_;
    while (end < text_.size() && text_[end] >= 'A' && text_[end] <= 'Z') ++end;
    const bool whole = end == text_.size() ||
                       std::string_view(" ]),;|\t\"").find(text_[end]) != std::string_view::npos;
    std::string word(text_.substr(at_, whole ? end - at_ : 0));
    at_ += word.size();
    return word;
  }
  static bool is_digit(char c) { return c >= '0' && c <= '9'; }

 private:
  static constexpr std::size_t longest_month = 24;  // in bytes

  std::string_view text_;
  std::size_t at_ = 0;
};

int full_year(int year) {
  return year < 100 ? year + 2000 : year;
}

/// 20261204T101502 and 20261204-10:15:02
bool compact_date(Cursor& in, Date& day) {
  const std::size_t begin = in.at();
  int all = 0;
  const bool fits =
      in.number(8, 8, all) && (in.peek() == 'T' || in.peek() == '-' || in.peek() == ' ');
  day.year = all / 10000;
  day.month = all / 100 % 100;
  day.day = all % 100;
  day.known = DateParts::whole;
  if (fits && day.year > 1999 && day.year < 2100 && day.month < 13 && day.day < 32) return true;
  in.seek(begin);
  day = {};
  return false;
}

/// 2026年12月4日, 2026년 12월 4일
bool cjk_date(Cursor& in, Date& day) {
  const auto part = [&](std::size_t digits, int& out, std::string_view han,
                        std::string_view hangul) {
    if (!in.number(digits == 4 ? 4 : 1, digits, out) ||
        !(in.eat_word(han) || in.eat_word(hangul))) {
      return false;
    }
    in.skip_spaces();
    return true;
  };
  const std::size_t begin = in.at();
  day.known = DateParts::whole;
  if (part(4, day.year, "年", "년") && part(2, day.month, "月", "월") &&
      part(2, day.day, "日", "일")) {
    return true;
  }
  in.seek(begin);
  day = {};
  return false;
}

/// 4 Dec 2026, 04/Dec/2026, 4. Dezember 2026, 4 de diciembre de 2026
bool day_month_name_date(Cursor& in, Date& day) {
  const std::size_t begin = in.at();
  if (in.number(1, 2, day.day) &&
      std::string_view("/.- ").find(in.peek()) != std::string_view::npos) {
    in.skip_date_separator();
    if (in.month(day.month)) {
      in.skip_date_separator();
      if (in.number(2, 4, day.year)) {
        day.year = full_year(day.year);
        day.known = DateParts::whole;
        return true;
      }
    }
  }
  in.seek(begin);
  day = {};
  return false;
}

/// 2026-12-04, 2026/12/04, 04.12.2026, 5/12/24
bool numeric_date(Cursor& in, Date& day) {
  if (cjk_date(in, day) || compact_date(in, day) || day_month_name_date(in, day)) return true;
  const std::size_t begin = in.at();
  int first = 0;
  int second_part = 0;
  if (in.number(4, 4, day.year)) {
    const char between = in.peek();
    if (in.eat_any("-/.") && in.number(1, 2, day.month) && in.eat(between) &&
        in.number(1, 2, day.day)) {
      day.known = DateParts::whole;
      return true;
    }
  } else if (in.number(1, 2, first)) {
    const char between = in.peek();
    if (in.eat_any("/.-") && in.number(1, 2, second_part) && in.eat(between) &&
        in.number(2, 4, day.year)) {
      day.may_start_with_year = day.year < 32 && first > 12 && second_part < 13;
      day.year = full_year(day.year);
      const bool day_first = second_part < 13 && (between != '/' || first > 12);
      day.day = day_first ? first : second_part;
      day.month = day_first ? second_part : first;
      day.known = DateParts::whole;
      if (between == '/') {
        day.order = first > 12         ? DayOrder::day_first
                    : second_part > 12 ? DayOrder::month_first
                                       : DayOrder::open;
      }
      return true;
    }
  }
  in.seek(begin);
  day = {};
  return false;
}

/// I0701, W1204: the level, month and day in glog, the log format of Kubernetes.
bool glog_date(Cursor& in, Date& day) {
  const std::size_t begin = in.at();
  int both = 0;
  if (in.eat_any("IWEF") && in.number(4, 4, both) && in.peek() == ' ') {
    day.month = both / 100;
    day.day = both % 100;
    return true;
  }
  in.seek(begin);
  return false;
}

/// Dec 4, 2026 and Dec  4
bool month_name_day_date(Cursor& in, Date& day) {
  const std::size_t begin = in.at();
  if (in.month(day.month)) {
    in.skip_spaces();
    if (in.number(1, 2, day.day)) {
      const std::size_t end = in.at();
      in.eat(',');
      in.skip_spaces();
      int year = 0;
      if (in.number(4, 4, year) && in.peek() != ':') {
        day.year = year;
        day.known = DateParts::whole;
      } else {
        in.seek(end);
      }
      return true;
    }
  }
  in.seek(begin);
  day = {};
  return false;
}

/// Reads AM or PM, which may come before or after the time, and returns the hours to add.
std::optional<int> am_pm_hours(Cursor& in) {
  if (in.eat_whole_word("AM") || in.eat_whole_word("am")) return 0;
  if (in.eat_whole_word("PM") || in.eat_whole_word("pm")) return 12;
  for (const std::string_view morning : {"a.m.", "a. m.", "上午", "午前", "오전"}) {
    if (in.eat_word(morning)) return 0;
  }
  for (const std::string_view evening : {"p.m.", "p. m.", "下午", "午後", "오후"}) {
    if (in.eat_word(evening)) return 12;
  }
  return std::nullopt;
}

/// Skips the separator of hours, minutes and seconds: a colon, a CJK unit, or after a date a
/// period.
bool skip_time_separator(Cursor& in, bool dated) {
  if (in.eat(':')) return true;
  const std::size_t begin = in.at();
  for (const std::string_view sign : {"时", "時", "点", "點", "分", "시", "분"}) {
    if (!in.eat_word(sign)) continue;
    in.skip_spaces();
    return true;
  }
  if (dated && in.eat('.') && Cursor::is_digit(in.peek())) return true;
  in.seek(begin);
  return false;
}

/// 101502, after a date
bool compact_time(Cursor& in, int& hour, int& minute, int& seconds) {
  int all = 0;
  if (!in.number(6, 6, all)) return false;
  hour = all / 10000;
  minute = all / 100 % 100;
  seconds = all % 100;
  return true;
}

/// 10:15, 10:15:02.118, 10:00:00 AM, 上午10:15:02, and after a date also 10.15.02 and 101502.
/// `twelve_hour` says whether AM or PM may follow, and returns whether the time has one.
bool time_of_day(Cursor& in, std::int64_t& ns, bool dated, bool& twelve_hour) {
  const std::size_t begin = in.at();
  const auto none = [&] {
    in.seek(begin);
    return false;
  };
  int hour = 0;
  int minute = 0;
  int seconds = 0;
  std::optional<int> half = am_pm_hours(in);
  in.skip_spaces();
  ns = 0;
  bool has_seconds = dated && compact_time(in, hour, minute, seconds);
  if (!has_seconds) {
    if (!in.number(1, 2, hour) || !skip_time_separator(in, dated) || !in.number(2, 2, minute))
      return none();
    if (skip_time_separator(in, dated)) {
      if (!in.number(2, 2, seconds)) return none();
      has_seconds = true;
    }
  }
  std::size_t end = in.at();
  if (has_seconds && in.eat_any(".,") && Cursor::is_digit(in.peek())) {
    ns = in.fraction();
  } else {
    in.seek(end);
  }
  if (!in.eat_word("秒")) in.eat_word("초");
  end = in.at();
  in.skip_spaces();
  const std::optional<int> after =
      half || hour > 12 || !twelve_hour ? std::nullopt : am_pm_hours(in);
  if (after) half = after;
  if (!after && !in.eat_word("Uhr")) in.seek(end);
  twelve_hour = half.has_value();
  if (half && hour == 12) hour = 0;
  hour += half.value_or(0);
  if (hour > 24 || minute > 59 || seconds > 60) return none();
  ns += ((hour * 60 + minute) * std::int64_t{60} + seconds) * second;
  return true;
}

/// Reads a zone such as CET. An ambiguous name such as IST (India, Ireland or Israel) gives no
/// offset, and is stored in `unknown`.
std::optional<int> named_zone(Cursor& in, std::string& unknown) {
  const std::size_t begin = in.at();
  const std::string name = in.upper_case_word();
  if (const std::optional<int> utc_offset_minutes = zone_offset_minutes(name))
    return utc_offset_minutes;
  if (looks_like_zone(name)) {
    unknown = name;
  } else {
    in.seek(begin);
  }
  return std::nullopt;
}

/// +01:00, +0100, +01, and +1 if `fewest_digits` is 1
std::optional<int> numeric_offset(Cursor& in, std::size_t fewest_digits) {
  const std::size_t begin = in.at();
  const int sign = in.peek() == '-' ? -1 : 1;
  int hours = 0;
  int minutes = 0;
  if (in.eat_any("+-")) {
    if (in.number(4, 4, hours)) return sign * (hours / 100 * 60 + hours % 100);
    if (in.number(fewest_digits, 2, hours)) {
      if (in.eat(':')) in.number(2, 2, minutes);
      return sign * (hours * 60 + minutes);
    }
  }
  in.seek(begin);
  return std::nullopt;
}

/// Z, UTC, {GMT}, GMT+0100, +01:00, CET
std::optional<int> zone(Cursor& in, std::string& unknown) {
  const std::size_t begin = in.at();
  if (in.eat('Z')) return 0;
  in.skip_spaces();
  const std::size_t word = in.at();
  if (in.eat_word("{UTC}") || in.eat_word("{GMT}") || in.eat_whole_word("Z")) return 0;
  for (const std::string_view name : {"UTC", "GMT"}) {
    const std::optional<int> offset = in.eat_word(name) ? numeric_offset(in, 1) : std::nullopt;
    if (offset) return offset;
    in.seek(word);
    if (in.eat_whole_word(name)) return 0;
  }
  const std::optional<int> named = named_zone(in, unknown);
  if (named || !unknown.empty()) return named;
  const std::optional<int> offset = numeric_offset(in, 2);
  if (!offset) in.seek(begin);
  return offset;
}

/// Skips what JavaScript and Go print after an offset: "(Central European Time)" and "CET".
void skip_zone_name(Cursor& in, std::string_view text) {
  const std::string_view rest = text.substr(in.at(), 60);
  const std::size_t end = in.at();
  if (const std::size_t close = rest.find(" Time)"); rest.starts_with(" (") && close != rest.npos) {
    return in.seek(end + close + 6);
  }
  std::string unknown;
  const bool follows_offset = Cursor::is_digit(text[end - 1]) && in.eat(' ');
  if (!follows_offset ||
      !(in.eat_whole_word("UTC") || named_zone(in, unknown) || !unknown.empty())) {
    in.seek(end);
  }
}

/// Reads a Unix time, in the unit that gives a date from 2001 to 2096.
std::optional<Timestamp> parse_unix_time(std::string_view text) {
  std::size_t digits = 0;
  std::int64_t number = 0;
  while (digits < text.size() && digits < 20 && Cursor::is_digit(text[digits])) ++digits;
  if (digits != 10 && digits != 13 && digits != 16 && digits != 19) return std::nullopt;
  if (text[0] == '0' || text[0] > '3') return std::nullopt;
  for (const char c : text.substr(0, digits)) number = number * 10 + (c - '0');
  for (std::size_t i = digits; i < 19; ++i) number *= 10;
  Cursor in(text);
  in.seek(digits);
  if (digits == 10 && in.eat('.')) number += in.fraction();
  if (digits == 10 && in.eat(',')) {  // a decimal comma, as in European spreadsheets
    const std::int64_t fraction = in.fraction();
    const bool whole = in.at() > digits + 1 && (in.at() == text.size() || in.peek() == ' ' ||
                                                in.peek() == ';' || in.peek() == '\t');
    if (!whole) in.seek(digits);
    if (whole) number += fraction;
  }
  return Timestamp{number, 0, in.at()};
}

/// The Unix time of the start of a day in UTC, or nothing for an invalid date.
std::optional<std::int64_t> midnight(int year, int month, int day) {
  const std::chrono::year_month_day date{std::chrono::year(year),
                                         std::chrono::month(static_cast<unsigned>(month)),
                                         std::chrono::day(static_cast<unsigned>(day))};
  if (!date.ok() || year < 1970 || year > 2200) return std::nullopt;
  return std::chrono::sys_days(date).time_since_epoch().count() * std::int64_t{86400} * second;
}

/// Reads the year at the end of "Fri Dec  4 10:15:02 CET 2026", the format of `date`.
void trailing_year(Cursor& in, Date& day, std::int64_t& ns) {
  const std::size_t end = in.at();
  int year = 0;
  in.skip_spaces();
  const bool is_year = in.at() > end && in.number(4, 4, year);
  const std::optional<std::int64_t> begins =
      is_year ? midnight(year, day.month, day.day) : std::nullopt;
  if (!begins) {
    in.seek(end);
    return;
  }
  ns = *begins;
  day.known = DateParts::whole;
}

/// The fast path for the most common input: 2026-12-04T10:15:02.118Z with nothing after it.
std::optional<Timestamp> parse_iso_8601(std::string_view text) {
  constexpr std::string_view form = "0000-00-00 00:00:00";
  if (text.size() < form.size() || text.size() > form.size() + 11) return std::nullopt;
  for (std::size_t i = 0; i < form.size(); ++i) {
    const bool fits = form[i] == '0'   ? Cursor::is_digit(text[i])
                      : form[i] == ' ' ? text[i] == ' ' || text[i] == 'T'
                                       : text[i] == form[i];
    if (!fits) return std::nullopt;
  }
  const auto two = [&](std::size_t at) { return (text[at] - '0') * 10 + (text[at + 1] - '0'); };
  std::int64_t fraction = 0;
  std::size_t at = form.size();
  if (at + 1 < text.size() && (text[at] == '.' || text[at] == ',')) {
    std::int64_t digit_ns = second / 10;
    for (++at; at < text.size() && Cursor::is_digit(text[at]); ++at, digit_ns /= 10) {
      fraction += (text[at] - '0') * digit_ns;
    }
  }
  const bool utc = at < text.size() && text[at] == 'Z';
  const std::optional<std::int64_t> begins = midnight(two(0) * 100 + two(2), two(5), two(8));
  const bool fits =
      at + (utc ? 1 : 0) == text.size() && two(11) < 25 && two(14) < 60 && two(17) < 61;
  if (!fits || !begins) return std::nullopt;
  const std::int64_t seconds = (two(11) * 60 + two(14)) * std::int64_t{60} + two(17);
  Timestamp clock{*begins + seconds * second + fraction, std::nullopt, text.size()};
  if (utc) clock.utc_offset_minutes = 0;
  clock.open.zoned = utc;
  return clock;
}

}  // namespace

std::optional<Timestamp> parse_timestamp(std::string_view text) {
  if (std::optional<Timestamp> plain = parse_iso_8601(text)) return plain;
  Cursor in(text);
  Date day;
  in.skip_weekday();
  const bool numbered = numeric_date(in, day) || glog_date(in, day);
  const bool named = !numbered && month_name_day_date(in, day);
  const bool dated = numbered || named;
  std::int64_t ns = 0;
  bool twelve_hour = true;
  if (dated) {
    const std::optional<std::int64_t> begins = midnight(day.year, day.month, day.day);
    if (!begins) return std::nullopt;
    ns = *begins;
    twelve_hour = in.peek() != 'T';  // ISO 8601 has no AM and PM
    if (!in.eat_any("T:-")) in.eat(',');
    in.skip_spaces();
    if (in.eat_word("um ") || in.eat_word("at ")) in.skip_spaces();
    if (in.eat('@')) in.skip_spaces();
  }
  std::int64_t since_midnight = 0;
  if (!time_of_day(in, since_midnight, dated, twelve_hour)) {
    return dated ? std::nullopt : parse_unix_time(text);
  }
  TimestampAmbiguity open{.order = day.order, .twelve_hour = twelve_hour};
  if (day.may_start_with_year) {
    open.year_swap = midnight(full_year(day.day), day.month, day.year % 100).value_or(ns) - ns;
  }
  if (day.order == DayOrder::open) {
    open.swap = midnight(day.year, day.day, day.month).value_or(ns) - ns;
  }
  const std::optional<int> utc_offset_minutes = zone(in, open.zone);
  if (utc_offset_minutes) skip_zone_name(in, text);
  if (dated && named && day.known == DateParts::without_year) trailing_year(in, day, ns);
  open.day = dated ? day.known : DateParts::none;
  open.zoned = utc_offset_minutes.has_value();
  ns += since_midnight - utc_offset_minutes.value_or(0) * std::int64_t{60} * second;
  return Timestamp{ns, utc_offset_minutes, in.at(), std::move(open)};
}

std::string format_timestamp(std::int64_t ns, int utc_offset_minutes) {
  using namespace std::chrono;
  const nanoseconds local = nanoseconds(ns) + minutes(utc_offset_minutes);
  const auto day = floor<days>(local);
  const year_month_day date{sys_days(day)};
  const hh_mm_ss time(local - day);
  const std::int64_t fraction = time.subseconds().count();
  const std::string text =
      fmt::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}", static_cast<int>(date.year()),
                  static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                  time.hours().count(), time.minutes().count(), time.seconds().count());
  if (fraction % 1'000'000 == 0) return text + fmt::format(".{:03}", fraction / 1'000'000);
  if (fraction % 1'000 == 0) return text + fmt::format(".{:06}", fraction / 1'000);
  return text + fmt::format(".{:09}", fraction);
}

}  // namespace lockstep
