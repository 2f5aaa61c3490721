#include "checker/work/dependencies.hpp"

#include <algorithm>
#include <boost/graph/adjacency_list.hpp>
#include <boost/graph/breadth_first_search.hpp>
#include <span>

#include "checker/work/rows.hpp"
#include "core/row_stores.hpp"

namespace lockstep {
namespace {

using TouchKind = DataAccess::Kind;
using EdgeKind = Dependency::Kind;

/// Of a unit's reads, and of its writes. A client may poll without end.
constexpr std::size_t most_touches = 400;

std::span<const Touch> last_of(const std::vector<Touch>& touches) {
  return std::span(touches).last(std::min(touches.size(), most_touches));
}

/// An ORM may save a whole row to change only its timestamp.
bool stores_what_was_read(const Touch& read, const Touch& write) {
  const EventResult& result = read.event->result;
  const auto is_unchanged = [&](const Field& field) {
    for (std::size_t i = 0; i < std::min(result.columns.size(), result.rows.front().size()); ++i) {
      if (result.columns[i] == field.name && result.rows.front()[i].bytes == field.value.bytes)
        return !field.is_relative;
    }
    return field.time.has_value();
  };
  return has_rows(write.event->protocol) && write.access->kind == TouchKind::overwrite &&
         result.rows.size() == 1 && write.access->values.size() > 1 &&
         std::ranges::all_of(write.access->values, is_unchanged);
}

/// Two plain inserts commute. An item that is taken from a queue was pushed before, if only just.
bool depends(const Touch& earlier, const Touch& later, EdgeKind kind) {
  if (!may_meet(earlier, later)) return false;
  const auto only_inserts = [](const Touch& one) {
    return one.access->kind == TouchKind::create && has_rows(one.event->protocol);
  };
  if (kind == EdgeKind::write_write && only_inserts(later)) return false;
  if (kind == EdgeKind::write_miss &&
      (!has_rows(later.event->protocol) || later.access->kind != TouchKind::remove))
    return false;
  if (kind == EdgeKind::read_write && stores_what_was_read(earlier, later)) return false;
  if (kind == EdgeKind::read_write && earlier.access->kind == TouchKind::take) return false;
  if (kind == EdgeKind::write_read && later.access->kind == TouchKind::take)
    return earlier.event->sent < later.at;
  return earlier.at < later.at;
}

}  // namespace

std::vector<Dependency> dependencies_among(const std::vector<const Unit*>& units, bool of_locks) {
  using Touches = std::vector<Touch> Unit::*;
  // A write that found nothing has a place in the order too, as a DEL of a missing cache entry has.
  constexpr std::tuple<EdgeKind, Touches, Touches> kinds[] = {
      {EdgeKind::read_write, &Unit::reads, &Unit::writes},
      {EdgeKind::write_write, &Unit::writes, &Unit::writes},
      {EdgeKind::write_write, &Unit::misses, &Unit::writes},
      {EdgeKind::write_read, &Unit::writes, &Unit::reads},
      {EdgeKind::write_miss, &Unit::writes, &Unit::misses}};
  std::vector<Dependency> edges;
  const auto add_edges = [&](const Unit& from, const Unit& to) {
    for (const auto& [kind, first, second] : kinds) {
      for (const Touch& earlier : last_of(from.*first)) {
        for (const Touch& later : last_of(to.*second)) {
          if ((of_locks || !earlier.is_locking) && depends(earlier, later, kind))
            edges.push_back({kind, &from, &to, &earlier, &later});
        }
      }
    }
  };
  for (const Unit* from : units) {
    for (const Unit* to : units) {
      if (from != to) add_edges(*from, *to);
    }
  }
  return edges;
}

std::vector<const Unit*> cycle_through(const Unit& start, const std::vector<Dependency>& edges) {
  // The start has a second vertex for its incoming edges, which turns the cycle into a path.
  std::vector<const Unit*> units{&start, nullptr};
  const auto vertex_of = [&](const Unit* unit) {
    if (std::ranges::count(units, unit) == 0) units.push_back(unit);
    return static_cast<std::size_t>(std::ranges::find(units, unit) - units.begin());
  };
  boost::adjacency_list<> graph(units.size());
  for (const Dependency& edge : edges) {
    const std::size_t from = vertex_of(edge.from);
    boost::add_edge(from, edge.to == &start ? 1 : vertex_of(edge.to), graph);
  }
  std::vector<std::size_t> previous(units.size(), 1);
  std::vector<boost::default_color_type> colors(units.size());
  boost::breadth_first_search(graph, 0,
                              boost::visitor(boost::make_bfs_visitor(boost::record_predecessors(
                                                 previous.data(), boost::on_tree_edge())))
                                  .color_map(colors.data()));
  std::vector<const Unit*> cycle;
  for (std::size_t vertex = previous[1]; vertex != 1; vertex = previous[vertex])
    cycle.insert(cycle.begin(), units[vertex]);
  return cycle;
}

}  // namespace lockstep
