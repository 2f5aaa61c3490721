#pragma once
// The published lock libraries that Lockstep tests. Each is a program in data/libraries/ that uses
// the library as its README shows. Its first comment describes it (docs/libraries.md).

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

namespace lockstep::deployment {

/// What ends a lock that its holder never releases, according to the library.
enum class Lifetime : std::uint8_t {
  lease,       ///< A TTL that the user chose expires.
  renewed,     ///< A TTL expires, which the library renews while the holder works.
  session,     ///< The service has not heard from the client for too long.
  connection,  ///< The connection to the service closes.
  process,     ///< The holder's process ends.
  nothing      ///< Someone must remove the lock manually.
};
std::string_view lifetime_name(Lifetime lifetime);

struct Library {
  std::string name;                // the file name without its extension
  std::string file;                // "data/libraries/redis-py.py"
  std::string title;               // "redis-py"
  std::string service;             // the value of --service for one real server, or "none"
  std::string source;              // the URL of the library's source code
  std::vector<std::string> known;  // URLs of known bug reports
  Lifetime lifetime{};
  std::vector<std::string> npm;     // packages with their versions: "redlock@4.2.0"
  std::vector<std::string> debian;  // packages, including those of the service
  std::vector<std::string> conda;   // conda-forge packages, for programs that Debian lacks
  std::vector<std::string> jars;    // files in Debian's /usr/share/java
  std::int64_t servers = 1;         // independent ones; Redlock needs several
  std::string service_name{};       // as the header has it
  std::string failover{};           // the value of --service for a cluster; empty if there is none
  /// Instead of `failover`: the text of services/NAME.toml beside the library's file.
  std::string own_cluster{};
  /// "maven", "go", "pypi" or "cargo". Each program gets its own copy of these registries'
  /// packages, so two programs can use different versions of one dependency.
  std::string registry{};
  std::vector<std::string> packages{};  // from `registry`, with their versions: "pottery==3.0.1"
  std::string purpose{};                // "scheduler"; empty for a general lock
  std::string outdated{};               // why the tested version is not the current release
  /// The name of a file in docs/bug-reports/, and the version in which its bug was confirmed.
  std::string report{};
  std::string reported_version{};
  /// The server may keep a lock for longer than the program asks, so a test must measure how long.
  bool has_measured_lease = false;

  std::string language() const;
  /// Where `./dev libraries` has put what it built: build/libraries beside data/, or else beside
  /// the library's own directory.
  std::string build_directory() const;
  /// The shell command that runs the program, with `seconds` of work in each critical section.
  std::string command(int seconds) const;
};

/// Parses the first comment of a library's file. An error says which line is missing or invalid.
Result<Library> parse_library(const std::string& text, const std::string& file);

/// Loads all libraries in a directory, sorted by name. Files without a "Library:" line are shared
/// helpers, and are skipped.
Result<std::vector<Library>> load_libraries(const std::string& folder);

/// Which of a library's packages are installed on this machine.
struct Installed {
  std::string version;               // the version of its first package
  std::vector<std::string> missing;  // Empty if the library can run.
};
Installed installed(const Library& library);

}  // namespace lockstep::deployment
