#pragma once
// A timestamp format that the user specifies, in the notation of strptime(3): --time-format.

#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>

namespace lockstep {

class TimeFormat {
 public:
  /// %f is the fraction of a second. On failure, returns what is wrong with the format.
  static tl::expected<TimeFormat, std::string> parse(std::string_view text);

  /// Rewrites the timestamps of this format in the text, so that parse_timestamp reads them in
  /// one way only. Returns nothing if the text has no such timestamp.
  std::optional<std::string> normalize(std::string_view text) const;

  /// Does the same for each line, and leaves the other lines as they are.
  std::string normalize_lines(std::string_view text) const;

 private:
  std::string before_fraction_;
  std::optional<std::string> after_fraction_;
  const char* output_ = "";  // for strftime; it has the parts of a date that the format has
  bool has_offset_ = false;
};

}  // namespace lockstep
