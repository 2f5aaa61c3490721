#include "checker/work/conflicts.hpp"

#include <algorithm>

#include "checker/work/rows.hpp"
#include "core/lower_case.hpp"
#include "core/row_stores.hpp"
#include "core/sqlite_event.hpp"

namespace lockstep {
namespace {

using TouchKind = DataAccess::Kind;
using EdgeKind = Dependency::Kind;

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
             return in_lower_case(column).ends_with(in_lower_case(field.name));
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

}  // namespace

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

}  // namespace lockstep
