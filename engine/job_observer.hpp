#pragma once
// How a running job shows its progress, and learns that it should end.

#include <atomic>
#include <functional>
#include <string>

namespace lockstep {

/// Several threads may call it at once.
class JobObserver {
 public:
  JobObserver() = default;
  JobObserver(const JobObserver&) = delete;
  JobObserver& operator=(const JobObserver&) = delete;
  virtual ~JobObserver() = default;

  /// Once it is set, the job ends soon, and returns what it has found.
  virtual const std::atomic<bool>& interrupted() const = 0;
  /// If not, the job makes no runs that only serve an announcement.
  virtual bool wants_progress() const = 0;
  /// A line that stays, such as the first bug.
  virtual void announce(const std::string& line) = 0;
  /// Until the next call has returned, any thread may ask `status` how far the job has come. Null
  /// ends that. The job must not announce anything while it holds a lock that `status` needs.
  virtual void watch(std::function<std::string()> status) = 0;
};

}  // namespace lockstep
