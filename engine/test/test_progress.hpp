#pragma once
// Knows how far a test has come and how long it will take, and notes when each finding appeared.

#include <chrono>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "engine/job_observer.hpp"
#include "harness/assess/search.hpp"
#include "harness/directed/races/race_search.hpp"

namespace lockstep {

/// Several threads may use it at once.
class TestProgress {
 public:
  /// While it lives, the line names this work instead of the search.
  class Phase {
   public:
    Phase(TestProgress& progress, std::string name);
    Phase(const Phase&) = delete;
    Phase& operator=(const Phase&) = delete;
    ~Phase();

   private:
    TestProgress& progress_;
    std::list<std::string>::iterator name_;
  };

  /// `limit` is the time after which the search ends at the latest.
  TestProgress(JobObserver& observer, Duration limit);
  TestProgress(const TestProgress&) = delete;
  TestProgress& operator=(const TestProgress&) = delete;
  ~TestProgress();

  void update(const assess::SearchProgress& progress,
              const std::optional<assess::Symptom>& symptom);
  /// While it has planned experiments, the line shows those.
  void update(const directed::RaceProgress& progress);
  /// Returns the times of the first call for that race, as `time_to` does.
  std::pair<Duration, Duration> note_race(FindingKind kind, const std::string& requests);
  void announce(const std::string& message) { observer_.announce(message); }
  /// Notes the time at which a run first showed the symptom.
  void note(const assess::Symptom& symptom);

  /// The time that the whole search needs; zero if that is not known yet.
  Duration estimate() const { return estimate_; }
  std::optional<Duration> first_bug() const { return first_bug_; }
  /// The real time and the CPU time until a run first showed the symptom.
  std::pair<Duration, Duration> time_to(const assess::Symptom& symptom) const;

 private:
  using Clock = std::chrono::steady_clock;

  Duration time_needed() const;
  std::string time_left_text(Duration needed) const;
  std::string line() const;

  JobObserver& observer_;
  Duration limit_;
  Clock::time_point begin_ = Clock::now();
  Clock::time_point round_began_ = begin_;
  Duration last_round_{};  // its length
  Duration estimate_{};
  Duration cpu_before_;
  std::optional<Duration> first_bug_;
  std::map<std::pair<FindingKind, std::string>, std::pair<Duration, Duration>> found_;
  std::uint64_t runs_before_;
  assess::SearchProgress search_;
  directed::RaceProgress races_;
  Clock::time_point races_began_;
  std::list<std::string> phases_;
  Clock::time_point search_paused_ = begin_;  // by the first of the phases
  Clock::time_point work_grew_ = begin_;
  bool has_shown_error_ = false;
  mutable std::recursive_mutex mutex_;
};

}  // namespace lockstep
