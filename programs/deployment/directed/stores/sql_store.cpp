#include "programs/deployment/directed/stores/sql_store.hpp"

#include "core/sorting.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {

RowChanges net_changes(std::span<const RowChanges> phases) {
  std::map<std::pair<std::size_t, std::string_view>, std::size_t> positions;
  RowChanges net;
  for (const RowChanges& phase : phases) {
    for (const RowChange& change : phase) {
      const auto [known, is_new] = positions.try_emplace({change.table, change.row}, net.size());
      if (is_new) net.push_back({change.table, change.row, 0, change.hash});
      net[known->second].count += change.count;
    }
  }
  std::erase_if(net, [](const RowChange& change) { return change.count == 0; });
  sort_stably_by(net, [](const RowChange& change) { return change.count < 0; });
  return net;
}

Checksums checksums_before(std::span<const RowChanges> phases, Checksums now) {
  for (const RowChanges& phase : phases) {
    for (const RowChange& change : phase) {
      Checksum& checksum = now[change.table];
      if (checksum.rows) *checksum.rows -= change.count;
      if (checksum.hashes) *checksum.hashes -= change.count * change.hash;
    }
  }
  return now;
}

std::set<std::size_t> differing_tables(const Checksums& one, const Checksums& other) {
  std::set<std::size_t> tables;
  const auto add_from = [&](const Checksums& own, const Checksums& others) {
    for (const auto& [table, checksum] : own) {
      const auto partner = others.find(table);
      if (checksum != (partner == others.end() ? Checksum() : partner->second))
        tables.insert(table);
    }
  };
  add_from(one, other);
  add_from(other, one);
  return tables;
}

std::optional<std::int64_t> integer_in(const Datum& value) {
  return number_in<std::int64_t>(value.bytes);
}

std::size_t table_number_in(const Datum& value) {
  return number_in<std::size_t>(value.bytes).value_or(0);
}

Task<Result<void>> SqlStore::begin_audit(Env& /*env*/, Audit audit) {
  is_audit_due_ = audit == Audit::required;
  co_return Result<void>();
}

Task<Result<void>> SqlStore::execute(Env& env, Words statements) {
  for (std::string& statement : statements) {
    const Result<Rows> done = co_await query(env, std::move(statement));
    if (!done) co_return fail(done.error());
  }
  co_return Result<void>();
}

}  // namespace lockstep::deployment
