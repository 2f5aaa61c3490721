#pragma once
// What became of published lock libraries under each fault: a page, and the same as Markdown. The
// question first: which library may I use where?

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::reports {

enum class LibraryResult : std::uint8_t {
  absent,        // its packages are not here, or the time was over: nothing was tried
  undecided,     // it was tried, and nothing can be said
  excludes,      // one client at a time
  stands_still,  // nobody got the lock any more
  two_held,      // two believed at once
  update_lost    // and one wiped out what the other wrote
};
/// As JSON has it: "excludes", "two held".
std::string_view name_of(LibraryResult result);

/// In whose hands it is that this does not happen.
enum class Answerable : std::uint8_t { nobody, service, user, library };
std::string_view name_of(Answerable answerable);

struct LibraryCell {
  std::string fault;  // the column's code
  LibraryResult result{};
  std::string told{};  // when who lost the lock heard of it: "in time", "late", "never"
  Answerable answerable{};
  std::string remedy{};    // what would help
  std::string sentence{};  // what happened, or why nothing can be said
  std::uint64_t runs = 0;
  std::uint64_t seed = 0;  // that shows it
  std::string again{};     // the command that shows it
  std::string story{};     // the file that tells it; empty: none was kept
  std::string report{};    // the file for its maintainers; empty: it is not theirs to mend
};

struct LibraryRow {
  std::string name;
  std::string title;
  std::string version;  // empty: it is not installed
  std::string language;
  std::string service;  // "redis"
  std::string lifetime;
  std::string source;
  std::vector<std::string> missing;
  std::vector<LibraryCell> cells;  // in the order of the columns
};

struct LibraryColumn {
  std::string code;     // "pause"
  std::string heading;  // "a client stands still for 15 s"
};

struct LibraryTable {
  std::string command;  // that makes it again
  std::vector<LibraryColumn> columns;
  std::vector<LibraryRow> rows;
  bool interrupted = false;
  bool all_tried = true;  // every kind of trouble there is has its column
};

/// One self-contained file of HTML.
std::string libraries_page(const LibraryTable& table);
std::string libraries_markdown(const LibraryTable& table);

}  // namespace lockstep::reports
