#pragma once
// Lessons: a famous bug each, with a text, a question and what to try next (data/lessons/*.toml).

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "formats/scenario/picture_focus.hpp"
#include "formats/text/file_error.hpp"

namespace lockstep {

/// A lesson shows a saved scenario and its sibling, or where nothing is violated but much is paid,
/// a lock and another one in the same circumstances.
struct Lesson {
  std::int64_t number = 0;  // its position in the teaching order, from 1

  std::string name;      // "the-herd"
  std::string title;     // "ZooKeeper: a release wakes every waiter"
  std::string scenario;  // the saved scenario that shows it; empty: a lock and another one do
  std::string text;      // one line, as all of these
  std::string question;
  std::string answer;
  std::string command;  // what to try next

  std::string lock{};     // these six only without a scenario
  std::string instead{};  // the lock that does better
  std::string clients{};
  std::string story{};
  std::string fix{};
  std::string source{};

  std::string task{};  // the question that `command` answers
  std::string solution{};  // the answer to `task`, with output of `command` in double quotes

  PictureFocus picture{};
  PictureFocus fixed_picture{};
};

/// Fails at the first place that is not TOML, and when something is missing.
FileResult<Lesson> read_lesson(std::string_view name, std::string_view text);

/// The built-in lessons, in teaching order. Throws std::runtime_error if a file is invalid.
const std::vector<Lesson>& all_lessons();

}  // namespace lockstep
