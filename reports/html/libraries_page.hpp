#pragma once
// The results of published lock libraries under each fault, as an HTML page or a Markdown table.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::reports {

enum class LibraryResult : std::uint8_t {
  absent,      // not run: its packages are missing, or the time limit was reached
  undecided,   // the runs were inconclusive
  excludes,    // one client at a time
  deadlock,    // no client could acquire the lock any more
  two_held,    // two clients thought they held the lock
  update_lost  // two holders, and one overwrote the other's update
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
  std::uint64_t runs = 0;
  std::uint64_t seed = 0;  // the seed that reproduces the result
  std::string again{};     // the command that reproduces it
  std::string story{};     // the file with the event trace; empty if none was saved
  std::string report{};    // the bug report; empty if the library is not at fault
};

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
};

struct LibraryColumn {
  std::string code;     // "pause"
  std::string heading;  // "the holder is paused for 15 s"
  std::string name{};   // "client-pause"
};

struct LibraryTable {
  std::string command;  // the command that reproduces the table
  std::vector<LibraryColumn> columns;
  std::vector<LibraryRow> rows;
  bool interrupted = false;
  bool all_tried = true;  // every kind of fault has a column
};

/// Returns a self-contained HTML file.
std::string libraries_page(const LibraryTable& table);
std::string libraries_markdown(const LibraryTable& table);

}  // namespace lockstep::reports
