#include "programs/deployment/directed/stores/mysql_catalog.hpp"

#include <algorithm>

#include "formats/protocols/values.hpp"
#include "programs/deployment/directed/stores/mysql_watching.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// The first column of the query's rows.
enum class EntryKind : std::uint8_t { table = 1, column, reference, trigger, routine, index };

struct CatalogEntry {
  EntryKind kind = EntryKind::table;
  std::string object;  // a table or a routine
  std::string first;
  std::string second;
  std::string third;
};

bool has_transactions(const std::string& engine) {
  return !is_any_of(in_upper_case(engine),
                    {"MYISAM", "MRG_MYISAM", "ARIA", "MEMORY", "CSV", "ARCHIVE"});
}

std::size_t position_of(const std::vector<MysqlTable>& tables, const std::string& database,
                        const std::string& name) {
  const auto table = std::ranges::find_if(tables, [&](const MysqlTable& one) {
    return one.name == name && one.database == database && !one.is_lost;
  });
  return static_cast<std::size_t>(table - tables.begin());
}

void add_table_entry(MysqlCatalog& catalog, const std::string& database,
                     const CatalogEntry& entry) {
  if (entry.first == "SEQUENCE")
    catalog.sequences.push_back({mysql_full_name(database, entry.object)});
  if (entry.first == "SEQUENCE" || entry.first == "VIEW") return;
  MysqlTable table{.database = database,
                   .name = entry.object,
                   .first_id = entry.second,
                   .has_transactions = has_transactions(entry.third)};
  for (MysqlTable& other : catalog.tables) {
    if (other.name == table.name) other.shares_name = table.shares_name = true;
  }
  catalog.tables.push_back(std::move(table));
}

void add_part_of_table(MysqlCatalog& catalog, const std::string& database,
                       const CatalogEntry& entry) {
  const std::size_t number = position_of(catalog.tables, database, entry.object);
  if (number == catalog.tables.size()) return;
  MysqlTable& table = catalog.tables[number];
  if (entry.kind == EntryKind::column)
    table.columns.push_back(
        {entry.first, entry.second, entry.third == "PRI", !entry.third.empty()});
  if (entry.kind != EntryKind::reference ||
      (!has_part(entry.second, "CASCADE") && !has_part(entry.second, "SET")))
    return;
  table.gets_cascades = true;
  catalog.cascades[protocols::to_lower(entry.first)].insert(number);
}

void add_to_schema(const CatalogEntry& entry, SqlSchema& schema) {
  const std::string name = protocols::to_lower(entry.object);
  if (entry.kind == EntryKind::table && entry.first == "VIEW") schema.views.insert(name);
  if (entry.kind == EntryKind::reference)
    schema.children[protocols::to_lower(entry.first)].insert(name);
  if (entry.kind == EntryKind::trigger) schema.tables_with_triggers.insert(name);
  if (entry.kind == EntryKind::routine) schema.routines.insert(name);
}

Words definition_of(const std::string& database, const CatalogEntry& entry) {
  // The next ID of a table is no part of its definition.
  return {database, entry.object, entry.first, entry.kind == EntryKind::table ? "" : entry.second,
          entry.third};
}

bool has_same_columns(const MysqlTable& one, const MysqlTable& other) {
  return std::ranges::equal(one.columns, other.columns, [](const auto& first, const auto& second) {
    return first.name == second.name && first.type == second.type;
  });
}

/// The definitions of Lockstep's triggers on a table.
std::set<Words> triggers_of(const MysqlTable& table, std::size_t number) {
  std::set<Words> definitions;
  for (const char* action : {"INSERT", "DELETE", "UPDATE"}) {
    const CatalogEntry entry{EntryKind::trigger, table.name, mysql_trigger_name(action, number), "",
                             ""};
    definitions.insert(definition_of(table.database, entry));
  }
  return definitions;
}

}  // namespace

bool is_applications_database(std::string_view name) {
  return !is_any_of(name,
                    {"mysql", "sys", "information_schema", "performance_schema", "lockstep_data"});
}

/// Each row has its kind, the name of a table or routine, and details. Tables come first.
std::string MysqlCatalog::query_for(const std::string& database) {
  return fill_in(R"sql(
SELECT 1, table_name, table_type, CAST(auto_increment AS CHAR), CAST(engine AS CHAR), 0
  FROM information_schema.tables WHERE table_schema = {name} AND table_type <> 'TEMPORARY'
UNION ALL SELECT 2, table_name, column_name, data_type, column_key, ordinal_position
  FROM information_schema.columns WHERE table_schema = {name} AND extra NOT LIKE '% GENERATED%'
UNION ALL SELECT 3, table_name, referenced_table_name, CONCAT(delete_rule, update_rule), '', 0
  FROM information_schema.referential_constraints WHERE constraint_schema = {name}
UNION ALL SELECT 4, event_object_table, CAST(trigger_name AS CHAR), '', '', 0
  FROM information_schema.triggers WHERE event_object_schema = {name}
UNION ALL SELECT 5, routine_name, '', '', '', 0 FROM information_schema.routines
  WHERE routine_schema = {name}
UNION ALL SELECT 6, table_name, CAST(index_name AS CHAR), '', '', 0
  FROM information_schema.statistics WHERE table_schema = {name}
ORDER BY 1, 2, 6)sql",
                 {{"name", mysql_literal(database)}});
}

void MysqlCatalog::add_database(const std::string& database, const Rows& entries,
                                SqlSchema& schema) {
  definitions.insert({database});
  for (const Row& row : entries) {
    const CatalogEntry entry{static_cast<EntryKind>(integer_in(row.at(0)).value_or(0)),
                             row.at(1).bytes, row.at(2).bytes, row.at(3).bytes, row.at(4).bytes};
    definitions.insert(definition_of(database, entry));
    add_to_schema(entry, schema);
    if (entry.kind == EntryKind::table) add_table_entry(*this, database, entry);
    if (entry.kind == EntryKind::column || entry.kind == EntryKind::reference)
      add_part_of_table(*this, database, entry);
  }
}

/// https://mariadb.com/kb/en/sequence-overview/
std::string MysqlCatalog::options_query(std::size_t sequence) const {
  return "SELECT increment, maximum_value FROM " + sequences[sequence].full_name;
}

void MysqlCatalog::add_options(std::size_t sequence, const Row& options) {
  sequences[sequence].most = number_in<std::size_t>(options.at(1).bytes).value_or(0);
  if (options.at(0).bytes != "1")
    sequences.erase(sequences.begin() + static_cast<std::ptrdiff_t>(sequence));
}

void MysqlCatalog::update(MysqlCatalog now, PhaseChanges& phase) {
  for (std::size_t i = 0; i < tables.size(); ++i) {
    MysqlTable& table = tables[i];
    if (table.is_lost) continue;
    const std::set<Words> triggers = triggers_of(table, i);
    if (table.has_triggers) definitions.insert(triggers.begin(), triggers.end());
    table.has_triggers = std::ranges::includes(now.definitions, triggers);
    const std::size_t later = position_of(now.tables, table.database, table.name);
    table.is_lost = later == now.tables.size() || !has_same_columns(table, now.tables[later]) ||
                    (!table.has_triggers && !table.has_copy);
    if (table.is_lost) phase.unwatched.insert(table.name);
  }
  for (MysqlTable& table : now.tables) {
    const auto is_same = [&](const MysqlTable& one) {
      return one.name == table.name && one.database == table.database;
    };
    const auto known = std::ranges::find_if(tables, is_same);
    // Nothing shows the later writes to a table that is lost.
    if (known != tables.end() && known->is_lost) phase.unwatched.insert(table.name);
    if (known != tables.end()) continue;
    table.has_copy = table.is_late = true;
    tables.push_back(std::move(table));
  }
  phase.is_lasting |= definitions != now.definitions;
  definitions = std::move(now.definitions);
}

}  // namespace lockstep::deployment
