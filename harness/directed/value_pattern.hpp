#pragma once
// The values that one field can have in the runs of one order, as two such runs show.

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/directed/run_period.hpp"

namespace lockstep::directed {

/// A word of a value that differs between the two runs.
struct VaryingWord {
  enum class Kind : std::uint8_t {
    id,           // These two must be equal wherever they are equal in both runs, and nowhere else.
    token,        // It looks random, but so does encrypted data.
    time,         // It moves with the clock.
    unexplained,  // It matches any word. It may be random, or come from the program's memory.
  };

  Kind kind{};
  std::pair<std::string, std::string> seen{};  // in the two runs
  std::string prefix{};                        // that both have around a number
  std::string suffix{};
  std::optional<StoredTime> time{};  // in the first run; without it, any time matches
  ClockReading reading{};

  bool is_generated() const { return kind == Kind::id || kind == Kind::token; }
};

/// How the two runs of an order differ.
struct Repetition {
  /// The sequences of the second run have skipped multiples of this, unless it is 0.
  std::size_t skip = 0;
  std::optional<RunPeriod> first{};
  std::optional<RunPeriod> second{};
};

class ValuePattern {
 public:
  ValuePattern(const std::string& one, const std::string& other, const Repetition& repetition);

  const std::vector<VaryingWord>& words() const { return varying_; }
  /// What the value has in place of each varying word; nothing if the rest of it differs, or a time
  /// does. `period` is that of the value's run.
  std::optional<std::vector<std::string>> match(const std::string& value,
                                                const std::optional<RunPeriod>& period) const;
  /// The value with these texts in place of the varying words.
  std::string with(const std::vector<std::string>& texts) const;

 private:
  std::vector<std::optional<std::string>> parts_;  // words and separators; none if it varies
  std::vector<VaryingWord> varying_;
  bool is_whole_ = false;  // The value is one varying word, whatever it contains.
};

/// Also marks those times of a run as the current time that would be such in the other run.
std::string with_current_times(const std::string& value, const RunPeriod& own,
                               const RunPeriod& other);
/// Whether the whole value is a time, perhaps with its zone.
bool is_time(const std::string& value);

}  // namespace lockstep::directed
