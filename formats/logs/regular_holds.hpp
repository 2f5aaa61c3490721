#pragma once
// Reduces a long log to the events that can affect the result. A regular hold, in which a known
// owner acquires a free lock and releases it, is counted and omitted.

#include <cstddef>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// The amount of history that the omitted events would have produced.
struct OmittedCounts {
  std::size_t events = 0;
  std::size_t operations = 0;
  std::size_t holds = 0;
};

/// Keeps each owner's first hold of each lock, the two holds that came closest to overlapping, and
/// anything irregular together with the holds just before and after it.
class RegularHoldFilter {
 public:
  /// Adds the log's next event. Returns false, and the log must be read as a whole, unless:
  /// - all times have complete dates and the same time zone;
  /// - no name depends on other lines (heuristics/name_resolution.hpp);
  /// - no owner acquires a lock that it already holds.
  bool add(LockEvent event);

  /// Returns the kept events in line order. Returns nullopt if an irregular hold was never
  /// released, because only the complete log shows how long it lasted. Do not call `add` afterward.
  std::optional<std::vector<LockEvent>> finish();
  const OmittedCounts& left_out() const { return left_out_; }

 private:
  struct Participant;
  /// The events of one hold, from the request to the release.
  struct Hold {
    std::vector<LockEvent> events{};
    WorldTime end{};
    bool pinned = false;
  };
  using SharedHold = std::shared_ptr<Hold>;

  struct Lock {
    std::size_t first_byte = 0;
    SharedHold current{};
    SharedHold previous{};
    Participant* holder = nullptr;  // the owner of `current`
    Participant* previous_holder = nullptr;
    WorldTime latest{};
    WorldTime omitted_until{};
    std::size_t open = 0;  // open holds, counted only while `irregular`
    bool irregular = false;
    bool pin_next = false;  // the next hold follows an irregular period
  };
  /// The state of one owner for one lock.
  struct Participant {
    Lock* lock = nullptr;
    SharedHold* last = nullptr;  // the owner's latest hold of any lock
    std::optional<LockEvent> request{};
    std::size_t depth = 0;  // open holds, counted only while the lock is irregular
    bool has_acquired = false;
    bool was_refused = false;
  };

  bool is_supported(const LockEvent& event);
  bool has_self_contained_names(const LockEvent& event);
  Participant* participant_of(const LockEvent& event);
  static bool is_repeated_release(const LockEvent& event, const Participant& participant);
  static bool is_regular(const LockEvent& event, const Participant& participant);
  void acquire(LockEvent event, Participant& participant);
  void release(LockEvent event, Participant& participant);
  void refuse(LockEvent event, Participant& participant);
  void keep_irregular(LockEvent event, Participant& participant);
  void set_last_hold(Participant& participant, const SharedHold& hold);
  void update_closest_pair(Lock& lock, const LockEvent& acquisition);
  void keep(Hold& hold);
  void keep_request(Participant& participant);
  void drop(SharedHold& hold);

  std::deque<Lock> locks_;
  std::unordered_map<std::string, Lock*> lock_names_;
  std::unordered_map<std::string, Participant> participants_;  // by host, worker, thread and lock
  std::unordered_map<std::string, SharedHold> last_holds_;     // by owner
  std::map<std::string, std::string> reporting_host_;  // by owner: the only host that logs about it
  std::string lookup_key_;                             // reused to avoid allocations
  std::vector<LockEvent> kept_;
  OmittedCounts left_out_;
  std::optional<bool> zoned_{};
  std::optional<bool> named_{};  // whether lines name their locks
  std::pair<SharedHold, SharedHold> closest_{};
  std::size_t closest_byte_ = 0;  // first_byte of the closest pair's lock
  Duration gap_ = Duration::max();
};

}  // namespace lockstep
