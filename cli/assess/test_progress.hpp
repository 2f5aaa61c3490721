#pragma once
// Shows how far a test has come and how long it will take, and notes when each finding appeared.

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "cli/sweep/progress.hpp"
#include "harness/assess/search.hpp"

namespace lockstep {

class TestProgress {
 public:
  /// `limit` is the time after which the search ends at the latest.
  TestProgress(Terminal& terminal, Duration limit);

  void update(const assess::SearchProgress& progress,
              const std::optional<assess::Symptom>& symptom);
  void show_explaining();
  void show_comparing(std::uint64_t runs);

  /// The time that the whole search needs; zero if that is not known yet.
  Duration estimate() const { return estimate_; }
  std::optional<Duration> first_bug() const { return first_bug_; }
  /// The real time and the CPU time until a run first showed the symptom.
  std::pair<Duration, Duration> time_to(const assess::Symptom& symptom) const;

 private:
  using Clock = std::chrono::steady_clock;

  Duration time_needed(const assess::SearchProgress& progress) const;
  std::string line(const assess::SearchProgress& progress) const;

  Terminal& terminal_;
  Progress display_;
  Duration limit_;
  Clock::time_point begin_ = Clock::now();
  Clock::time_point round_began_ = begin_;
  Duration last_round_{};  // its length
  Duration estimate_{};
  Duration cpu_before_;
  std::optional<Duration> first_bug_;
  std::map<std::pair<FindingKind, std::string>, std::pair<Duration, Duration>> found_;
};

}  // namespace lockstep
