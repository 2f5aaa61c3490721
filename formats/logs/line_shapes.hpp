#pragma once
// A cache of matched lines. Lines that differ only in their digits have the same shape, so each
// shape is matched once, and later lines only have their fields extracted.

#include <array>
#include <string>
#include <unordered_map>
#include <vector>

#include "formats/logs/line_matcher.hpp"

namespace lockstep {

class LineShapeCache {
 public:
  /// Returns null on a miss. The result is valid until the next call.
  const MatchedLine* lookup(std::string_view line);

  /// Caches the result for the line that was last passed to `lookup`. Does nothing unless all its
  /// fields can be found in the line.
  void insert(std::string_view line, const MatchedLine& matched);

 private:
  /// All the places that may be a field's source. A line is a hit only if they have the same text.
  struct Places {
    std::vector<std::size_t> starts{};
    std::size_t size = 0;
  };
  struct Shape {
    MatchedLine line;  // a text without digits is the same in all lines of the shape
    std::array<Places, MatchedLine::text_count + std::size_t{MatchedLine::time_count}> fields{};
  };

  std::unordered_map<std::string, Shape> shapes_;
  /// The last line with each digit replaced by 9. A lone 0 or 1 stays, because it may be a boolean.
  std::string mask_;
};

}  // namespace lockstep
