#include "harness/assess/plan/rivals.hpp"

#include <algorithm>
#include <map>

#include "checker/usage/lock_use.hpp"
#include "core/without_ids.hpp"
#include "harness/assess/status/grant_evidence.hpp"

namespace lockstep::assess {
namespace {

/// How the nodes use one lock, table or key.
struct SharedData {
  struct User {
    WorldTime last{};
    Duration longest_gap{};
  };
  std::map<std::string, User> users;
  bool is_written = false;

  void add(const Event& event) {
    User& user = users.try_emplace(event.client, User{event.sent}).first->second;
    user.longest_gap =
        std::max(user.longest_gap, event.sent - std::exchange(user.last, event.sent));
    is_written |= may_change(event);
  }

  /// The time in which a second node comes by, whichever the first is. Zero if none does.
  Duration period() const {
    std::vector<Duration> gaps;
    for (const auto& [node, user] : users) {
      if (user.longest_gap > 0s) gaps.push_back(user.longest_gap);
    }
    std::ranges::sort(gaps);
    return is_written && gaps.size() > 1 ? gaps[1] : 0s;
  }
};

}  // namespace

void find_rivals(const Record& record, std::vector<Point>& points) {
  const EventLog& log = *record.events;
  std::map<std::string, SharedData> shared;
  for (const Event& event : log.events) {
    if (!log.is_from_application(event) || is_preamble(event) || event.sent > record.healed_at)
      continue;
    for (const std::string& object : data_of(event)) shared[object].add(event);
  }
  std::map<std::string, std::set<std::string>> data;  // by point
  for (const PointVisit& visit : log.visits) {
    if (visit.event) data[visit.point].merge(data_of(log.events[*visit.event]));
  }
  std::set<std::string> locks;
  for (const ObservedGrant* grant : guarding_grants(record)) locks.insert(without_ids(grant->key));
  const std::set<std::string> clients(record.processes.begin(), record.processes.end());
  for (Point& point : points) {
    Rivalry& rivalry = point.rivalry;
    rivalry.is_about_reported_hold =
        point.is_in_hold && reports_holds(record) && clients.size() > 1;
    if (point.is_in_hold) data[point.name].insert(locks.begin(), locks.end());
    for (const std::string& object : data[point.name]) {
      const Duration period = shared[object].period();
      if (period == 0s) continue;
      rivalry.period = rivalry.data.empty() ? period : std::min(rivalry.period, period);
      rivalry.data.insert(object);
    }
    rivalry.is_about_reported_hold |= !rivalry.data.empty() && reports_holds(record);
    if (rivalry.period == 0s) rivalry.period = point.longest_gap;
  }
}

}  // namespace lockstep::assess
