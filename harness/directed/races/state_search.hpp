#pragma once
// Finds a small set of earlier requests after which a recorded one does what it did.

#include <functional>
#include <map>
#include <optional>
#include <set>

#include "harness/directed/races/replayed_request.hpp"
#include "harness/directed/races/request_history.hpp"

namespace lockstep::directed {

/// What suggests that a request needs earlier ones. A load without an entry has none.
struct NeedHints {
  std::map<std::size_t, LoadNumbers> certain{};
  /// Those that gave it its cookies. A request may work without them, but then each of two copies
  /// would begin a session of its own.
  std::map<std::size_t, LoadNumbers> session{};
  std::map<std::size_t, LoadNumbers> likely{};
  LoadNumbers with_effect{};  // all requests that may change data or cookies
  std::set<std::size_t> refused{};
  /// For each statement of a test, the first one of its fixtures. Those are kept or left out
  /// together.
  std::map<std::size_t, std::size_t> fixtures{};
};

/// The requests with all that they need, in their order and without `load` itself.
LoadNumbers with_needs(LoadNumbers state, std::size_t load, const NeedHints& hints,
                       bool with_likely);

/// What a request did after some others.
struct StateResult {
  Likeness likeness = Likeness::none;
  std::set<std::size_t> refused{};  // among those others
};

struct StateQuestion {
  std::size_t load = 0;
  const NeedHints& hints;
  const RequestHistory& history;
  LoadNumbers latest_state{};  // that of the previous request, which this one often needs too
  /// Sends the state and the request. If one of `wanted` is refused, it may have lost its session.
  std::function<StateResult(const LoadNumbers& state, const LoadNumbers& wanted, bool is_fresh)>
      send{};
};

/// Returns nothing if no state gives the request its status and its changes.
std::optional<LoadNumbers> find_smallest_state(const StateQuestion& question);

}  // namespace lockstep::directed
