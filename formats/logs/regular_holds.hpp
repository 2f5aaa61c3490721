#pragma once
// Of a long log, the events without which the answer would be another. Who takes a free lock and
// lets go of it, as it did before, is counted and left out.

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

/// What was left out would have been so much of a history.
struct LeftOut {
  std::size_t events = 0;
  std::size_t operations = 0;
  std::size_t holds = 0;
};

/// Kept are the first hold of each lock by each owner, the two holds that came nearest to each
/// other, and whatever is out of the ordinary, with what was done with that lock before and after.
class RegularHolds {
 public:
  /// The next event of the log. False where nothing can be left out: times must be whole dates in
  /// one zone, names must not hang on those beside them
  /// (formats/logs/heuristics/name_resolution.hpp), and who takes a lock must have let go of it
  /// before.
  bool add(LockEvent event);

  /// The events that are kept, in the order of their lines. Nothing where somebody took a lock that
  /// another never let go of: how long that was held, all lines say together. Nothing is added
  /// behind this.
  std::optional<std::vector<LockEvent>> kept();
  const LeftOut& left_out() const { return left_out_; }

 private:
  struct Party;
  /// All that an owner said of it, from asking to letting go.
  struct Hold {
    std::vector<LockEvent> events{};
    WorldTime end{};
    bool stays = false;
  };
  using SharedHold = std::shared_ptr<Hold>;

  struct Lock {
    std::size_t first_byte = 0;
    SharedHold now{};
    SharedHold before{};
    Party* holder = nullptr;  // of `now`
    Party* holder_before = nullptr;
    WorldTime latest{};
    WorldTime left_out_until{};
    std::size_t open = 0;     // holds, while something is out of the ordinary
    bool rough = false;       // it is
    bool next_stays = false;  // it was
  };
  /// An owner and a lock.
  struct Party {
    Lock* lock = nullptr;
    SharedHold* last = nullptr;  // of this owner, whatever the lock: the last that is known of it
    std::optional<LockEvent> ask{};
    std::size_t depth = 0;  // of its holds, while something is out of the ordinary
    bool took = false;
    bool was_refused = false;
  };

  bool is_plain(const LockEvent& event);
  bool is_known_by_itself(const LockEvent& event);
  Party* party_of(const LockEvent& event);
  static bool is_said_again(const LockEvent& event, const Party& party);
  static bool is_regular(const LockEvent& event, const Party& party);
  void take(LockEvent event, Party& party);
  void release(LockEvent event, Party& party);
  void refuse(LockEvent event, Party& party);
  void keep_roughly(LockEvent event, Party& party);
  void hear(Party& party, const SharedHold& hold);
  void compare(Lock& lock, const LockEvent& take);
  void keep(Hold& hold);
  void keep_ask(Party& party);
  void leave_out(SharedHold& hold);

  std::deque<Lock> locks_;
  std::unordered_map<std::string, Lock*> lock_names_;
  std::unordered_map<std::string, Party> parties_;          // by host, worker, thread and lock
  std::unordered_map<std::string, SharedHold> last_holds_;  // by owner
  std::map<std::string, std::string> tellers_;  // by owner, the only host that tells of it
  std::string name_;                            // that is looked for
  std::vector<LockEvent> kept_;
  LeftOut left_out_;
  std::optional<bool> zoned_{};
  std::optional<bool> named_{};  // do lines name their locks?
  std::pair<SharedHold, SharedHold> closest_{};
  std::size_t closest_byte_ = 0;  // the first of that lock
  Duration gap_ = Duration::max();
};

}  // namespace lockstep
