#pragma once
// A streaming mutual exclusion checker. It compares each finished hold with its neighbors and then
// discards it, so its memory use depends on the open holds and not on the history's length.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checker/hash_index.hpp"
#include "checker/overlaps.hpp"
#include "core/history.hpp"

namespace lockstep {

/// An operation that the result refers to: an acquire's response, or a release's invocation.
struct ToldOperation {
  std::string lock{};
  std::string owner{};  // Op::owner
  std::int64_t process = 0;
  WorldTime time{};
  std::uint64_t at = 0;  // the `at` that was passed to RunningHolds::add
  bool release = false;
};

/// The result for the whole history.
struct RunningAnswer {
  std::vector<ToldOperation> told{};  // in history order
  Holdings holdings{};                // its operation indices refer to `told`
  std::size_t events = 0;
  std::size_t operations = 0;
  std::size_t processes = 0;
  std::size_t locks = 0;  // the locks with an operation that did not fail
  WorldTime first{};      // the earliest and the latest timestamp
  WorldTime last{};
};

/// Gives the same result for an owner-mutex history as checker/model.hpp and checker/overlaps.hpp.
/// It gives up if an owner releases a lock that it does not hold or acquires it twice, if time goes
/// backward, or if a response has no invocation. The caller must then check the whole history.
class RunningHolds {
 public:
  /// Whether both processes use the same clock.
  using OneClock = std::function<bool(std::int64_t, std::int64_t)>;

  explicit RunningHolds(OneClock one_clock) : one_clock_(std::move(one_clock)) {}

  /// Adds the next event, which belongs to an acquire or else to a release. `at` identifies it for
  /// the caller. Returns false if the checker gives up.
  bool add(const Op& op, bool acquire, std::uint64_t at);

  /// Call this after the last event. The history is violated if and only if the result has
  /// overlaps. Returns nothing if the checker gives up.
  std::optional<RunningAnswer> end();

 private:
  struct Hold {
    std::string owner{};  // Op::owner; if empty, the process is the owner
    std::int64_t process = 0;
    std::uint64_t from = 0;  // as in CertainHold
    std::uint64_t to = forever;
    WorldTime taken{};
    WorldTime let_go{};
    std::uint64_t taken_at = 0;
    std::uint64_t let_go_at = 0;
    bool doubtful = false;  // an earlier release with an unknown result may end this hold

    bool is_of(std::string_view name, std::int64_t by) const {
      return owner == name && (!owner.empty() || process == by);
    }
  };
  struct Lock {
    std::string name{};
    std::uint64_t called = 0;       // the position of the first invocation
    std::uint64_t first = forever;  // the same, ignoring operations that failed
    std::uint64_t acquires = 0;
    std::size_t holds = 0;
    std::size_t open = 0;         // the unreleased holds in `at_hand`
    std::vector<Hold> at_hand{};  // the holds since the lock was last free
    std::optional<Hold> before{};
    /// The owners that have a release with an unknown result. Unnamed owners are identified by
    /// their process.
    std::set<std::pair<std::string, std::int64_t>> doubtful{};
  };
  /// The latest invocation of a process.
  struct Call {
    bool seen = false;
    bool open = false;
    bool acquire = false;
    bool named = false;  // the invocation names the owner
    std::uint32_t lock = 0;
    std::uint64_t place = 0;
    std::uint64_t acquires = 0;  // Lock::acquires at the time of the invocation
    WorldTime time{};
    std::string owner{};
  };
  struct Found {
    std::uint32_t lock = 0;
    Hold earlier{};
    Hold later{};
    Overlap overlap{};  // only the times are set
  };
  struct Closest {
    std::uint32_t lock = 0;
    Hold before{};
    Hold after{};
    Duration gap{};
  };

  Call& call_of(std::int64_t process);
  std::uint32_t lock_of(const std::string& key);
  bool begins(const Op& op, Call& call, bool acquire, std::uint64_t at);
  bool ends(const Op& op, Call& call, std::uint64_t at);
  bool takes(const Op& op, const Call& call, Lock& lock, std::uint64_t at);
  static bool reopens(const Call& call, Lock& lock);
  static bool loses(const std::string& owner, std::int64_t process, Lock& lock);
  static bool are_certain(const Lock& lock, const std::string& owner, std::int64_t process);
  void pass(std::uint32_t number);
  void find_overlaps(std::uint32_t number);
  void find_closest(std::uint32_t number, const Hold& before, const Hold& hold);
  bool end_calls();
  std::vector<const Found*> listed() const;
  void tell(RunningAnswer& answer) const;

  OneClock one_clock_;
  std::deque<Lock> locks_;
  HashIndex lock_index_;
  std::uint32_t last_lock_ = 0;
  std::vector<Call> calls_;                 // indexed by process, for small numbers
  std::map<std::int64_t, Call> far_calls_;  // for all other processes
  std::vector<Found> overlaps_;
  std::optional<Closest> closest_{};
  /// Any one lock and hold, to report if there is neither an overlap nor a handover.
  std::optional<std::pair<std::uint32_t, Hold>> some_{};
  bool tied_ = false;        // two locks tie for the closest handover
  bool disordered_ = false;  // the first operation on some lock failed
  std::uint64_t events_ = 0;
  std::size_t operations_ = 0;
  std::size_t processes_ = 0;
  WorldTime latest_{};       // the latest nonzero timestamp
  WorldTime known_until_{};  // the time of the latest lock operation
  WorldTime first_ = WorldTime::max();
  WorldTime last_ = WorldTime::min();
};

}  // namespace lockstep
