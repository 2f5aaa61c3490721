#include "programs/deployment/invariants/sqlite_query.hpp"

#include <sqlite3.h>
#include <sys/sendfile.h>

#include <memory>

#include "programs/deployment/text.hpp"
#include "programs/sandbox/machine.hpp"

namespace lockstep::deployment {
namespace {

using SqliteRows = std::vector<std::vector<Datum>>;

// A query takes no simulated time, so only these limits end one that never finishes.
constexpr int most_sqlite_instructions = 100'000'000;
constexpr std::size_t most_sqlite_rows = 1'000'000;

thread_local WallTime time_of_sqlite_query;

/// The name of SQLite's usual interface to the system, but with the simulated clock.
const char* vfs_with_simulated_clock() {
  static sqlite3_vfs vfs = *sqlite3_vfs_find(nullptr);
  static const char* const name = [] {
    vfs.zName = "lockstep";
    vfs.xCurrentTimeInt64 = [](sqlite3_vfs*, sqlite3_int64* julian_milliseconds) {
      constexpr sqlite3_int64 unix_epoch = 210'866'760'000'000;
      *julian_milliseconds = unix_epoch + time_of_sqlite_query.time_since_epoch() / 1ms;
      return SQLITE_OK;
    };
    sqlite3_vfs_register(&vfs, 0);
    // The modifiers 'localtime' and 'utc' would use the host's time zone. Only this call can refuse
    // them, and Lockstep's own queries have neither.
    sqlite3_test_control(SQLITE_TESTCTRL_LOCALTIME_FAULT, 1);
    return vfs.zName;
  }();
  return name;
}

/// The query runs outside the sandbox, so it must reach no other file, no setting of the process
/// and no real entropy.
int authorize_query(void*, int action, const char* first, const char* second, const char*,
                    const char*) {
  const bool is_refused =
      action == SQLITE_ATTACH ||
      (action == SQLITE_PRAGMA && second != nullptr &&
       is_any_of(in_upper_case(first),
                 {"TEMP_STORE_DIRECTORY", "HARD_HEAP_LIMIT", "SOFT_HEAP_LIMIT"})) ||
      (action == SQLITE_FUNCTION &&
       is_any_of(second, {"random", "randomblob", "load_extension", "fts3_tokenizer"}));
  return is_refused ? SQLITE_DENY : SQLITE_OK;
}

bool copy_to_path(const programs::Descriptor& from, const std::string& path) {
  const programs::Descriptor to(
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  ssize_t copied = 1;
  while (copied > 0) copied = ::sendfile(to.number(), from.number(), nullptr, 1 << 30);
  return copied == 0;
}

std::vector<Datum> current_row_of(sqlite3_stmt* statement) {
  std::vector<Datum> row;
  for (int column = 0; column < sqlite3_column_count(statement); ++column) {
    const int type = sqlite3_column_type(statement, column);
    Datum& value = row.emplace_back();
    if (type == SQLITE_NULL) continue;
    const bool is_number = type == SQLITE_INTEGER || type == SQLITE_FLOAT;
    const unsigned char* const bytes = sqlite3_column_text(statement, column);
    value = {is_number ? Datum::Type::number : Datum::Type::string,
             std::string(bytes, bytes + sqlite3_column_bytes(statement, column))};
  }
  return row;
}

Result<SqliteRows> run_statements(sqlite3* database, const std::string& query) {
  SqliteRows rows;
  for (const char* rest = query.c_str(); *rest != '\0';) {
    sqlite3_stmt* statement = nullptr;
    int status = sqlite3_prepare_v2(database, rest, -1, &statement, &rest);
    const std::shared_ptr<sqlite3_stmt> owner(statement, sqlite3_finalize);
    if (statement != nullptr) {
      rows.clear();
      for (status = sqlite3_step(statement); status == SQLITE_ROW && rows.size() < most_sqlite_rows;
           status = sqlite3_step(statement))
        rows.push_back(current_row_of(statement));
    }
    if (status == SQLITE_ROW || status == SQLITE_INTERRUPT)
      return fail(ErrorCode::refused, "its query takes too many steps, or returns too many rows");
    if (status != SQLITE_OK && status != SQLITE_DONE)
      return fail(ErrorCode::refused, std::string("its query failed: ") + sqlite3_errmsg(database));
  }
  return rows;
}

}  // namespace

Result<SqliteRows> query_sqlite_copy(const programs::PathResolver& files, const std::string& path,
                                     const std::string& query, WallTime now) {
  const programs::SharedDirectory scratch;  // It is also removed after Lockstep was killed.
  ::chmod(scratch.path().c_str(), 0700);
  const std::string copy = scratch.path() + "/database";
  for (const char* const suffix : {"", "-wal", "-journal"}) {
    const programs::Descriptor file = files.open(path + suffix, O_RDONLY | O_NONBLOCK);
    if (file && !copy_to_path(file, copy + suffix))
      return programs::fail_with_errno("its SQLite file cannot be copied");
  }
  time_of_sqlite_query = now;
  sqlite3* database = nullptr;
  const int status =
      sqlite3_open_v2(copy.c_str(), &database, SQLITE_OPEN_READWRITE, vfs_with_simulated_clock());
  const std::shared_ptr<sqlite3> owner(database, sqlite3_close);
  if (status != SQLITE_OK) return fail(ErrorCode::refused, "its SQLite file cannot be opened");
  sqlite3_db_config(database, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
  sqlite3_set_authorizer(database, authorize_query, nullptr);
  sqlite3_progress_handler(database, most_sqlite_instructions, [](void*) { return 1; }, nullptr);
  return run_statements(database, query);
}

}  // namespace lockstep::deployment
