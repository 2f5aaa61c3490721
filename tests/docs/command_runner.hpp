#pragma once
// Runs the commands of a documentation page in a temporary directory, with an installed Lockstep.

#include <filesystem>
#include <string>
#include <vector>

#include "tests/sdk/shell.hpp"

namespace lockstep::pages {

/// Returns the command with `--runs N` reduced to at most 200, to keep the tests fast.
std::string limit_runs(const std::string& command);

/// Whether the command installs or downloads something, or uses other machines. Tests skip those.
bool needs_other_machines(const std::string& command);

/// Checks `lockstep COMMAND --flag ...` against its help. Returns an error message, or "".
std::string check_lockstep_usage(const std::string& mention);

/// Checks `./dev COMMAND --flag ...` against the help of ./dev. Returns an error message, or "".
std::string check_dev_usage(const std::string& command);

class CommandRunner {
 public:
  /// Starts in an empty directory, or in a copy of `initial_files` if that is not empty.
  CommandRunner(std::filesystem::path directory, const std::filesystem::path& initial_files);
  ~CommandRunner();

  /// Runs a command in the directory where the last one ended. A command that opens a browser is
  /// interrupted, as with Ctrl-C.
  Said run(const std::string& command);
  /// Runs a command without an effect on later ones.
  Said run_in_copy(const std::string& command);
  void write_file(const std::string& file, const std::vector<std::string>& lines) const;
  std::filesystem::path start_directory() const { return root_ / "here"; }

 private:
  std::filesystem::path root_;
  std::filesystem::path working_directory_;
};

}  // namespace lockstep::pages
