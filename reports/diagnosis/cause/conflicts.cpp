#include "reports/diagnosis/cause/conflicts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

namespace lockstep::reports {
namespace {

using TouchKind = DataAccess::Kind;

// These keep the search linear in the length of the run.
constexpr std::size_t most_touches = 48;  // of a unit: its last reads, and its last writes
constexpr std::size_t most_rivals = 256;  // the units that begin while one is open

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

/// Whether they certainly concern the same key or row.
bool share_row(const Touch& one, const Touch& other) {
  if (!may_meet(one, other)) return false;
  if (!is_sql(one.event->protocol)) return true;
  const DataAccess& first = *one.access;
  const DataAccess& second = *other.access;
  if (first.kind == TouchKind::create || second.kind == TouchKind::create) return false;
  if (!first.is_conditional && !second.is_conditional) return true;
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
  const std::vector<Field>& values = write.access->values;
  return write.access->kind == TouchKind::overwrite &&
         (!is_sql(write.event->protocol) || std::ranges::any_of(values, [&](const Field& field) {
           return !field.is_relative && !field.time &&
                  has_field(earlier.access->values, field, false);
         }));
}

/// Whether a write with the condition of the read also changed a row that was inserted since.
bool includes_phantom(const Touch& read, const Touch& insert, const Touch& write) {
  const auto same_value = [](const Field& one, const Field& other) {
    return one.name == other.name && one.value.bytes == other.value.bytes;
  };
  return is_sql(write.event->protocol) && insert.access->kind == TouchKind::create &&
         write.access->kind != TouchKind::create &&
         std::ranges::equal(read.access->where, write.access->where, same_value) &&
         write.event->result.row_count > read.event->result.row_count;
}

class CycleFinder {
 public:
  CycleFinder(const Unit& a, const Unit& b, bool of_locks) : a_(a), b_(b), of_locks_(of_locks) {}

  std::vector<Conflict> find() && {
    for (const Touch& missed : last_of(b_.writes)) {
      for (const Touch& read : last_of(a_.reads)) {
        if (precedes(read, missed) && read.access->kind != TouchKind::take)
          close_cycles(read, missed);
      }
      for (const Touch& write : last_of(a_.writes)) {
        const bool both_take =
            write.access->kind == TouchKind::take && missed.access->kind == TouchKind::take;
        if (precedes(write, missed) && (both_take || replaces(missed, write)))
          find_opposite_writes(write, missed);
      }
    }
    return std::move(found_);
  }

 private:
  bool precedes(const Touch& one, const Touch& other) const {
    return one.at < other.at && (of_locks_ || !one.is_locking) && may_meet(one, other);
  }

  static bool replaces(const Touch& write, const Touch& earlier) {
    return share_row(write, earlier) && overwrites(write, earlier);
  }

  /// Whether `a` read the object again, and saw the write, before it went on.
  bool is_corrected(const Touch& missed, const Touch& next) const {
    return std::ranges::any_of(last_of(a_.reads), [&](const Touch& read) {
      return read.at >= missed.at && read.event->index < next.event->index &&
             may_meet(read, missed);
    });
  }

  void close_cycles(const Touch& read, const Touch& missed) {
    const auto add = [&](Anomaly anomaly, const Touch& b_first, const Touch& a_last) {
      found_.push_back({anomaly, &a_, &b_, &read, &missed, &b_first, &a_last});
    };
    for (const Touch& write : last_of(a_.writes)) {
      if (write.event->index < read.event->index) {
        // Each has written before its read, but neither write was committed by then.
        for (const Touch& other : last_of(b_.reads)) {
          const bool is_mutual = precedes(other, write) && other.event->index > missed.event->index;
          if (is_mutual && read.at < write.at && other.at < missed.at && !share_row(missed, write))
            add(Anomaly::write_skew, other, write);
        }
        continue;
      }
      if (is_corrected(missed, write)) continue;
      const bool is_cache =
          write.store != read.store && write.event->protocol == Protocol::redis &&
          (write.access->kind == TouchKind::overwrite || write.access->kind == TouchKind::create);
      for (const std::vector<Touch>* touches : {&b_.writes, &b_.misses}) {
        for (const Touch& earlier : last_of(*touches)) {
          if (!precedes(earlier, write) || !share_row(earlier, write)) continue;
          if (is_cache && read.event->protocol != Protocol::redis) {
            add(Anomaly::stale_cache, earlier, write);
          } else if (touches == &b_.writes) {
            const bool erases = write.access->kind == TouchKind::remove &&
                                missed.access->kind != TouchKind::remove &&
                                !is_sql(write.event->protocol);
            const bool is_lost = &earlier == &missed && (erases || overwrites(write, missed));
            add(is_lost ? Anomaly::lost_update : Anomaly::check_then_act, earlier, write);
          }
        }
      }
      if (precedes(missed, write) && includes_phantom(read, missed, write))
        add(Anomaly::check_then_act, missed, write);
      for (const Touch& other : last_of(b_.reads)) {
        const bool is_mutual = precedes(other, write) && other.event->index <= missed.event->index;
        if (!is_mutual || share_row(missed, write)) continue;
        const bool both_insert =
            write.access->kind == TouchKind::create && missed.access->kind == TouchKind::create &&
            write.object() == read.object() && found_nothing(read) && found_nothing(other);
        add(both_insert ? Anomaly::double_insert : Anomaly::write_skew, other, write);
      }
    }
    for (const Touch& seen : last_of(b_.writes)) {
      for (const Touch& other : last_of(a_.reads)) {
        // A blocked pop gets its item at the instant of the push.
        const bool has_seen = other.access->kind == TouchKind::take
                                  ? may_meet(seen, other) && delivers(other, seen)
                                  : precedes(seen, other);
        if (has_seen && seen.object() != missed.object()) add(Anomaly::read_skew, seen, other);
      }
    }
  }

  static bool delivers(const Touch& take, const Touch& push) {
    const Datum& reply = take.event->result.rows.at(0).at(0);
    return std::ranges::any_of(push.access->values, [&](const Field& item) {
      return item.value.bytes == (reply.items.empty() ? reply : reply.items.back()).bytes;
    });
  }

  void find_opposite_writes(const Touch& first, const Touch& second) {
    for (const Touch& write : last_of(a_.writes)) {
      for (const Touch& earlier : last_of(b_.writes)) {
        const bool is_elsewhere = write.object() != first.object() || write.store != first.store;
        if (is_elsewhere && precedes(earlier, write) && replaces(write, earlier)) {
          found_.push_back({Anomaly::write_order, &a_, &b_, &first, &second, &earlier, &write});
        }
      }
    }
  }

  const Unit& a_;
  const Unit& b_;
  bool of_locks_;
  std::vector<Conflict> found_;
};

Stores stores_of(const Conflict& conflict) {
  const Touch& read = *conflict.a_first;
  const Protocol protocol = read.event->protocol;
  if (conflict.anomaly == Anomaly::read_skew) {
    const bool is_message = conflict.a_last->access->kind == TouchKind::take;
    const bool was_atomic =
        read.store == conflict.a_last->store &&
        conflict.b_first->event->committed_by == conflict.b_write->event->committed_by;
    if (!is_sql(protocol)) return Stores::other;
    return is_message ? Stores::message_then_sql : was_atomic ? Stores::sql : Stores::other;
  }
  if (read.store != conflict.a_last->store || read.access->kind == TouchKind::take)
    return Stores::other;
  if (!is_sql(protocol)) return protocol == Protocol::redis ? Stores::redis : Stores::other;
  if (conflict.anomaly == Anomaly::double_insert) {
    const bool is_key = !read.access->where.empty() && !read.access->has_other_condition;
    return is_key ? Stores::sql_key : Stores::sql;
  }
  const bool has_row = read.event->action == Event::Action::read && read.access->has_effect &&
                       share_row(read, *conflict.b_write);
  return has_row ? Stores::sql_row : Stores::sql;
}

}  // namespace

bool may_meet(const Touch& one, const Touch& other) {
  if (one.object() != other.object() || one.store != other.store) return false;
  const DataAccess& first = *one.access;
  const DataAccess& second = *other.access;
  if (is_sql(one.event->protocol)) return !excludes(first, second) && !excludes(second, first);
  // The fields of a Redis hash.
  return first.where.empty() || second.where.empty() ||
         std::ranges::any_of(first.where, [&](const Field& field) {
           return has_field(second.where, field, false);
         });
}

std::vector<Conflict> conflicts_between(const Unit& a, const Unit& b, bool of_locks) {
  std::vector<Conflict> found = CycleFinder(a, b, of_locks).find();
  std::ranges::copy(CycleFinder(b, a, of_locks).find(), std::back_inserter(found));
  return found;
}

std::vector<Conflict> conflicts_among(const std::vector<Unit>& units, bool of_locks) {
  std::vector<Conflict> found;
  for (std::size_t i = 0; i < units.size(); ++i) {
    const std::size_t end = std::min(units.size(), i + 1 + most_rivals);
    for (std::size_t j = i + 1; j < end && units[j].from <= units[i].to; ++j) {
      std::ranges::copy(conflicts_between(units[i], units[j], of_locks), std::back_inserter(found));
    }
  }
  return found;
}

Cause cause_of(const Conflict& conflict) {
  const Touch& first = *conflict.a_first;
  std::vector<std::string> columns;
  for (const Field& field : first.access->where) columns.push_back(field.name);
  Cause cause{.anomaly = conflict.anomaly,
              .stores = stores_of(conflict),
              .units = {conflict.a, conflict.b},
              .facts = {{"object", first.object()},
                        {"target", conflict.a_last->object()},
                        {"columns", fmt::format("{}", fmt::join(columns, ", "))}}};
  for (const Touch& read : conflict.b->reads) {
    if (read.event->shape == first.event->shape) cause.marks[read.event];
  }
  for (const Touch* touch : {conflict.b_write, conflict.b_first}) cause.marks[touch->event];
  for (const Touch& write : conflict.a->writes) {
    if (may_meet(write, *conflict.b_write)) cause.marks[write.event];
  }
  for (const Touch& miss : conflict.a->misses) {
    if (may_meet(miss, *conflict.b_write)) cause.marks[miss.event] = "no effect";
  }
  cause.marks[first.event] = first.access->writes() ? "" : "stale";
  cause.marks[conflict.a_last->event] = conflict.anomaly == Anomaly::lost_update     ? "update lost"
                                        : conflict.anomaly == Anomaly::double_insert ? "again"
                                        : conflict.anomaly == Anomaly::read_skew     ? "newer"
                                                                                     : "too late";
  return cause;
}

}  // namespace lockstep::reports
