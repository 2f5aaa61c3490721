#pragma once
// What an application's source files suggest about its configuration. Only drafts and hints use
// this, and no result depends on it.

#include <cstdint>
#include <filesystem>
#include <set>
#include <string>
#include <utility>

namespace lockstep {

struct SourceHints {
  std::set<std::string> variables;     // that the code reads from its environment
  std::set<std::string> imports;       // the words of its imports and dependencies, in upper case
  std::set<std::string> quoted_names;  // such as "DATABASE_URL", which may be variables too
  /// The names that the code compares with that of a database, as in DB == "postgres".
  std::set<std::pair<std::string, std::string>> database_choices;
  std::string sql_url;     // the first that is hard-coded
  std::uint16_t port = 0;  // the first that the code listens on
};

/// Skips tests, installed packages and hidden directories. In a very large tree, it reads only the
/// files that are closest to the top.
SourceHints hints_from_sources(const std::filesystem::path& directory);

}  // namespace lockstep
