#include "checker/work/rows.hpp"

#include <algorithm>

#include "core/row_stores.hpp"

namespace lockstep {
namespace {

/// Whether `one` selects by a column in which the rows of `other` have another value throughout.
bool excludes(const DataAccess& one, const DataAccess& other) {
  return std::ranges::any_of(one.where, [&](const Field& field) {
    return has_field(row_key_of(other), field, false) &&
           !has_field(row_key_of(other), field, true) && !has_field(other.values, field, true) &&
           !has_field(one.values, field, false);
  });
}

}  // namespace

bool may_meet(const Touch& one, const Touch& other) {
  if (one.object() != other.object() || one.store != other.store) return false;
  const DataAccess& first = *one.access;
  const DataAccess& second = *other.access;
  if (has_rows(one.event->protocol)) return !excludes(first, second) && !excludes(second, first);
  if (is_http_store(one.event->protocol)) return true;
  // The fields of a Redis hash.
  return first.where.empty() || second.where.empty() ||
         std::ranges::any_of(first.where, [&](const Field& field) {
           return has_field(second.where, field, false);
         });
}

bool share_row(const Touch& one, const Touch& other) {
  if (!may_meet(one, other)) return false;
  if (!has_rows(one.event->protocol)) return true;
  const DataAccess& first = *one.access;
  const DataAccess& second = *other.access;
  if (first.kind == DataAccess::Kind::create || second.kind == DataAccess::Kind::create)
    return false;
  if (!first.is_conditional && !second.is_conditional) return true;
  if (is_upsert_without_key(one)) return is_same_request(*one.event, *other.event);
  return std::ranges::any_of(
      first.where, [&](const Field& field) { return has_field(second.where, field, true); });
}

const std::vector<Field>& row_key_of(const DataAccess& access) {
  return access.kind == DataAccess::Kind::create ? access.values : access.where;
}

bool has_field(const std::vector<Field>& fields, const Field& field, bool with_value) {
  return std::ranges::any_of(fields, [&](const Field& one) {
    return one.name == field.name &&
           (!with_value || one.value.is_null() || one.value.bytes == field.value.bytes);
  });
}

bool is_same_request(const Event& one, const Event& other) {
  return one.statement == other.statement &&
         std::ranges::equal(one.parameters, other.parameters, {}, &Datum::bytes, &Datum::bytes);
}

bool is_upsert_without_key(const Touch& write) {
  return write.event->name == "INSERT" && write.access->kind == DataAccess::Kind::overwrite &&
         write.access->where.empty();
}

}  // namespace lockstep
