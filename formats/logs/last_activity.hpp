#pragma once
// When an owner of a lock was last heard of, by lines about anything: who hangs or crashes with a
// lock in its hands says nothing more of the lock.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "formats/logs/lock_event.hpp"
#include "formats/logs/records/log_record.hpp"

namespace lockstep {

class LastLines {
 public:
  /// Listens for those of these events' owners.
  explicit LastLines(const std::vector<LockEvent>& events);

  /// Is there a hold without an end? Otherwise nobody needs to be heard.
  bool are_needed() const { return from_.has_value(); }
  /// The line with which the first of them begins.
  Place from() const { return from_.value_or(Place{1, 1, 0}); }

  void hear(const LogRecord& record);

  /// The last that was heard of each owner before it took a lock anew, started anew or fell silent:
  /// LockAct::speaks. And what may have been the end of a hold.
  std::vector<LockEvent> events() const;

 private:
  using Owner = std::pair<std::string, std::string>;  // host, who

  void pass(LockAct act, const Owner& owner, const LockEvent& event);
  void hear_lease(const LogRecord& record, const LockEvent& event);
  void hear_gap(const LockEvent& event);

  std::set<Owner> owners_;
  std::set<std::string> hosts_;
  std::map<std::size_t, Owner> takers_;  // of every lock, by where these lines begin
  std::map<Owner, Duration> leases_;     // that each owner's lock has

  std::set<std::size_t> takes_;  // by who had the lock: where these lines begin
  std::map<Owner, LockEvent> last_;
  std::set<Owner> hinted_;  // since it took a lock
  std::vector<LockEvent> before_;
  std::optional<Place> from_{};
};

}  // namespace lockstep
