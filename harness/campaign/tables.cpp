#include "harness/campaign/tables.hpp"

#include <SQLiteCpp/VariadicBind.h>
#include <fmt/core.h>

#include <charconv>

namespace lockstep::campaign_tables {
namespace {

// The view is for people: SELECT * FROM verdict WHERE status = 'violated'.
constexpr const char* schema = R"sql(
  CREATE TABLE campaign (name TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;
  CREATE TABLE property (place INTEGER PRIMARY KEY, name TEXT NOT NULL);
  CREATE TABLE run (
    idx INTEGER PRIMARY KEY, seed INTEGER NOT NULL, digest TEXT NOT NULL, verdicts TEXT NOT NULL,
    tried TEXT NOT NULL, overlapped INTEGER NOT NULL, holds INTEGER NOT NULL,
    events INTEGER NOT NULL, messages INTEGER NOT NULL, simulated_ns INTEGER NOT NULL,
    failure TEXT, pattern TEXT);
  CREATE INDEX run_pattern ON run (pattern) WHERE pattern IS NOT NULL;
  CREATE TABLE failure (
    pattern TEXT PRIMARY KEY, property TEXT NOT NULL, promised INTEGER NOT NULL,
    idx INTEGER NOT NULL, seed INTEGER NOT NULL, clients INTEGER NOT NULL,
    faults INTEGER NOT NULL, duration_ns INTEGER NOT NULL, scenario TEXT NOT NULL);
  CREATE VIEW verdict AS
    SELECT idx, seed, name AS property,
      CASE lower(substr(verdicts, place + 1, 1))
        WHEN 'h' THEN 'holds' WHEN 'v' THEN 'violated' ELSE 'unknown' END AS status,
      unicode(substr(verdicts, place + 1, 1)) BETWEEN 65 AND 90 AS promised
    FROM run JOIN property WHERE substr(verdicts, place + 1, 1) <> '-';
)sql";

constexpr const char* run_columns =
    "idx, seed, digest, verdicts, tried, overlapped, holds, events, messages, simulated_ns, "
    "failure, "
    "pattern";

constexpr const char* failure_columns =
    "pattern, property, promised, idx, seed, clients, faults, duration_ns, scenario";

constexpr const char* shrunk_columns =
    "pattern, idx, clients, faults, duration_ns, minimal, scenario";

std::string hex(std::uint64_t number) {
  return fmt::format("{:016x}", number);
}

std::uint64_t from_text(const std::string& text, int base) {
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number, base);
  return number;
}

/// SQLite has only signed integers, so a large seed is stored as a negative one.
std::int64_t as_signed(std::uint64_t number) {
  return static_cast<std::int64_t>(number);
}

/// Executes a statement with these parameters.
template <class... Values>
void execute_with(Statement& statement, const Values&... values) {
  statement.tryReset();  // It would only report the previous execution's error again.
  SQLite::bind(statement, values...);
  statement.exec();
}

void write_head(const Database& database, const CampaignHead& head) {
  put(database, "build", head.build);
  put(database, "settings", head.settings);
  put(database, "first_seed", std::to_string(head.first_seed));
  put(database, "planned", std::to_string(head.planned));
  Statement add(database, "INSERT INTO property (place, name) VALUES (?, ?)");
  for (std::size_t place = 0; place < head.properties.size(); ++place)
    execute_with(add, as_signed(place), head.properties[place]);
}

}  // namespace

void make(Database& database, const CampaignHead& head) {
  SQLite::Transaction transaction(database, SQLite::TransactionBehavior::IMMEDIATE);
  database.exec(schema);
  database.exec(fmt::format("PRAGMA application_id = {}", application_id));
  database.exec(fmt::format("PRAGMA user_version = {}", schema_version));
  write_head(database, head);
  transaction.commit();
}

std::int64_t asked(const Database& database, const char* sql) {
  Statement statement(database, sql);
  return statement.executeStep() ? statement.getColumn(0).getInt64() : 0;
}

void put(const Database& database, const std::string& name, const std::string& value) {
  Statement set(database, "INSERT OR REPLACE INTO campaign (name, value) VALUES (?, ?)");
  execute_with(set, name, value);
}

CampaignHead read_head(const Database& database) {
  CampaignHead head;
  Statement values(database, "SELECT name, value FROM campaign");
  while (values.executeStep()) {
    const std::string name = values.getColumn(0).getString();
    if (name == "build") head.build = values.getColumn(1).getString();
    if (name == "settings") head.settings = values.getColumn(1).getString();
    if (name == "first_seed") head.first_seed = from_text(values.getColumn(1).getString(), 10);
    if (name == "planned") head.planned = from_text(values.getColumn(1).getString(), 10);
  }
  Statement properties(database, "SELECT name FROM property ORDER BY place");
  while (properties.executeStep()) head.properties.push_back(properties.getColumn(0).getString());
  return head;
}

std::string select_runs() {
  return fmt::format("SELECT {} FROM run ORDER BY idx", run_columns);
}

std::string select_failures() {
  return fmt::format(
      "SELECT {}, (SELECT count(*) FROM run WHERE run.pattern = failure.pattern) AS runs "
      "FROM failure ORDER BY runs DESC, pattern",
      failure_columns);
}

void insert(Statement& statement, const RunRow& run) {
  execute_with(statement, as_signed(run.index), as_signed(run.seed), hex(run.digest), run.verdicts,
               run.tried, run.overlapped ? 1 : 0, as_signed(run.holds), as_signed(run.events),
               as_signed(run.messages), run.simulated.count(), run.failure, run.pattern);
}

RunRow run_in(const Statement& row) {
  RunRow run;
  run.index = static_cast<std::uint64_t>(row.getColumn(0).getInt64());
  run.seed = static_cast<std::uint64_t>(row.getColumn(1).getInt64());
  run.digest = from_text(row.getColumn(2).getString(), 16);
  run.verdicts = row.getColumn(3).getString();
  run.tried = row.getColumn(4).getString();
  run.overlapped = row.getColumn(5).getInt64() != 0;
  run.holds = static_cast<std::uint64_t>(row.getColumn(6).getInt64());
  run.events = static_cast<std::uint64_t>(row.getColumn(7).getInt64());
  run.messages = static_cast<std::uint64_t>(row.getColumn(8).getInt64());
  run.simulated = Duration(row.getColumn(9).getInt64());
  run.failure = row.getColumn(10).getString();
  run.pattern = row.getColumn(11).getString();
  return run;
}

void insert(Statement& statement, const FailureRow& failure) {
  execute_with(statement, failure.pattern, failure.property, failure.promised ? 1 : 0,
               as_signed(failure.index), as_signed(failure.seed), failure.clients, failure.faults,
               failure.duration.count(), failure.scenario);
}

FailureRow failure_in(const Statement& row) {
  FailureRow failure;
  failure.pattern = row.getColumn(0).getString();
  failure.property = row.getColumn(1).getString();
  failure.promised = row.getColumn(2).getInt64() != 0;
  failure.index = static_cast<std::uint64_t>(row.getColumn(3).getInt64());
  failure.seed = static_cast<std::uint64_t>(row.getColumn(4).getInt64());
  failure.clients = row.getColumn(5).getInt64();
  failure.faults = row.getColumn(6).getInt64();
  failure.duration = Duration(row.getColumn(7).getInt64());
  failure.scenario = row.getColumn(8).getString();
  failure.runs = static_cast<std::uint64_t>(row.getColumn(9).getInt64());
  return failure;
}

std::string insert_failure() {
  return fmt::format(
      "INSERT INTO failure ({}) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?) "
      "ON CONFLICT (pattern) DO UPDATE SET idx = excluded.idx, seed = excluded.seed, "
      "clients = excluded.clients, faults = excluded.faults, "
      "duration_ns = excluded.duration_ns, scenario = excluded.scenario "
      "WHERE (excluded.clients, excluded.faults, excluded.duration_ns, excluded.idx) < "
      "(failure.clients, failure.faults, failure.duration_ns, failure.idx)",
      failure_columns);
}

std::string insert_run(std::string_view how) {
  return fmt::format(
      "INSERT {} INTO run ({}) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, nullif(?, ''), nullif(?, ''))",
      how, run_columns);
}

std::optional<RunRow> find_run(const Database& database, std::uint64_t index) {
  Statement found(database, fmt::format("SELECT {} FROM run WHERE idx = ?", run_columns));
  found.bind(1, as_signed(index));
  if (!found.executeStep()) return std::nullopt;
  return run_in(found);
}

const char* make_shrunk() {
  return "CREATE TABLE IF NOT EXISTS shrunk (pattern TEXT NOT NULL, idx INTEGER NOT NULL, "
         "clients INTEGER NOT NULL, faults INTEGER NOT NULL, duration_ns INTEGER NOT NULL, "
         "minimal INTEGER NOT NULL, scenario TEXT NOT NULL, "
         "PRIMARY KEY (pattern, idx)) WITHOUT ROWID";
}

bool has_shrunk(const Database& database) {
  return asked(database, "SELECT count(*) FROM sqlite_master WHERE name = 'shrunk'") != 0;
}

std::string insert_shrunk(std::string_view how) {
  return fmt::format("INSERT {} INTO shrunk ({}) VALUES (?, ?, ?, ?, ?, ?, ?)", how,
                     shrunk_columns);
}

std::string select_shrunk() {
  return fmt::format("SELECT {} FROM shrunk ORDER BY pattern, idx", shrunk_columns);
}

void insert(Statement& statement, const ShrunkRow& shrunk) {
  execute_with(statement, shrunk.pattern, as_signed(shrunk.index), shrunk.clients, shrunk.faults,
               shrunk.duration.count(), shrunk.minimal ? 1 : 0, shrunk.scenario);
}

ShrunkRow shrunk_in(const Statement& row) {
  ShrunkRow shrunk;
  shrunk.pattern = row.getColumn(0).getString();
  shrunk.index = static_cast<std::uint64_t>(row.getColumn(1).getInt64());
  shrunk.clients = row.getColumn(2).getInt64();
  shrunk.faults = row.getColumn(3).getInt64();
  shrunk.duration = Duration(row.getColumn(4).getInt64());
  shrunk.minimal = row.getColumn(5).getInt64() != 0;
  shrunk.scenario = row.getColumn(6).getString();
  return shrunk;
}

}  // namespace lockstep::campaign_tables
