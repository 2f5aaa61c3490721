#pragma once
// A lock library that people use, as it is published: a program that uses it as its README shows.
// Each is one file of data/libraries/, whose first comment says what it is (docs/libraries.md).

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

namespace lockstep::workers {

/// What ends a lock that nobody gives back, as the library has it.
enum class Lifetime : std::uint8_t {
  lease,       ///< a time that its user chose
  renewed,     ///< such a time, which the library puts off as long as its user works
  session,     ///< the service has not heard of the client for long enough
  connection,  ///< the connection to the service ends
  process,     ///< the process does
  nothing      ///< somebody who removes it by hand
};
std::string_view words_of(Lifetime lifetime);

struct Library {
  std::string name;                // as it is typed: its file's, without the ending
  std::string file;                // "data/libraries/redis-py.py"
  std::string title;               // "redis-py"
  std::string service;             // the command of the real server; "none"
  std::string source;              // where its code is
  std::vector<std::string> known;  // addresses of reports on what goes wrong
  Lifetime lifetime{};
  std::vector<std::string> npm;     // packages, with the version: "redlock@4.2.0"
  std::vector<std::string> debian;  // packages; the service's, too
  std::vector<std::string> conda;   // of conda-forge, for programs that Debian lacks
  std::vector<std::string> jars;    // of Debian's /usr/share/java

  std::string language() const;
  /// Where `./dev libraries` has put what it built: build/libraries beside data/, or else beside
  /// the library's own directory.
  std::string build_directory() const;
  /// What runs it, with `seconds` of work under each lock.
  std::string command(int seconds) const;
};

/// Reads the first comment of such a file. An error says what is wrong in it.
Result<Library> library_in(const std::string& text, const std::string& file);

/// All of a folder, by name. Files that say nothing of a library are what the others share.
Result<std::vector<Library>> libraries_in(const std::string& folder);

/// What of a library is on this machine.
struct Installed {
  std::string version;               // of its first package
  std::vector<std::string> missing;  // packages: empty when it can run
};
Installed installed(const Library& library);

}  // namespace lockstep::workers
