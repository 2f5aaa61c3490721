#pragma once
// Somebody who follows a page: in a folder of his own, with Lockstep installed and nothing else of
// it.

#include <filesystem>
#include <string>
#include <vector>

#include "tests/sdk/shell.hpp"

namespace lockstep::pages {

/// How much smaller the work is than what is printed: `--runs N` is typed as --runs 200 at most.
std::string smaller(const std::string& command);

/// Does the command start what a test should not: installs, downloads, other machines?
bool is_for_another_machine(const std::string& command);

/// Why the words of `lockstep VERB --flag ...` are not those of the program, or "".
std::string unknown_words(const std::string& mention);

/// The same for `./dev VERB --flag`, which is looked up in its help.
std::string unknown_to_dev(const std::string& command);

class Reader {
 public:
  /// Begins in an empty folder, or in a copy of `begins_with`.
  Reader(std::filesystem::path folder, const std::filesystem::path& begins_with);
  ~Reader();

  /// In the folder to which earlier commands went. A browser that is opened is closed by Ctrl-C.
  Said types(const std::string& command);
  void writes(const std::string& file, const std::vector<std::string>& lines) const;
  std::filesystem::path began_in() const { return folder_ / "here"; }

 private:
  std::filesystem::path folder_;
  std::filesystem::path now_in_;
};

}  // namespace lockstep::pages
