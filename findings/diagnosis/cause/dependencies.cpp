#include "findings/diagnosis/cause/dependencies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/graph/adjacency_list.hpp>
#include <boost/graph/breadth_first_search.hpp>
#include <span>

#include "core/row_stores.hpp"
#include "core/sqlite_event.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep {
namespace {

using TouchKind = DataAccess::Kind;

using EdgeKind = Dependency::Kind;

/// Of a unit's reads, and of its writes. A client may poll without end.
constexpr std::size_t most_touches = 400;

std::span<const Touch> last_of(const std::vector<Touch>& touches) {
  return std::span(touches).last(std::min(touches.size(), most_touches));
}

/// The columns that identify the rows of an access.
const std::vector<Field>& key_of(const DataAccess& access) {
  return access.kind == TouchKind::create ? access.values : access.where;
}

bool has_field(const std::vector<Field>& fields, const Field& field, bool with_value) {
  return std::ranges::any_of(fields, [&](const Field& one) {
    return one.name == field.name &&
           (!with_value || one.value.is_null() || one.value.bytes == field.value.bytes);
  });
}

/// Whether `one` selects by a column in which the rows of `other` have another value throughout.
bool excludes(const DataAccess& one, const DataAccess& other) {
  return std::ranges::any_of(one.where, [&](const Field& field) {
    return has_field(key_of(other), field, false) && !has_field(key_of(other), field, true) &&
           !has_field(other.values, field, true) && !has_field(one.values, field, false);
  });
}

bool is_same_request(const Event& one, const Event& other) {
  return one.statement == other.statement &&
         std::ranges::equal(one.parameters, other.parameters, {}, &Datum::bytes, &Datum::bytes);
}

/// Only the table's schema may know the key of such a statement.
bool is_upsert_without_key(const Touch& write) {
  return write.event->name == "INSERT" && write.access->kind == TouchKind::overwrite &&
         write.access->where.empty();
}

/// Whether they certainly concern the same key or row.
bool share_row(const Touch& one, const Touch& other) {
  if (!may_meet(one, other)) return false;
  if (!has_rows(one.event->protocol)) return true;
  const DataAccess& first = *one.access;
  const DataAccess& second = *other.access;
  if (first.kind == TouchKind::create || second.kind == TouchKind::create) return false;
  if (!first.is_conditional && !second.is_conditional) return true;
  if (is_upsert_without_key(one)) return is_same_request(*one.event, *other.event);
  return std::ranges::any_of(
      first.where, [&](const Field& field) { return has_field(second.where, field, true); });
}

/// A count of zero is no row either.
bool found_nothing(const Touch& read) {
  if (read.event->action == Event::Action::write || !read.access->has_effect) return true;
  const auto& rows = read.event->result.rows;
  return rows.size() == 1 && rows[0].size() == 1 &&
         (rows[0][0].bytes == "0" || rows[0][0].bytes == "f");
}

bool overwrites(const Touch& write, const Touch& earlier) {
  if (is_sqlite(*write.event)) return false;  // The two commits may have changed different rows.
  const std::vector<Field>& values = write.access->values;
  return write.access->kind == TouchKind::overwrite &&
         (!has_rows(write.event->protocol) || std::ranges::any_of(values, [&](const Field& field) {
           return !field.is_relative && !field.time &&
                  has_field(earlier.access->values, field, false);
         }));
}

/// Whether a column that the write sets is in the result, perhaps with its table as a prefix.
bool returns_written_column(const Touch& read, const Touch& write) {
  return !has_rows(read.event->protocol) ||
         std::ranges::any_of(write.access->values, [&](const Field& field) {
           return std::ranges::any_of(read.event->result.columns, [&](const std::string& column) {
             return protocols::to_lower(column).ends_with(protocols::to_lower(field.name));
           });
         });
}

bool loses_write(const Dependency& out, const Dependency& back) {
  const Touch& write = *back.later;
  const bool erases = write.access->kind == TouchKind::remove &&
                      out.later->access->kind != TouchKind::remove &&
                      !has_rows(write.event->protocol);
  return out.later == back.earlier && share_row(*out.later, write) &&
         returns_written_column(*out.earlier, *out.later) &&
         (erases || overwrites(write, *out.later));
}

bool fills_cache(const Dependency& out, const Dependency& back) {
  const TouchKind kind = back.later->access->kind;
  return has_rows(out.earlier->event->protocol) && back.later->event->protocol == Protocol::redis &&
         (kind == TouchKind::overwrite || kind == TouchKind::create);
}

bool inserts_twice(const Dependency& out, const Dependency& back) {
  return out.later->access->kind == TouchKind::create &&
         back.later->access->kind == TouchKind::create &&
         out.later->object() == back.later->object() && found_nothing(*out.earlier) &&
         found_nothing(*back.earlier);
}

/// A check is stale only if the change that it missed came before the write that relies on it.
bool acts_on_stale_check(const Dependency& out, const Dependency& back) {
  return share_row(*back.earlier, *back.later) && out.later->at <= back.later->at;
}

/// The rival's write is gone, so it does not matter what the rival had read for it.
bool replaces_later_write(const Dependency&, const Dependency& back) {
  return share_row(*back.earlier, *back.later) && overwrites(*back.later, *back.earlier);
}

bool writes_other_rows(const Dependency& out, const Dependency& back) {
  return !share_row(*out.later, *back.later) &&
         !(is_upsert_without_key(*out.later) && may_meet(*out.later, *back.later));
}

/// Both found the row, and the second to delete it found it gone.
bool deletes_twice(const Dependency& out, const Dependency& back) {
  return out.later == back.earlier && has_rows(out.later->event->protocol) &&
         out.later->access->kind == TouchKind::remove && !found_nothing(*out.earlier) &&
         back.later->access->kind == TouchKind::remove && !back.later->access->has_effect &&
         (share_row(*out.later, *back.later) ||
          is_same_request(*out.later->event, *back.later->event));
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

/// The columns of a lookup that both units made, and whose values both then inserted. A range or a
/// pattern has no unique index. Empty if the events do not show such a key.
std::string inserted_key_of(const Conflict& conflict) {
  const Touch& read = *conflict.out.earlier;
  const DataAccess& lookup = *read.access;
  const std::string text = protocols::to_lower(read.event->statement);
  const auto has_operator = [&](std::string_view one) {
    return text.find(one) != std::string::npos;
  };
  constexpr std::string_view inexact[] = {" < ",  " > ",   "<=",        ">=",     "<>",
                                          "!=",   "&&",    " between ", " like ", " overlaps ",
                                          " or ", " not ", " join "};
  if (!is_same_request(*read.event, *conflict.back.earlier->event) ||
      std::ranges::any_of(inexact, has_operator) || read.event->action != Event::Action::read)
    return "";
  std::vector<std::string> columns;
  for (const Field& field : lookup.where) {
    if (!has_field(conflict.back.later->access->values, field, true)) return "";
    columns.push_back(field.name);
  }
  if (lookup.has_other_condition) return "the value that the lookup compares";
  return columns.empty() ? "" : fmt::format("({})", fmt::join(columns, ", "));
}

bool is_any_cycle(const Dependency&, const Dependency&) {
  return true;
}

struct CycleName {
  Anomaly anomaly;
  EdgeKind out;
  EdgeKind back;
  bool (*fits)(const Dependency& out, const Dependency& back);
};

constexpr CycleName cycle_names[] = {
    {Anomaly::double_use, EdgeKind::read_write, EdgeKind::write_miss, deletes_twice},
    {Anomaly::lost_update, EdgeKind::read_write, EdgeKind::write_write, loses_write},
    {Anomaly::double_insert, EdgeKind::read_write, EdgeKind::read_write, inserts_twice},
    {Anomaly::stale_cache, EdgeKind::read_write, EdgeKind::write_write, fills_cache},
    {Anomaly::check_then_act, EdgeKind::read_write, EdgeKind::write_write, acts_on_stale_check},
    {Anomaly::write_skew, EdgeKind::read_write, EdgeKind::read_write, writes_other_rows},
    {Anomaly::write_order, EdgeKind::write_write, EdgeKind::write_write, replaces_later_write},
    {Anomaly::read_skew, EdgeKind::read_write, EdgeKind::write_read, is_any_cycle},
    {Anomaly::write_order, EdgeKind::write_write, EdgeKind::write_write, is_any_cycle}};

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

Stores stores_of(const Conflict& conflict) {
  const Touch& read = *conflict.out.earlier;
  const Touch& last = *conflict.back.later;
  if (read.event->protocol == Protocol::mongodb && read.store == last.store) return Stores::mongodb;
  if (is_sqlite(*read.event) && read.store == last.store) return Stores::sqlite;
  if (!is_sql(read.event->protocol))
    return read.event->protocol == Protocol::redis && read.store == last.store ? Stores::redis
                                                                               : Stores::other;
  if (last.access->kind == TouchKind::take) return Stores::message_then_sql;
  if (read.store != last.store) return Stores::other;
  if (conflict.anomaly == Anomaly::read_skew) {
    const bool was_atomic =
        conflict.back.earlier->event->committed_by == conflict.out.later->event->committed_by;
    return was_atomic ? Stores::sql : Stores::other;
  }
  const bool has_row = read.event->action == Event::Action::read && read.access->has_effect &&
                       share_row(read, *conflict.out.later);
  return has_row ? Stores::sql_row : Stores::sql;
}

}  // namespace

bool may_meet(const Touch& one, const Touch& other) {
  if (one.object() != other.object() || one.store != other.store) return false;
  const DataAccess& first = *one.access;
  const DataAccess& second = *other.access;
  if (has_rows(one.event->protocol)) return !excludes(first, second) && !excludes(second, first);
  // The fields of a Redis hash.
  return first.where.empty() || second.where.empty() ||
         std::ranges::any_of(first.where, [&](const Field& field) {
           return has_field(second.where, field, false);
         });
}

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

std::vector<Conflict> conflicts_in(const std::vector<Dependency>& edges) {
  constexpr std::size_t most_conflicts = 2000;
  std::vector<Conflict> found;
  for (const CycleName& name : cycle_names) {
    for (const Dependency& out : edges) {
      if (out.kind != name.out || found.size() > most_conflicts) continue;
      for (const Dependency& back : edges) {
        const bool closes = back.kind == name.back && back.from == out.to && back.to == out.from;
        const bool is_in_order = back.kind != EdgeKind::write_write ||
                                 out.earlier->event->index <= back.later->event->index;
        if (closes && is_in_order && name.fits(out, back))
          found.push_back({name.anomaly, out, back});
      }
    }
  }
  return found;
}

bool has_read_again(const Conflict& conflict) {
  return std::ranges::any_of(conflict.out.from->reads, [&](const Touch& read) {
    return may_meet(read, *conflict.out.later) && read.at > conflict.out.later->at &&
           read.event->index < conflict.back.later->event->index;
  });
}

Cause cause_of(const Conflict& conflict) {
  const Touch& first = *conflict.out.earlier;
  const Touch& last = *conflict.back.later;
  Cause cause{.anomaly = conflict.anomaly,
              .stores = stores_of(conflict),
              .units = {conflict.out.from, conflict.out.to},
              .facts = {{"object", first.object()}, {"target", last.object()}}};
  if (cause.stores == Stores::sqlite && conflict.anomaly == Anomaly::check_then_act)
    cause.anomaly = Anomaly::file_race;
  if (conflict.anomaly == Anomaly::double_insert && cause.stores == Stores::sql) {
    cause.facts["key"] = inserted_key_of(conflict);
    if (!cause.facts["key"].empty()) cause.stores = Stores::sql_key;
  }
  cause.facts["either"] = first.object();
  if (last.object() != first.object()) cause.facts["either"] += " or " + last.object();
  for (const Touch& read : conflict.out.to->reads) {
    if (read.event->shape == first.event->shape && may_meet(read, first)) cause.marks[read.event];
  }
  for (const Touch& read : conflict.out.from->reads) {
    if (read.at > first.at && read.at < conflict.out.later->at &&
        may_meet(read, *conflict.out.later))
      cause.marks[read.event];
  }
  for (const Touch* touch : {conflict.out.later, conflict.back.earlier}) cause.marks[touch->event];
  cause.marks[first.event] = first.access->writes() ? "" : "stale";
  cause.marks[last.event] = conflict.anomaly == Anomaly::lost_update     ? "update lost"
                            : conflict.anomaly == Anomaly::double_insert ? "twice"
                            : conflict.anomaly == Anomaly::double_use    ? "no row"
                            : conflict.anomaly == Anomaly::read_skew     ? "newer"
                                                                         : "too late";
  return cause;
}

}  // namespace lockstep
