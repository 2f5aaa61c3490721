#pragma once
// The servers that a deployment can name, such as "postgres". Each is one file in data/services/.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::deployment {

using Words = std::vector<std::string>;

/// The members are the keys of a service file. Words may contain {data}, {host}, {port}, {user},
/// {password} and {database}. A value is never split into words.
struct ServiceKind {
  Words names;           // the first is the usual one; all count as URL schemes
  std::string packages;  // Debian's
  Words programs;        // what must be installed: names in PATH or `directories`, or paths
  Words directories;     // glob patterns, of which the last match is used
  std::string protocol;  // "redis", "postgres", "mysql", or empty if Lockstep cannot decode it
  std::uint16_t port = 0;
  std::string user;
  std::string database;

  std::vector<Words> prepare;  // fills the data directory, before the server first starts
  Words command;
  Words with_password;  // These three are appended to `command` if they apply.
  Words with_user;
  Words with_tls;
  std::string ready;  // what the server prints when it is ready; if empty, its port decides

  Words create_database;  // runs if the application uses another than `database`
  Words client;
  Words client_with_password;
  Words client_with_tls;
  Words query;  // appended to `client`, with {query} or its {words}; prints rows of tabbed columns
  Words init;   // appended to `client` to run the statements in {file}
};

const std::vector<ServiceKind>& service_kinds();
/// Null if no kind has that name.
const ServiceKind* find_service_kind(std::string_view name);

/// The path of one of the kind's programs; empty if it is not installed.
std::string find_service_program(const ServiceKind& kind, const std::string& program);
/// Whether a program is in PATH or /usr/sbin, or a path with wildcards matches a file.
bool is_installed(const std::string& program);
/// The first of the kind's programs that is not installed; empty if all are.
std::string missing_program(const ServiceKind& kind);

}  // namespace lockstep::deployment
