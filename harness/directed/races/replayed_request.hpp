#pragma once
// What a recorded request did in a replay, and how much another replay of it is like that.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/directed/races/replayed_response.hpp"
#include "harness/directed/races/unit_summary.hpp"

namespace lockstep::directed {

struct ReplayedRequest {
  UnitSummary summary{};
  std::string jobs{};                            // the kinds of the jobs that followed it
  std::set<std::string> changed{};               // tables and keys, without IDs
  std::set<std::string> selectors{};             // the values by which its statements select rows
  std::set<std::string> literals{};              // those, and the values that they write
  std::map<std::string, std::string> written{};  // the values that it has written, by their places
  std::map<std::string, std::string> cookies{};  // that it sets; empty for one that it deletes
  ReplayedResponse response{};
  std::string media_type{};  // of that response
  std::string error{};       // the store's latest
  bool empties_table = false;

  bool has_changed_data() const { return !changed.empty() || !summary.changes.empty(); }
  /// It includes a write that matched nothing, and a lock.
  bool may_write() const { return has_changed_data() || summary.footprint.writes(); }
  /// No overlap with a request can matter if it uses no store.
  bool uses_store() const;
};

/// One for each request of the order, from Order::compared_from on.
std::vector<ReplayedRequest> replayed_requests_of(const Outcome& serial,
                                                  const std::set<std::string>& written,
                                                  const Background& background);

/// Each level includes those before it.
enum class Likeness : std::uint8_t {
  none,
  same_status,
  same_changes,
  same_response,  // Only a writer's counts, whose error may still save a session.
  same_data       // It also reads the same tables and keys.
};

Likeness likeness_of(const ReplayedRequest& now, const ReplayedRequest& earlier);

}  // namespace lockstep::directed
