#include "programs/deployment/config/compose/yaml_scalar.hpp"

#include <fmt/format.h>

#include <cmath>
#include <ctime>

#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

std::optional<std::string> yaml_integer(std::string_view digits) {
  int base = digits.starts_with('0') ? 8 : 10;
  for (const auto& [prefix, its_base] : {std::pair("0X", 16), {"0O", 8}, {"0B", 2}}) {
    if (in_upper_case(digits.substr(0, 2)) != prefix) continue;
    base = its_base;
    digits.remove_prefix(2);
    break;
  }
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(digits.begin(), digits.end(), number, base);
  if (error != std::errc() || end != digits.end()) return std::nullopt;
  return std::to_string(number);
}

/// Go prints the fewest digits that identify the number, with an exponent from a million on.
std::optional<std::string> yaml_float(std::string_view digits) {
  const std::optional<double> number = number_in<double>(digits);
  if (!number || !std::isfinite(*number) || digits.starts_with('-')) return std::nullopt;
  if (*number < 1e6) return fmt::format("{}", *number);
  char printed[32];
  return std::string(
      printed,
      std::to_chars(printed, std::end(printed), *number, std::chars_format::scientific).ptr);
}

/// A date, a date with a time, or the form of RFC 3339.
std::optional<std::string> yaml_timestamp(const std::string& scalar) {
  std::tm time{};
  const char* rest = scalar.find('-') == 4 ? ::strptime(scalar.c_str(), "%F", &time) : nullptr;
  if (rest == nullptr) return std::nullopt;
  const bool needs_zone = *rest == 'T' || *rest == 't';
  if (*rest != '\0')
    rest = needs_zone || *rest == ' ' ? ::strptime(rest + 1, "%T", &time) : nullptr;
  if (rest == nullptr) return std::nullopt;
  std::string zone = rest;
  std::string fraction =
      zone.starts_with('.') ? zone.substr(0, zone.find_first_not_of("0123456789", 1)) : "";
  zone.erase(0, fraction.size());
  fraction.erase(fraction.find_last_not_of(".0") + 1);
  const bool is_offset = zone.size() == 6 && has_part("+-", zone.substr(0, 1)) && zone[3] == ':';
  if (needs_zone ? zone != "Z" && !is_offset : !zone.empty()) return std::nullopt;
  std::erase(zone, ':');
  return fmt::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}{} {}", time.tm_year + 1900,
                     time.tm_mon + 1, time.tm_mday, time.tm_hour, time.tm_min, time.tm_sec,
                     fraction,
                     is_offset && !zone.ends_with("0000") ? zone + " " + zone : "+0000 UTC");
}

}  // namespace

std::string text_of_plain_scalar(const std::string& scalar) {
  if (is_any_of(scalar, {"True", "TRUE"})) return "true";
  if (is_any_of(scalar, {"False", "FALSE"})) return "false";
  if (scalar.find_first_of("+-.0123456789") != 0) return scalar;
  std::string digits = scalar.substr(scalar.find_first_of("+-") == 0 ? 1 : 0);
  if (!scalar.starts_with('.')) std::erase(digits, '_');
  std::optional<std::string> number = yaml_integer(digits);
  if (!number) number = yaml_float(digits);
  if (number) return (scalar.starts_with('-') ? "-" : "") + *number;
  return yaml_timestamp(scalar).value_or(scalar);
}

}  // namespace lockstep::deployment
