#pragma once
// Lines that differ in their digits alone tell the same of other numbers: what one of them means is
// found out once.

#include <optional>
#include <string>
#include <unordered_map>

#include "formats/logs/lock_event.hpp"
#include "formats/syntax/json_objects.hpp"

namespace lockstep {

class LineShapes {
 public:
  struct Told {
    std::optional<LockEvent> event{};  // nothing: such lines don't tell of locks
    std::optional<int> east{};         // of the time
  };

  /// What this line tells, if one like it was learnt.
  std::optional<Told> recall(const PlacedText& line);

  /// What the line tells that recall was asked about last. Kept where all of it can be found in the
  /// line again.
  void learn(const PlacedText& line, const std::optional<LockEvent>& event);

 private:
  /// A part of the line, or a text without digits, which is the same in all such lines.
  struct Part {
    std::size_t from = 0;
    std::size_t size = 0;
    std::string text{};

    std::string in(std::string_view line) const {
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

  static std::optional<Part> part_of(std::string_view line, const std::string& text);
  static std::optional<Part> time_in(std::string_view line, const LockEvent& event);
  static std::optional<Shape> shape_of(std::string_view line, const LockEvent& event);

  std::unordered_map<std::string, Shape> shapes_;
  std::string
      mask_;  // the line with 9 for every digit, but for a lone 0 or 1: that may be no or yes
};

}  // namespace lockstep
