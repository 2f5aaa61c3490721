#pragma once
// What the SQL databases have in common: triggers write each changed row to a table, which is
// emptied at the end of each phase. Only Lockstep reads that table, so it blocks no transaction.
// Checksums of the tables show whether the triggers have missed a write, or an undo has failed.

#include <map>
#include <optional>
#include <span>

#include "programs/deployment/directed/stores/watched_store.hpp"

namespace lockstep::deployment {

/// It tells apart the rows of tables that have the same name in several schemas or databases.
constexpr const char* schema_field = "(schema)";

struct RowChange {
  std::size_t table = 0;  // as the store numbers them
  std::string row{};      // in a form that restores it exactly
  std::int64_t count = 0;
  std::int64_t hash = 0;  // of `row`, with 32 bits
};
using RowChanges = std::vector<RowChange>;

/// Without the rows that were added and removed again. The removals come last.
RowChanges net_changes(std::span<const RowChanges> phases);

/// Both numbers are sums over a table's rows, so each change moves them by a known amount. A number
/// is absent if it would cost too much to compute.
struct Checksum {
  std::optional<std::int64_t> rows = 0;
  std::optional<std::int64_t> hashes = 0;
  std::string version{};  // that no noted change affects

  bool operator==(const Checksum&) const = default;
};
/// A table that is not listed counts as empty.
using Checksums = std::map<std::size_t, Checksum>;

/// What the tables must have held at the start, if `phases` have all their changes.
Checksums checksums_before(std::span<const RowChanges> phases, Checksums now);
std::set<std::size_t> differing_tables(const Checksums& one, const Checksums& other);

/// Returns nothing for NULL.
std::optional<std::int64_t> integer_in(const Datum& value);
std::size_t table_number_in(const Datum& value);

class SqlStore : public WatchedStore {
 public:
  /// An unseen write stays in a checksum through all later phases, so one audit at the end is
  /// enough.
  Task<Result<void>> begin_audit(Env& env, Audit audit) override;

 protected:
  SqlStore(NodeGroup service, ToolRunner& tools, Words settings)
      : connection_(std::move(service), tools, std::move(settings)) {}

  Task<Result<Rows>> query(Env& env, std::string sql) {
    return connection_.query(env, std::move(sql));
  }
  Task<Result<void>> execute(Env& env, Words statements);

  std::vector<RowChanges> phases_;
  Checksums initial_;  // before the first phase
  bool is_audit_due_ = false;

 private:
  StoreConnection connection_;
};

}  // namespace lockstep::deployment
