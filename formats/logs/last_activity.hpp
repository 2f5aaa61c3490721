#pragma once
// Finds each owner's last log line on any subject. An owner that hangs or crashes while it holds a
// lock writes nothing more about the lock, so its other lines must show how long it was alive.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "formats/logs/lock_event.hpp"
#include "formats/logs/records/log_record.hpp"

namespace lockstep {

class LastActivity {
 public:
  /// Tracks the owners of these events.
  explicit LastActivity(const std::vector<LockEvent>& events);

  /// Whether some hold has no release. If all have one, no second pass over the log is needed.
  bool has_open_holds() const { return first_open_hold_.has_value(); }
  /// The line at which the earliest open hold begins.
  Place first_open_hold() const { return first_open_hold_.value_or(Place{1, 1, 0}); }

  void observe(const LogRecord& record);

  /// Returns LockAct::other for each owner's last line before it acquired a lock again, restarted
  /// or stopped logging. Also returns the restarts and the possible releases.
  std::vector<LockEvent> events() const;

 private:
  using Owner = std::pair<std::string, std::string>;  // host, who

  void checkpoint(LockAct act, const Owner& owner, const LockEvent& event);
  void observe_lease(const LogRecord& record, const LockEvent& event);
  void observe_missing_lines(const LockEvent& event);

  std::set<Owner> owners_;
  std::set<std::string> hosts_;
  std::map<std::size_t, Owner> acquirers_;  // by the byte offset of each acquisition
  std::map<Owner, Duration> leases_;        // each owner's lease duration

  std::set<std::size_t> reacquisitions_;  // byte offsets of acquisitions by the current holder
  std::map<Owner, LockEvent> last_;
  std::set<Owner> maybe_released_;  // since the owner's last checkpoint
  std::vector<LockEvent> events_;
  std::optional<Place> first_open_hold_{};
};

}  // namespace lockstep
