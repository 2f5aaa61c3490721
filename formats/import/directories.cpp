// Which files stand for a folder.
#include <fmt/core.h>

#include <algorithm>

#include "formats/import/recorded_files.hpp"
#include "formats/text/shell_word.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t most_files = 10'000;

/// The files of a folder and those in it. A run stands there in several forms: one of them counts.
struct FolderFiles {
  std::vector<fs::path> runs{};
  std::vector<fs::path> others{};
};

/// The history of the run that this folder is of; of several, that of the latest.
std::optional<fs::path> run_in(const fs::path& folder) {
  std::error_code error;
  for (const char* name :
       {"history.jsonl", "history.pb", "history.edn", "history.edn.gz", "history.txt", "jepsen.log",
        "latest/history.edn", "latest/history.txt"}) {
    if (fs::is_regular_file(folder / name, error)) return folder / name;
  }
  return std::nullopt;
}

/// False where there are too many.
bool look_into(const fs::path& folder, FolderFiles& found, int depth = 0) {
  if (const std::optional<fs::path> run = run_in(folder)) {
    found.runs.push_back(*run);
    return true;
  }
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    const bool hidden = at->path().filename().string().starts_with('.');
    if (hidden || found.others.size() > most_files) continue;
    std::error_code unknown;
    if (at->is_regular_file(unknown)) {
      found.others.push_back(at->path());
    } else if (at->is_directory(unknown) && !at->is_symlink(unknown) && depth < 8) {
      if (!look_into(at->path(), found, depth + 1)) return false;
    }
  }
  return found.others.size() <= most_files;
}

}  // namespace

FileResult<std::vector<fs::path>> files_of(const fs::path& path) {
  std::error_code error;
  if (!fs::is_directory(path, error)) return std::vector<fs::path>{path};
  FolderFiles found;
  if (!look_into(path, found)) {
    return misread(whole_file, fmt::format("the folder has more than {} files", most_files));
  }
  if (found.runs.size() > 1) {
    return misread(whole_file, "there are several runs in this folder",
                   "name one of them: " + shell_word(found.runs.front().parent_path().string()));
  }
  if (!found.runs.empty()) return found.runs;
  std::sort(found.others.begin(), found.others.end());
  if (found.others.empty()) return misread(whole_file, "the folder has no file");
  return found.others;
}

}  // namespace lockstep
