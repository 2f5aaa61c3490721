#include "harness/assess/plan/symmetry.hpp"

#include <algorithm>
#include <map>
#include <ranges>

namespace lockstep::assess {
namespace {

constexpr std::size_t smallest_broadcast = 3;

/// In rising order of importance.
enum class Position : std::uint8_t { between, before_majority, after_majority, in_no_broadcast };

Position position_after(std::size_t sent, std::size_t servers) {
  if (servers < smallest_broadcast) return Position::in_no_broadcast;
  if (sent == servers / 2 + 1) return Position::after_majority;
  return sent == 0 || sent == servers / 2 ? Position::before_majority : Position::between;
}

/// "redis" for the replica "redis-2", and for the nodes of the services "redis-2" and "redis2".
std::string without_number(const std::string& server) {
  return server.substr(0, server.find_last_not_of("0123456789-_") + 1);
}

/// Shards get the same kind of request too, but for different keys.
bool is_copy_for_other_server(const Event& one, const Event& other) {
  return one.server != other.server && without_number(one.server) == without_number(other.server) &&
         one.protocol != Protocol::unknown && one.shape == other.shape &&
         std::ranges::equal(one.accesses, other.accesses, {}, &DataAccess::object,
                            &DataAccess::object);
}

struct Request {
  const PointVisit* visit;
  const Event* event;
};
using Broadcast = std::vector<Request>;

/// A request without copies is a broadcast to one server.
std::vector<Broadcast> broadcasts_in(const Record& record) {
  std::vector<Broadcast> broadcasts;
  std::map<std::string, std::size_t> latest;  // by client
  for (const PointVisit& visit : record.events->visits) {
    if (!visit.event) continue;
    const Event& event = record.events->events[*visit.event];
    const auto is_copy = [&](const Request& one) {
      return is_copy_for_other_server(*one.event, event);
    };
    const auto [own, is_first] = latest.try_emplace(visit.client);
    if (is_first || !std::ranges::all_of(broadcasts[own->second], is_copy)) {
      own->second = broadcasts.size();
      broadcasts.emplace_back();
    }
    broadcasts[own->second].push_back({&visit, &event});
  }
  return broadcasts;
}

/// The most important position at which each point was visited.
std::map<std::string, Position> positions_in(const Record& record) {
  std::map<std::string, Position> positions;
  for (const Broadcast& all : broadcasts_in(record)) {
    for (std::size_t i = 0; i < all.size() && all[i].visit->at <= record.healed_at; ++i) {
      Position& position = positions[all[i].visit->point];
      position = std::max(position, position_after(i, all.size()));
    }
  }
  return positions;
}

std::string request_to_group(const Point& point) {
  return without_number(point.request);  // It ends with the server's name.
}

}  // namespace

void find_mirrored_points(const Record& record, std::vector<Point>& points) {
  const std::map<std::string, Position> positions = positions_in(record);
  std::map<std::string, std::vector<Point*>> twins;
  std::set<std::string> recurring;
  for (Point& point : points) {
    if (point.server.empty() || !point.request.ends_with(point.server) ||
        !positions.contains(point.name))
      continue;
    twins[request_to_group(point) + point.name.substr(point.request.size())].push_back(&point);
    if (point.recurs) recurring.insert(request_to_group(point));
  }
  for (const std::vector<Point*>& all : std::views::values(twins)) {
    for (Point* const point : all) {
      const bool is_rare = !point->recurs && recurring.contains(request_to_group(*point));
      const Position needed = is_rare ? Position::after_majority : Position::before_majority;
      const auto stands_for_it = [&](const Point* other) {
        return positions.at(other->name) >= needed && (other->recurs || !point->recurs);
      };
      point->is_mirrored = !stands_for_it(point) && std::ranges::any_of(all, stands_for_it);
    }
  }
}

void find_ends_of_broadcasts(const Record& record, std::vector<Point>& points) {
  std::map<std::string, std::string> ends;
  for (const Broadcast& all : broadcasts_in(record)) {
    if (all.size() >= smallest_broadcast && all.back().visit->at <= record.healed_at)
      ends[all[all.size() / 2].visit->point] = all.back().visit->point;
  }
  for (Point& point : points) point.end_of_broadcast = ends[point.name];
}

}  // namespace lockstep::assess
