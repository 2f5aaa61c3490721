#pragma once
// The results of published lock libraries: which to use, and what its user must still handle.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reports/assess/test_renderers.hpp"

namespace lockstep::reports {

enum class LibraryResult : std::uint8_t {
  absent,         // not run: its packages are missing, or the time limit was reached
  undecided,      // the runs were inconclusive
  excludes,       // one client at a time
  other_failure,  // such as a program that fails at every start
  deadlock,       // no client could acquire the lock any more
  two_held,       // two clients thought they held the lock
  update_lost     // two holders, and one overwrote the other's update
};
/// Returns the name used in JSON: "excludes", "two held".
std::string_view name_of(LibraryResult result);

/// The party that could prevent a failure.
enum class ResponsibleParty : std::uint8_t { nobody, service, user, library };
std::string_view name_of(ResponsibleParty answerable);

/// When a stale holder learned that it had lost the lock.
enum class LossNotice : std::uint8_t { not_applicable, in_time, late, never };
/// Returns the name used in JSON: "in time", "late", "never".
std::string_view name_of(LossNotice notice);

struct LibraryCell {
  std::string fault;  // the column's code
  LibraryResult result{};
  LossNotice notified = LossNotice::not_applicable;
  ResponsibleParty answerable{};
  std::string remedy{};    // the recommended fix
  std::string sentence{};  // what happened, or why the result is inconclusive
  std::uint64_t runs = 0;  // the seeds with which it was tested
  std::uint64_t seed = 0;  // the seed that reproduces the result
  std::string again{};     // the command that reproduces it
  std::string story{};     // the file with the event trace; empty if none was saved
  std::string report{};    // the bug report; empty if the library is not at fault
};

/// A run of `lockstep test`.
struct LibraryTest {
  bool is_failover = false;
  TestStatus status{};
  std::string summary;
  std::string page{};  // empty if none was saved
};

/// A risk of `lockstep test`, which the library's user must handle.
struct LibraryRisk {
  std::string name;         // "pause"
  std::int64_t margin = 0;  // as Margin::safe; zero if there is none
  std::string remedy{};
};
/// "7.9 s"; empty without a margin.
std::string margin_of(const LibraryRisk& risk);

struct LibraryRow {
  std::string name;
  std::string title;
  std::string version;  // empty if the library is not installed
  std::string language;
  std::string service;  // "redis"
  std::string lifetime;
  std::string source;
  std::vector<std::string> missing;
  std::vector<LibraryCell> cells;  // in the order of the columns
  std::vector<LibraryTest> tests{};
  std::uint64_t runs = 0;
  std::string purpose{};   // empty for a general lock
  std::string outdated{};  // why the version is not the current release
  /// The report of a bug of this version that was confirmed on real processes. It is set only if
  /// all faults are tested, because it makes the row a BUG.
  std::string confirmed_in{};
  std::vector<LibraryRisk> risks{};
  std::vector<std::string> faults_with_bugs{};
  bool has_tokens = false;                         // its program reported fencing tokens
  LossNotice notice = LossNotice::not_applicable;  // the earliest that a stale holder got
  std::optional<Duration> blocked_by_crash{};
  bool is_partial = false;  // A time limit or an interrupt ended its tests.
  std::string inputs{};     // a digest of all that decides its results; empty until it is finished
};

struct LibraryColumn {
  std::string name;      // "partition"
  std::string heading;   // "the holder cannot reach the server"
  std::string remedy{};  // for a risk
};

struct LibraryTable {
  std::string command;  // the command that reproduces the table
  std::vector<LibraryColumn> columns;
  std::vector<LibraryRow> rows;
  bool interrupted = false;
  bool all_tried = true;  // every kind of fault has a column
};

bool is_failure(const LibraryCell& cell);
bool is_library_bug(const LibraryCell& cell);
/// A bug is worse than a risk, and an inconclusive result is worse than a pass.
bool is_worse(const LibraryCell& a, const LibraryCell& b);

TestStatus status_of(const LibraryRow& row);
/// "BUG", "RISK", "PASS" or "UNKNOWN", and whether it is partial.
std::string status_label_of(const LibraryRow& row);
/// "redis", or "files".
std::string store_of(const LibraryRow& row);
/// The title and the version.
std::string title_of(const LibraryRow& row);
/// "automatic", "not automatic" or "no lease".
std::string_view renewal_of(const LibraryRow& row);
/// Whether it has fencing tokens: "yes" or "no". Empty if it has not run.
std::string_view tokens_of(const LibraryRow& row);
/// How long the lock stayed taken after its holder's crash; empty if no run showed that.
std::string blocked_time_of(const LibraryRow& row);
/// The report of its confirmed bug; empty if it has none, or has not run.
std::string report_of(const LibraryRow& row);
/// Its purpose, and why its version is old; often empty.
std::string remarks_on(const LibraryRow& row);
/// The library's bug, the faults that its user must handle, or why it has no result.
std::string advice_for(const LibraryTable& table, const LibraryRow& row);

struct RiskRemedy {
  std::string faults;  // "pause, failover"
  std::string remedy;
};
/// For the risks of the libraries that have no bug.
std::vector<RiskRemedy> remedies_of(const LibraryTable& table);

}  // namespace lockstep::reports
