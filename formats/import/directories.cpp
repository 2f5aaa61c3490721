// Chooses the files to read from a directory.
#include <fmt/core.h>

#include <algorithm>

#include "formats/import/recorded_files.hpp"
#include "formats/text/shell_word.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t max_files = 10'000;

/// The files under a directory. A run saves its history in several formats, and only one is listed.
struct DirectoryFiles {
  std::vector<fs::path> runs{};
  std::vector<fs::path> others{};
};

/// Returns the history file if the directory holds a run, or the latest one if it is a Jepsen
/// store.
std::optional<fs::path> find_run_history(const fs::path& directory) {
  std::error_code error;
  for (const char* name :
       {"history.jsonl", "history.pb", "history.edn", "history.edn.gz", "history.txt", "jepsen.log",
        "latest/history.edn", "latest/history.txt"}) {
    if (fs::is_regular_file(directory / name, error)) return directory / name;
  }
  return std::nullopt;
}

/// Searches the directory recursively. Returns false if it has too many files.
bool collect_files(const fs::path& directory, DirectoryFiles& found) {
  if (const std::optional<fs::path> run = find_run_history(directory)) {
    found.runs.push_back(*run);
    return true;
  }
  std::error_code error;
  for (fs::directory_iterator at(directory, error), end; !error && at != end; at.increment(error)) {
    const bool hidden = at->path().filename().string().starts_with('.');
    if (hidden || found.others.size() > max_files) continue;
    std::error_code unknown;
    if (at->is_regular_file(unknown)) {
      found.others.push_back(at->path());
    } else if (at->is_directory(unknown) && !at->is_symlink(unknown)) {
      if (!collect_files(at->path(), found)) return false;
    }
  }
  return found.others.size() <= max_files;
}

}  // namespace

FileResult<std::vector<fs::path>> input_files(const fs::path& path) {
  std::error_code error;
  if (!fs::is_directory(path, error)) return std::vector<fs::path>{path};
  DirectoryFiles found;
  if (!collect_files(path, found)) {
    return misread(whole_file, fmt::format("the directory has more than {} files", max_files));
  }
  if (found.runs.size() > 1) {
    return misread(
        whole_file, "this directory contains several runs",
        "pass one of them, such as " + shell_word(found.runs.front().parent_path().string()));
  }
  if (!found.runs.empty()) return found.runs;
  std::sort(found.others.begin(), found.others.end());
  if (found.others.empty()) return misread(whole_file, "the directory contains no files");
  return found.others;
}

}  // namespace lockstep
