// Reads and undoes the changes of one PostgreSQL database.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "formats/protocols/values.hpp"
#include "programs/deployment/directed/data_fields.hpp"
#include "programs/deployment/directed/stores/postgres_watching.hpp"
#include "programs/deployment/directed/stores/sql_store.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr const char* tables_query = R"sql(
SELECT c.oid, format('%s.%I', relnamespace::regnamespace, relname), relname, relkind IN ('v', 'm'),
  relhasrules OR relhassubclass OR relkind = 'p'
    OR EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal
      AND tgname NOT IN ('lockstep_data', 'lockstep_truncate')),
  (SELECT string_agg(quote_ident(attname), ', ') FROM pg_attribute a WHERE attrelid = c.oid
    AND attnum > 0 AND NOT attisdropped AND coalesce(to_json(a) ->> 'attgenerated', '') = ''),
  (SELECT string_agg(quote_ident(attname), ', ')
    FROM pg_attribute JOIN pg_index ON indrelid = attrelid
    WHERE attrelid = c.oid AND indisprimary AND attnum = ANY (indkey)),
  (SELECT string_agg(lower(child.relname), E'\n') FROM pg_constraint JOIN pg_class child
    ON child.oid = conrelid WHERE confrelid = c.oid),
  CASE WHEN count(*) OVER (PARTITION BY relname) > 1 THEN relnamespace::regnamespace::text END,
  relkind = 'f',
  EXISTS (SELECT FROM pg_attribute JOIN pg_type t ON t.oid = atttypid WHERE attrelid = c.oid
    AND attnum > 0 AND relkind = 'r' AND 'oid'::regtype IN (t.oid, typbasetype))
FROM pg_class c WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND relnamespace{users})sql";

constexpr const char* routines_query = R"sql(
SELECT DISTINCT lower(proname) FROM pg_proc p WHERE provolatile <> 'i' AND pronamespace{users}
  AND NOT EXISTS (SELECT FROM pg_depend
    WHERE objid = p.oid AND classid = 'pg_proc'::regclass AND deptype = 'e'))sql";

/// The last row has the positions of the sequences, which are null before their first use, and a
/// text that changes with each write to a large object.
constexpr const char* changes_query = R"sql(
WITH taken AS (DELETE FROM lockstep_data.changes RETURNING *)
SELECT relation, whole, item, n, number, hashtext(whole) FROM taken UNION ALL
SELECT 0, coalesce(array_agg(pg_sequence_last_value(id) ORDER BY number), '{}')::text,
  (SELECT concat(count(*), ' ', sum(xmin::text::bigint))
    FROM (SELECT xmin FROM pg_largeobject UNION ALL SELECT xmin FROM pg_largeobject_metadata) AS x),
  0, NULL, 0
FROM lockstep_data.sequences ORDER BY 5)sql";

constexpr const char* reset_sequences = R"sql(
SELECT count(setval(id, coalesce(position, first), position IS NOT NULL))
FROM (SELECT *, ({positions}::bigint[])[number] AS position FROM lockstep_data.sequences) AS saved
WHERE pg_sequence_last_value(id) IS DISTINCT FROM position OR position IS NULL)sql";

constexpr const char* skip_sequences = R"sql(
SELECT count(setval(id, coalesce(position, first) + {skip} * number, position IS NOT NULL))
FROM (SELECT *, pg_sequence_last_value(id) AS position FROM lockstep_data.sequences) AS now
WHERE coalesce(position, first) < most - {skip} * (number + 1))sql";

/// The ID of a large object is the server's next OID, which advances only if it is used.
constexpr const char* skip_object_ids = R"sql(
SELECT count(lo_unlink(lo_create(0))) FROM generate_series(1, {skip}))sql";

std::string postgres_literal(const std::string& text) {
  std::string literal = "'";
  for (const char letter : text) literal.append(letter == '\'' ? 2 : 1, letter);
  return literal + "'";
}

class PostgresStore final : public SqlStore {
 public:
  PostgresStore(NodeGroup service, ToolRunner& tools)
      : SqlStore(std::move(service), tools, {postgres_session_settings()}) {}

  Task<Result<void>> begin(Env& env, SqlSchema& schema, bool will_undo) override {
    const Result<void> known = co_await read_tables(env, schema);
    if (!known) co_return known;
    const Result<Rows> routines = co_await query(env, postgres_sql(routines_query));
    if (!routines) co_return fail(routines.error());
    for (const Row& row : *routines) schema.routines.insert(row.at(0).bytes);
    const Result<Rows> done = co_await query(env, postgres_watching_script(will_undo));
    if (!done) co_return fail(done.error());
    Result<Checksums> checksums = co_await read_checksums(env);
    if (!checksums) co_return fail(checksums.error());
    initial_ = std::move(*checksums);
    co_return Result<void>();
  }

  Task<Result<void>> end_phase(Env& env, Requests /*requests*/, PhaseChanges& phase) override {
    Result<Rows> rows = co_await query(env, changes_query);
    if (!rows) co_return fail(rows.error());
    positions_.push_back(rows->back().at(1).bytes);
    const std::string earlier = std::exchange(version_of_objects_, rows->back().at(2).bytes);
    const bool has_new_objects = !earlier.empty() && earlier != version_of_objects_;
    rows->pop_back();
    const bool has_new_schema = std::ranges::any_of(*rows, [this](const Row& row) {
      return row.at(3).bytes == "0" || !tables_.contains(table_number_in(row[0]));
    });
    phase.is_lasting |= has_new_schema || has_new_objects;
    SqlSchema later_schema;
    Result<void> done;
    if (has_new_schema) done = co_await read_tables(env, later_schema);
    add_phase(std::move(*rows), phase);
    if (done && (has_new_schema || has_new_objects)) done = co_await compare_copies(env, phase);
    if (done && (std::exchange(is_audit_due_, false) || has_new_schema))
      done = co_await audit(env, phase);
    co_return done;
  }

  /// As a replica, the session fires no ordinary triggers, so neither cascades nor foreign keys
  /// interfere.
  Task<Result<void>> keep_first_phases(Env& env, std::size_t count) override {
    constexpr std::size_t longest_script = 200'000;
    const std::string start = "SET LOCAL session_replication_role = replica;";
    Words scripts(1, start);
    for (const RowChange& change : net_changes(std::span(phases_).subspan(count))) {
      if (scripts.back().size() > longest_script) scripts.push_back(start);
      scripts.back() += undoing_statement(change);
    }
    phases_.resize(count);
    positions_.resize(count);
    scripts.back() +=
        postgres_sql(reset_sequences, {{"positions", postgres_literal(positions_.back())}});
    return execute(env, std::move(scripts));
  }

  Task<Result<void>> skip_ids(Env& env, std::size_t skip, Words) override {
    const Variables values{{"skip", std::to_string(skip)}};
    Words statements{postgres_sql(skip_sequences, values)};
    if (may_have_large_objects_) statements.push_back(postgres_sql(skip_object_ids, values));
    return execute(env, std::move(statements));
  }

  Task<Result<void>> set_gate(Env& env, bool is_closed) override {
    return execute(env, {postgres_sql("SELECT pg_advisory_{action}({gate})",
                                      {{"action", is_closed ? "lock" : "unlock"}})});
  }

 private:
  struct Table {
    std::string full_name;  // quoted, as are the two lists of columns
    std::string name;
    std::string columns;
    std::string key;
    std::string schema;  // empty unless another table has the same name
    bool is_foreign = false;
  };

  /// A dropped table stays known, because earlier phases refer to it.
  Task<Result<void>> read_tables(Env& env, SqlSchema& schema) {
    const Result<Rows> tables = co_await query(env, postgres_sql(tables_query));
    if (!tables) co_return fail(tables.error());
    for (const Row& row : *tables) add_table(row, schema);
    co_return Result<void>();
  }

  /// A table that is still unknown was created and dropped within the phase.
  void add_phase(Rows rows, PhaseChanges& phase) {
    RowChanges& changes = phases_.emplace_back();
    for (Row& row : rows) {
      const auto known = tables_.find(table_number_in(row.at(0)));
      if (known == tables_.end()) continue;
      const auto& [number, table] = *known;
      changes.push_back({number, std::move(row.at(1).bytes), integer_in(row.at(3)).value_or(0),
                         integer_in(row.at(5)).value_or(0)});
      DataItem& item = phase.items.emplace_back(DataItem{table.name, {}, changes.back().count});
      add_data_field(item, "", row[2].bytes);
      add_data_field(item, schema_field, table.schema);
      phase.is_lasting |= table.is_foreign;
    }
  }

  Task<Result<void>> compare_copies(Env& env, PhaseChanges& phase) {
    const Result<Rows> rows = co_await query(env, "SELECT * FROM lockstep_data.compare_copies()");
    if (!rows) co_return fail(rows.error());
    for (const Row& row : *rows) {
      phase.items.push_back(
          {.object = row.at(0).bytes, .count = integer_in(row.at(2)).value_or(0)});
      add_data_field(phase.items.back(), "", row[1].bytes);
    }
    co_return Result<void>();
  }

  Task<Result<Checksums>> read_checksums(Env& env) {
    const Result<Rows> rows = co_await query(env, "SELECT * FROM lockstep_data.checksums");
    if (!rows) co_return fail(rows.error());
    Checksums checksums;
    for (const Row& row : *rows) {
      checksums[table_number_in(row.at(0))] = {integer_in(row.at(1)), integer_in(row.at(2)),
                                               row.at(3).bytes};
    }
    co_return checksums;
  }

  Task<Result<void>> audit(Env& env, PhaseChanges& phase) {
    Result<Checksums> now = co_await read_checksums(env);
    if (!now) co_return fail(now.error());
    Checksums implied = checksums_before(phases_, std::move(*now));
    for (const std::size_t table : differing_tables(initial_, implied)) {
      const auto known = tables_.find(table);
      const std::string name = known == tables_.end() ? "a new table" : known->second.name;
      phase.unwatched.insert(name);
      phase.unexplained.insert(name);
    }
    initial_ = std::move(implied);
    co_return Result<void>();
  }

  /// A table keeps its `schema`, so that its rows stay equal to those of earlier phases.
  void add_table(const Row& row, SqlSchema& schema) {
    const auto [known, is_new] = tables_.try_emplace(table_number_in(row.at(0)));
    known->second = {.full_name = row.at(1).bytes,
                     .name = row.at(2).bytes,
                     .columns = row.at(5).bytes,
                     .key = row.at(6).bytes,
                     .schema = is_new ? row.at(8).bytes : known->second.schema,
                     .is_foreign = row.at(9).bytes == "t"};
    may_have_large_objects_ |= row.at(10).bytes == "t";
    const std::string name = protocols::to_lower(row[2].bytes);
    if (row[3].bytes == "t") schema.views.insert(name);
    if (row[4].bytes == "t") schema.tables_with_triggers.insert(name);
    if (row.at(7).is_null()) return;
    for (const std::string& child : split_at(row[7].bytes, '\n'))
      schema.children[name].insert(child);
  }

  std::string undoing_statement(const RowChange& change) {
    const Table& table = tables_[change.table];
    const std::string row = postgres_literal(change.row);
    if (change.count < 0) {
      return fmt::format(
          "INSERT INTO {0} ({1}) OVERRIDING SYSTEM VALUE SELECT {1} FROM "
          "unnest(array_fill({2}::{0}, ARRAY[{3}]));",
          table.full_name, table.columns, row, -change.count);
    }
    if (!table.key.empty()) {
      return fmt::format(
          "DELETE FROM ONLY {0} WHERE ({1}) = (SELECT {1} FROM unnest(ARRAY[{2}::{0}]));",
          table.full_name, table.key, row);
    }
    return fmt::format(
        "DELETE FROM ONLY {0} WHERE ctid = ANY (ARRAY(SELECT ctid FROM ONLY {0} lockstep_row "
        "WHERE lockstep_row::text = {1} LIMIT {2}));",
        table.full_name, row, change.count);
  }

  std::map<std::size_t, Table> tables_;  // by OID
  Words positions_;                      // of the sequences after each phase, as an array
  std::string version_of_objects_;       // of the large objects after the last phase
  bool may_have_large_objects_ = false;  // A column has the type of their IDs.
};

}  // namespace

std::unique_ptr<WatchedStore> watch_postgres(NodeGroup service, ToolRunner& tools) {
  return std::make_unique<PostgresStore>(std::move(service), tools);
}

}  // namespace lockstep::deployment
