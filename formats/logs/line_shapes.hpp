#pragma once
// A cache of parsed lines. Lines that differ only in their digits have the same shape, so each
// shape is parsed once and later lines only have their fields extracted.

#include <optional>
#include <string>
#include <unordered_map>

#include "formats/logs/lock_event.hpp"
#include "formats/syntax/json_objects.hpp"

namespace lockstep {

class LineShapeCache {
 public:
  struct ParsedLine {
    std::optional<LockEvent> event{};         // nullopt if the line is not about locks
    std::optional<int> utc_offset_minutes{};  // UTC offset in minutes
  };

  /// Returns nullopt on a cache miss.
  std::optional<ParsedLine> lookup(const PlacedText& line);

  /// Caches the result for the line that was last passed to `lookup`. Does nothing unless all
  /// fields of the event can be located in the line.
  void insert(const PlacedText& line, const std::optional<LockEvent>& event);

 private:
  /// Either a range of the line, or a text without digits, which is constant for the shape.
  struct Part {
    std::size_t from = 0;
    std::size_t size = 0;
    std::string text{};

    std::string extract(std::string_view line) const {
      return size == 0 ? text : std::string(line.substr(from, size));
    }
  };
  struct Shape {
    std::optional<LockAct> act{};
    Part host{};
    Part who{};
    Part key{};
    Part topic{};
    Part thread{};
    bool shared = false;
    Part token{};
    Part time{};
  };

  static std::optional<Part> locate(std::string_view line, const std::string& text);
  static std::optional<Part> locate_time(std::string_view line, const LockEvent& event);
  static std::optional<Shape> shape_of(std::string_view line, const LockEvent& event);

  std::unordered_map<std::string, Shape> shapes_;
  /// The last line with each digit replaced by 9. A lone 0 or 1 stays, because it may be a boolean.
  std::string mask_;
};

}  // namespace lockstep
