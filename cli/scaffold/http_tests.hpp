#pragma once
// Finds the tests that can be a load, and their commands.

#include <cstdint>
#include <string>
#include <vector>

#include "cli/scaffold/project_tree.hpp"

namespace lockstep::drafting {

/// In `options` and in the values of `variables`, {address} stands for the host and the port.
struct HttpTests {
  std::string command{};
  std::string options{};  // follow the command
  Variables variables{};
  Words credentials{};         // variables that the tests read, and that only the user can set
  std::string missing_tool{};  // empty if the command can run
  std::uint16_t port = 0;      // in their local URLs
  std::size_t files = 0;
  std::size_t all_files = 0;  // of its kind, if the command runs only some
  bool is_in_process = false;
  Words database_variables{};  // from which the tests read the URL of a database of their own

  bool takes_address() const { return !options.empty() || !variables.empty(); }
};

bool is_python_test(const std::string& file);
/// The script that names the directory, or else one for such tests, or else `test`.
std::string npm_test_script(const Variables& scripts, const std::string& directory);

/// The best come first: those that can run, those that use a running server, and those with the
/// most files. `openapi` may be empty.
std::vector<HttpTests> find_http_tests(const ProjectTree& tree, const std::string& openapi);

}  // namespace lockstep::drafting
