#include "formats/time/time_format.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>
#include <ctime>

namespace lockstep {

tl::expected<TimeFormat, std::string> TimeFormat::parse(std::string_view text) {
  constexpr std::string_view known = "YymdebBhaAFDHIMSTRpfz%";
  std::string fields;
  for (std::size_t at = text.find('%'); at < text.size(); at = text.find('%', at + 2)) {
    if (at + 1 == text.size() || known.find(text[at + 1]) == std::string_view::npos) {
      return tl::unexpected(fmt::format("{} is not a field of a time format", text.substr(at, 2)));
    }
    fields += text[at + 1];
  }
  const auto has = [&](const char* any) { return fields.find_first_of(any) != std::string::npos; };
  if (!has("HITR") || !has("MTR")) {
    return tl::unexpected(std::string("a time format needs the hour (%H) and the minute (%M)"));
  }
  TimeFormat format;
  const std::size_t fraction = text.find("%f");
  format.before_fraction_ = text.substr(0, fraction);
  if (fraction != std::string_view::npos) format.after_fraction_ = text.substr(fraction + 2);
  format.output_ = has("YyFD") ? "%Y-%m-%dT%T" : has("de") ? "%b %dT%T" : "%T";
  format.has_offset_ = has("z");
  return format;
}

std::optional<std::string> TimeFormat::normalize(std::string_view text) const {
  constexpr std::size_t searched_bytes = 4096;
  const auto is_word_char = [](char c) {
    return (c >= '0' && c <= '9') || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z');
  };
  const std::string start(text.substr(0, searched_bytes));
  std::string done;
  std::size_t copied = 0;
  for (std::size_t at = 0; at < start.size(); ++at) {
    if (start[at] == ' ' || (at > 0 && is_word_char(start[at - 1]))) continue;
    std::tm time{};
    time.tm_mday = 1;
    const char* end = ::strptime(start.c_str() + at, before_fraction_.c_str(), &time);
    std::string_view fraction = "0";
    if (end != nullptr && after_fraction_) {
      fraction = {end, std::strspn(end, "0123456789")};
      end = ::strptime(end + fraction.size(), after_fraction_->c_str(), &time);
    }
    if (end == nullptr || end == start.c_str() + at) continue;
    if (fraction.empty() || (*end >= '0' && *end <= '9')) continue;
    std::array<char, 64> plain{};
    const std::size_t size = std::strftime(plain.data(), plain.size(), output_, &time);
    const long minutes = std::labs(time.tm_gmtoff) / 60;
    const std::string offset =
        fmt::format("{}{:02}:{:02}", time.tm_gmtoff < 0 ? '-' : '+', minutes / 60, minutes % 60);
    done += fmt::format("{}{}.{}{}", text.substr(copied, at - copied),
                        std::string_view(plain.data(), size), fraction, has_offset_ ? offset : "");
    copied = static_cast<std::size_t>(end - start.c_str());
    at = copied - 1;
  }
  if (copied == 0) return std::nullopt;
  return done.append(text.substr(copied));
}

std::string TimeFormat::normalize_lines(std::string_view text) const {
  std::string all;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size() - 1) + 1;
    const std::string_view line = text.substr(at, end - at);
    all += normalize(line).value_or(std::string(line));
    at = end;
  }
  return all;
}

}  // namespace lockstep
