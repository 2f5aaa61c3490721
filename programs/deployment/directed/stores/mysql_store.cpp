// Reads and undoes the changes of a MySQL or MariaDB server.
#include <fmt/format.h>

#include <algorithm>

#include "formats/protocols/values.hpp"
#include "programs/deployment/directed/stores/mysql_catalog.hpp"
#include "programs/deployment/directed/stores/mysql_watching.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// Counts the statements that fire no trigger, also those in routines.
/// https://dev.mysql.com/doc/refman/8.0/en/server-status-variables.html#statvar_Com_xxx
constexpr const char* definitions_query =
    "SHOW GLOBAL STATUS WHERE variable_name REGEXP '^Com_(alter|create|drop|rename|truncate)'";
/// Each start copies the tables up to this size, so that their unseen changes can be compared.
constexpr std::int64_t most_copied_rows = 2000;

/// The sums of the counters of `definitions_query`.
struct DefinitionCounts {
  std::int64_t rewrites = 0;  // ALTER and TRUNCATE, which may change rows
  std::int64_t others = 0;

  bool operator==(const DefinitionCounts&) const = default;
};

class MysqlStore final : public SqlStore {
 public:
  MysqlStore(NodeGroup service, ToolRunner& tools)
      : SqlStore(std::move(service), tools,
                 {"SET autocommit = 1, foreign_key_checks = 0, lock_wait_timeout = 2, "
                  "innodb_lock_wait_timeout = 2, time_zone = '+00:00', "
                  "sql_mode = 'NO_AUTO_VALUE_ON_ZERO'",
                  "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED"}) {}

  Task<Result<void>> begin(Env& env, SqlSchema& schema, bool will_undo) override {
    will_undo_ = will_undo;
    Result<MysqlCatalog> catalog = co_await read_catalog(env, schema);
    if (!catalog) co_return fail(catalog.error());
    catalog_ = std::move(*catalog);
    Result<void> done = co_await execute(env, mysql_watching_statements(catalog_));
    for (std::size_t i = 0; done && i < tables_.size(); ++i)
      done = co_await note_initial_rows(env, i);
    if (done) done = co_await count_definitions(env);
    co_return done;
  }

  Task<Result<void>> end_phase(Env& env, Requests /*requests*/, PhaseChanges& phase) override {
    const DefinitionCounts earlier = definitions_;
    Result<void> done = co_await count_definitions(env);
    if (done && definitions_ != earlier) done = co_await update_catalog(env, phase);
    if (done) done = co_await take_changes(env);
    if (done) done = co_await add_cascades(env);
    // A TRUNCATE explains a difference, which is then a change like any other.
    const bool has_rewrite = definitions_.rewrites != earlier.rewrites;
    std::set<std::string> explained;
    std::set<std::string>& found = has_rewrite ? explained : phase.unexplained;
    if (done && (std::exchange(is_audit_due_, false) || has_rewrite))
      done = co_await audit(env, found, phase);
    if (!done) co_return done;
    Result<Words> positions = co_await read_sequences(env);
    if (!positions) co_return fail(positions.error());
    positions_.push_back(std::move(*positions));
    for (const RowChange& change : phases_.back())
      phase.items.push_back(tables_[change.table].item_of(change));
    co_return done;
  }

  /// The application's triggers cannot be turned off, so what they change is undone in turn.
  Task<Result<void>> keep_first_phases(Env& env, std::size_t count) override {
    constexpr int most_rounds = 4;
    for (int round = 0;; ++round) {
      const RowChanges changes = net_changes(std::span(phases_).subspan(count));
      if (changes.empty()) break;
      if (round == most_rounds) co_return fail(ErrorCode::refused, "triggers prevent the undoing");
      Words statements;
      for (const RowChange& change : changes) {
        statements.push_back(tables_[change.table].undoing_statement(change));
        if (change.count > 0) used_ids_.insert(change.table);
      }
      Result<void> done = co_await execute(env, statements);
      if (done) done = co_await take_changes(env);
      if (!done) co_return done;
    }
    phases_.resize(count);
    // InnoDB raises a value that is too low to the next free one.
    Words resets;
    for (const std::size_t table : std::exchange(used_ids_, {})) {
      if (!tables_[table].first_id.empty() && !tables_[table].is_lost)
        resets.push_back(with_next_id(tables_[table], tables_[table].first_id));
    }
    for (std::size_t i = 0; i < catalog_.sequences.size(); ++i) {
      if (positions_[count - 1][i] != positions_.back()[i])
        resets.push_back(with_next_value(i, positions_[count - 1][i]));
    }
    positions_.resize(count);
    const Result<void> done = co_await alter(env, resets);
    co_return done;
  }

  /// Each table would need an ALTER TABLE, so only the named ones skip.
  Task<Result<void>> skip_ids(Env& env, std::size_t skip, Words counters) override {
    Words statements;
    for (std::size_t i = 0; i < catalog_.sequences.size(); ++i) {
      const std::size_t next = number_in<std::size_t>(positions_.back()[i]).value_or(1);
      const std::size_t later = next + skip * (statements.size() + 1);
      if (later + skip < catalog_.sequences[i].most)
        statements.push_back(with_next_value(i, std::to_string(later)));
    }
    for (std::size_t i = 0; i < tables_.size(); ++i) {
      const MysqlTable& table = tables_[i];
      if (table.first_id.empty() || table.is_lost ||
          std::ranges::count(counters, protocols::to_lower(table.name)) == 0)
        continue;
      const Result<Rows> shown = co_await query(env, "SHOW CREATE TABLE " + table.full_name());
      if (!shown) co_return fail(shown.error());
      const std::size_t next = next_id_in(shown->at(0).at(1).bytes);
      statements.push_back(
          with_next_id(table, std::to_string(next + skip * (statements.size() + 1))));
      used_ids_.insert(i);
    }
    const Result<void> done = co_await alter(env, statements);
    co_return done;
  }

  Task<Result<void>> set_gate(Env& env, bool is_closed) override {
    return execute(
        env, {is_closed ? "DO GET_LOCK('lockstep_gate', 1)" : "DO RELEASE_LOCK('lockstep_gate')"});
  }

 private:
  /// MySQL caches the AUTO_INCREMENT of information_schema, but not that of a table's definition.
  static std::size_t next_id_in(const std::string& definition) {
    constexpr std::string_view option = " AUTO_INCREMENT=";
    const std::size_t at = definition.find(option);
    if (at == std::string::npos) return 1;
    return number_in<std::size_t>(split_once(definition.substr(at + option.size()), ' ').first)
        .value_or(1);
  }

  static std::string with_next_id(const MysqlTable& table, const std::string& id) {
    return fmt::format("ALTER TABLE {} AUTO_INCREMENT = {}", table.full_name(), id);
  }

  std::string with_next_value(std::size_t sequence, const std::string& value) const {
    return fmt::format("ALTER SEQUENCE {} RESTART WITH {}", catalog_.sequences[sequence].full_name,
                       value);
  }

  /// Executes ALTER statements, which must not count as the application's.
  Task<Result<void>> alter(Env& env, Words statements) {
    definitions_.rewrites += std::ssize(statements);
    return execute(env, std::move(statements));
  }

  Task<Result<void>> count_definitions(Env& env) {
    const Result<Rows> counters = co_await query(env, definitions_query);
    if (!counters) co_return fail(counters.error());
    definitions_ = {};
    for (const Row& counter : *counters) {
      const std::string& name = counter.at(0).bytes;
      const bool rewrites = name.starts_with("Com_alter") || name == "Com_truncate";
      (rewrites ? definitions_.rewrites : definitions_.others) +=
          integer_in(counter.at(1)).value_or(0);
    }
    co_return Result<void>();
  }

  Task<Result<MysqlCatalog>> read_catalog(Env& env, SqlSchema& schema) {
    const Result<Rows> databases = co_await query(env, "SHOW DATABASES");
    if (!databases) co_return fail(databases.error());
    MysqlCatalog catalog;
    for (const Row& row : *databases) {
      const std::string& name = row.at(0).bytes;
      if (!is_applications_database(name)) continue;
      const Result<Rows> entries = co_await query(env, MysqlCatalog::query_for(name));
      if (!entries) co_return fail(entries.error());
      catalog.add_database(name, *entries, schema);
    }
    for (std::size_t i = catalog.sequences.size(); i-- > 0;) {
      const Result<Rows> options = co_await query(env, catalog.options_query(i));
      if (!options) co_return fail(options.error());
      catalog.add_options(i, options->at(0));
    }
    co_return catalog;
  }

  Task<Result<void>> update_catalog(Env& env, PhaseChanges& phase) {
    SqlSchema later_schema;
    Result<MysqlCatalog> now = co_await read_catalog(env, later_schema);
    if (!now) co_return fail(now.error());
    catalog_.update(std::move(*now), phase);
    co_return Result<void>();
  }

  Task<Result<Words>> read_sequences(Env& env) {
    Words positions;
    for (const MysqlSequence& sequence : catalog_.sequences) {
      const Result<Rows> rows =
          co_await query(env, "SELECT next_not_cached_value FROM " + sequence.full_name);
      if (!rows) co_return fail(rows.error());
      positions.push_back(rows->at(0).at(0).bytes);
    }
    co_return positions;
  }

  Task<Result<Checksum>> read_checksum(Env& env, std::size_t table) {
    const bool has_hashes = will_undo_ || tables_[table].has_copy;
    const Result<Rows> rows =
        co_await query(env, mysql_checksum_query(tables_[table], table, has_hashes));
    if (!rows) co_return fail(rows.error());
    co_return Checksum{integer_in(rows->at(0).at(0)), integer_in(rows->at(0).at(1))};
  }

  Task<Result<void>> note_initial_rows(Env& env, std::size_t number) {
    MysqlTable& table = tables_[number];
    table.has_triggers = true;
    const Result<Rows> size = co_await query(
        env, fmt::format("SELECT COUNT(*) FROM (SELECT 1 FROM {} LIMIT {}) AS first_rows",
                         table.full_name(), most_copied_rows + 1));
    if (!size) co_return fail(size.error());
    table.has_copy = table.gets_cascades || integer_in(size->at(0).at(0)) <= most_copied_rows;
    if (table.has_copy) {
      const Result<Rows> copied = co_await query(env, mysql_copying_statement(table, number));
      if (!copied) co_return fail(copied.error());
    }
    const Result<Checksum> checksum = co_await read_checksum(env, number);
    if (!checksum) co_return fail(checksum.error());
    initial_[number] = *checksum;
    co_return Result<void>();
  }

  /// Adds the names of the tables whose checksums the phases do not explain to `found`.
  Task<Result<void>> audit(Env& env, std::set<std::string>& found, PhaseChanges& phase) {
    Checksums now;
    for (std::size_t i = 0; i < tables_.size(); ++i) {
      if (tables_[i].is_lost) continue;
      const Result<Checksum> checksum = co_await read_checksum(env, i);
      if (!checksum) co_return fail(checksum.error());
      now[i] = *checksum;
    }
    Checksums implied = checksums_before(phases_, std::move(now));
    for (const std::size_t table : differing_tables(initial_, implied)) {
      if (tables_[table].is_lost) continue;
      found.insert(tables_[table].name);
      used_ids_.insert(table);
      if (!tables_[table].has_copy) {
        phase.unwatched.insert(tables_[table].name);
        initial_[table] = implied[table];
        continue;
      }
      const Result<void> done = co_await compare_with_copy(env, table);
      if (!done) co_return done;
    }
    co_return Result<void>();
  }

  /// Adds a phase. Rows that are not committed yet stay for a later one.
  Task<Result<void>> take_changes(Env& env) {
    phases_.emplace_back();
    Result<void> done;
    for (const std::string& log : mysql_logs_of(catalog_)) {
      if (done) done = co_await take_rows_of(env, log);
    }
    for (std::size_t i = 0; done && i < tables_.size(); ++i) {
      if (!tables_[i].has_triggers) done = co_await compare_with_copy(env, i);
    }
    co_return done;
  }

  Task<Result<void>> take_rows_of(Env& env, std::string log) {
    constexpr std::size_t rows_per_statement = 1000;
    Result<Rows> rows =
        co_await query(env, fmt::format("SELECT *, CRC32(whole) FROM {} ORDER BY 1", log));
    if (!rows) co_return fail(rows.error());
    Words deletions;
    for (std::size_t count = 0; Row & row : *rows) {
      if (count++ % rows_per_statement == 0)
        deletions.push_back(fmt::format("DELETE FROM {} WHERE number IN (0)", log));
      deletions.back().insert(deletions.back().size() - 1, ", " + row.at(0).bytes);
      phases_.back().push_back({table_number_in(row.at(1)), std::move(row[2].bytes),
                                integer_in(row.at(3)).value_or(0),
                                integer_in(row.at(4)).value_or(0)});
    }
    const Result<void> done = co_await execute(env, deletions);
    co_return done;
  }

  /// Adds the differences from the table's initial copy that no phase has yet to the last one.
  Task<Result<void>> compare_with_copy(Env& env, std::size_t table) {
    if (tables_[table].is_lost) co_return Result<void>();
    const Result<Rows> rows = co_await query(env, mysql_difference_query(tables_[table], table));
    if (!rows) co_return fail(rows.error());
    std::vector<RowChanges> parts(2);
    for (const Row& row : *rows) {
      parts[0].push_back({table, row.at(0).bytes, integer_in(row.at(1)).value_or(0),
                          integer_in(row.at(2)).value_or(0)});
    }
    for (const RowChange& noted : net_changes(phases_)) {
      if (noted.table == table) parts[1].push_back({table, noted.row, -noted.count, noted.hash});
    }
    std::ranges::move(net_changes(parts), std::back_inserter(phases_.back()));
    co_return Result<void>();
  }

  /// InnoDB's cascades fire no triggers (https://dev.mysql.com/worklog/task/?id=17024). So a table
  /// that one may have reached is compared with its initial copy and its noted changes.
  Task<Result<void>> add_cascades(Env& env) {
    std::set<std::size_t> compared;
    for (std::size_t i = 0; i < phases_.back().size(); ++i) {
      const RowChange parent = phases_.back()[i];
      if (parent.count > 0 || has_new_version(i)) continue;
      for (const std::size_t child :
           catalog_.cascades[protocols::to_lower(tables_[parent.table].name)]) {
        if (!compared.insert(child).second) continue;
        const Result<void> done = co_await compare_with_copy(env, child);
        if (!done) co_return done;
      }
    }
    co_return Result<void>();
  }

  /// Whether this removal is the first half of an update that leaves all indexed columns alone.
  bool has_new_version(std::size_t removal) const {
    const RowChanges& changes = phases_.back();
    if (removal + 1 == changes.size()) return false;
    const RowChange& next = changes[removal + 1];
    if (next.table != changes[removal].table || next.count < 0) return false;
    const std::vector<MysqlColumn>& columns = tables_[next.table].columns;
    const Words before = split_at(changes[removal].row, ',');
    const Words after = split_at(next.row, ',');
    for (std::size_t i = 0; i < columns.size(); ++i) {
      if (columns[i].is_indexed && before.at(i) != after.at(i)) return false;
    }
    return true;
  }

  MysqlCatalog catalog_;
  std::vector<MysqlTable>& tables_ = catalog_.tables;
  std::set<std::size_t> used_ids_;  // the tables whose counters have moved
  std::vector<Words> positions_;    // of the sequences after each phase
  DefinitionCounts definitions_;
  bool will_undo_ = false;
};

}  // namespace

std::unique_ptr<WatchedStore> watch_mysql(NodeGroup service, ToolRunner& tools) {
  return std::make_unique<MysqlStore>(std::move(service), tools);
}

}  // namespace lockstep::deployment
