#include "programs/workers/start_date.hpp"

#include <fmt/chrono.h>

#include <ctime>
#include <optional>

namespace lockstep::workers {
namespace {

constexpr int earliest_year = 1971;
constexpr int latest_year = 2100;  // Clock faults add up to a century, and 2262 is the last year.

std::optional<Duration> parse_in_format(const std::string& text, const std::string& format) {
  std::tm fields{};
  const char* const end = ::strptime(text.c_str(), format.c_str(), &fields);
  if (end == nullptr || *end != '\0') return std::nullopt;
  const std::tm given = fields;
  const std::time_t seconds = ::timegm(&fields);
  const int year = given.tm_year + 1900;
  const bool exists = fields.tm_mday == given.tm_mday;  // timegm turns February 30 into March.
  if (!exists || year < earliest_year || year > latest_year) return std::nullopt;
  return std::chrono::seconds(seconds - given.tm_gmtoff);
}

}  // namespace

Result<Duration> parse_start_date(const std::string& text) {
  for (const char* time : {"", "T%H:%M", "T%H:%M:%S", " %H:%M", " %H:%M:%S"}) {
    for (const char* zone : {"", "%z"}) {
      const auto date = parse_in_format(text, fmt::format("%Y-%m-%d{}{}", time, zone));
      if (date) return *date;
    }
  }
  return fail(ErrorCode::invalid,
              fmt::format("start_date must be \"now\" or a date from {} to {}, such as "
                          "2030-01-31 or 2030-01-31T12:00:00Z, but it is \"{}\"",
                          earliest_year, latest_year, text));
}

std::string resolve_start_date(const std::string& text) {
  if (text != "now") return text;
  // time() can lag behind the clock that dated a file a moment ago.
  const std::time_t next_second = std::time(nullptr) + 1;
  return fmt::format("{:%Y-%m-%dT%H:%M:%SZ}", fmt::gmtime(next_second));
}

}  // namespace lockstep::workers
