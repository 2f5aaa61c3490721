// Turns a conflict between two units into the facts and marks of a cause.
#include <algorithm>

#include "checker/work/rows.hpp"
#include "core/sqlite_event.hpp"
#include "findings/diagnosis/cause/cause.hpp"
#include "formats/protocols/sql_lookup.hpp"

namespace lockstep {
namespace {

/// The key of a lookup that both units made, and whose values both then inserted. Empty if the
/// events do not show such a key.
std::string inserted_key_of(const Conflict& conflict) {
  const Touch& read = *conflict.out.earlier;
  const protocols::LookupKey key = protocols::key_of_lookup(*read.event);
  const auto is_inserted = [&](const Field& field) {
    return has_field(conflict.back.later->access->values, field, true);
  };
  return is_same_request(*read.event, *conflict.back.earlier->event) && !key.parts.empty() &&
                 std::ranges::all_of(read.access->where, is_inserted)
             ? key.text()
             : "";
}

Stores stores_of(const Conflict& conflict) {
  const Touch& read = *conflict.out.earlier;
  const Touch& last = *conflict.back.later;
  if (read.event->protocol == Protocol::mongodb && read.store == last.store) return Stores::mongodb;
  if (is_sqlite(*read.event) && read.store == last.store) return Stores::sqlite;
  if (!is_sql(read.event->protocol))
    return read.event->protocol == Protocol::redis && read.store == last.store ? Stores::redis
                                                                               : Stores::other;
  if (last.access->kind == DataAccess::Kind::take) return Stores::message_then_sql;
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
