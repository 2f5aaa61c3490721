#pragma once
// Sends recorded requests again, each of which is a load, and finds the few earlier ones that each
// needs. docs/decisions/0039-recorded-loads.md has the method.

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/directed/races/state_search.hpp"

namespace lockstep::directed {

/// What earlier searches have found, by a request's number and by what it did.
using KnownStates = std::map<std::string, LoadNumbers>;

/// What happens if a request is sent several times.
struct RepeatResults {
  bool have_effect = true;  // The second changes as much as the first.
  /// If it succeeds a few times and is then refused: how often, and with which status.
  std::optional<std::pair<std::size_t, int>> limit{};
};

class Replay {
 public:
  /// `busy` is a run without faults, which shows the workers.
  Replay(const Outcome& busy, Experiments& fresh);

  /// `groups` has the receiver of each load.
  void use(RecordedRequests recorded, std::map<std::size_t, std::string> groups);

  /// One result for each load; none if `obstacle` says why.
  std::vector<ReplayedRequest> send_all(const LoadNumbers& loads);
  /// Sends the first requests with another seed, and sets ReplayedResponse::varying.
  void find_varying_terms(const LoadNumbers& loads, std::vector<ReplayedRequest>& replayed);
  /// Whether the programs change data while or after they serve these requests.
  bool leads_to_change(const LoadNumbers& loads, const NeedHints& hints);

  /// How much the request after only those others is like `recorded`. If one of `wanted` is refused
  /// there, the request may have lost its session.
  Likeness likeness(const LoadNumbers& state, std::size_t load, const ReplayedRequest& recorded,
                    const LoadNumbers& wanted);
  /// Whether the request has its full effect there, and all of `wanted` succeed.
  bool has_effect_after(const LoadNumbers& state, std::size_t load, const ReplayedRequest& recorded,
                        const LoadNumbers& wanted);
  /// Returns nothing if no state gives the request its status and its changes.
  std::optional<LoadNumbers> smallest_state(std::size_t load, const ReplayedRequest& recorded,
                                            const NeedHints& hints);
  RepeatResults repeats_of(LoadNumbers state, std::size_t load);

  Duration late_work{};  // see Order
  std::string obstacle;
  bool has_seen_lock = false;
  /// The programs have used SQLite or no store at all, and no SQL server.
  bool ignores_sql_servers = false;
  RequestHistory history;
  KnownStates known_states;  // Each is tried first, and `smallest_state` adds to them.

 private:
  /// One for each test, or one for a whole visit. It ends at the first that has no data.
  std::vector<Outcome> run_paths(const LoadNumbers& loads, Experiments& runs,
                                 bool has_other_timing);
  /// Empty if a run has no data.
  std::vector<ReplayedRequest> requests_in_all(const std::vector<Outcome>& outcomes);
  Order order_of(const LoadNumbers& loads, std::size_t uncompared) const;
  Outcome run(const Order& order, bool is_fresh = false);
  Outcome run_after(LoadNumbers state, std::size_t load, bool is_fresh = false);
  /// Empty if the run has no data.
  std::vector<ReplayedRequest> requests_in(const Outcome& outcome);
  Likeness likeness_in(const Outcome& outcome, const ReplayedRequest& recorded,
                       const LoadNumbers& wanted);

  Experiments& fresh_;
  std::unique_ptr<Experiments> batch_;
  Scenario setup_;
  std::map<std::string, std::string> loops_;
  std::map<std::size_t, std::string> groups_;
  Background background_;
  std::set<std::string> written_;
  LoadNumbers latest_state_;  // which the next request often needs too
};

}  // namespace lockstep::directed
