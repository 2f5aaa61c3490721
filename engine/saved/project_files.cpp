#include "engine/saved/project_files.hpp"

#include <algorithm>
#include <deque>
#include <fstream>
#include <initializer_list>
#include <set>
#include <string_view>
#include <vector>

#include "engine/saved/file_names.hpp"
#include "formats/text/checksum.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

/// A test may start in a home directory. A change beyond these limits is not seen, which can make a
/// result UNKNOWN, but never a pass.
constexpr std::size_t most_listed_entries = 20'000;
constexpr std::uintmax_t most_checksummed_bytes = 256 << 20;

/// The checksums are committed, so they are too short to confirm a guess of a file's secret.
constexpr std::size_t project_checksum_digits = 4;

bool has_extension(const fs::path& file, std::initializer_list<std::string_view> extensions) {
  return std::ranges::count(extensions, file.extension().string()) > 0;
}

bool is_part_of_project(const fs::path& directory) {
  const auto has = [&](const char* name) {
    std::error_code absent;
    return fs::exists(directory / name, absent);
  };
  const fs::path name = directory.filename();
  return name != "node_modules" && name != "__pycache__" && !has("pyvenv.cfg") &&
         !has("CACHEDIR.TAG") && !has("CMakeCache.txt") && !has(finding_file_name) &&
         !has(manifest_name);
}

bool is_compiled_source(const fs::path& file) {
  return has_extension(file, {".go", ".java", ".kt", ".scala", ".rs", ".c", ".cc", ".cpp", ".cs"});
}

/// As git decides it.
bool is_binary_file(const fs::path& file) {
  std::string start(8000, '\0');
  std::ifstream in(file, std::ios::binary);
  in.read(start.data(), std::ssize(start));
  return start.find('\0') < static_cast<std::size_t>(in.gcount());
}

/// Two builds of one source differ, so a compiled program counts only if it has no sources here.
bool can_hold_fix(const fs::path& file, bool has_sources) {
  if (has_extension(file, {".md", ".rst", ".log", ".out", ".env", ".pem", ".key", ".crt"}))
    return false;
  if (!is_binary_file(file)) return true;
  return !has_sources && has_extension(file, {"", ".jar", ".war", ".class", ".so", ".dll"});
}

/// Those nearest to the top come first, and each directory is listed completely or not at all.
std::vector<fs::path> files_below(const fs::path& top) {
  std::vector<fs::path> files;
  std::size_t listed = 0;
  for (std::deque<fs::path> queue{top}; !queue.empty() && listed < most_listed_entries;
       queue.pop_front()) {
    std::error_code unreadable;
    std::set<fs::directory_entry> entries;
    for (fs::directory_iterator at(queue.front(), unreadable), end; at != end;
         at.increment(unreadable))
      entries.insert(*at);
    listed += entries.size();
    for (const fs::directory_entry& entry : entries) {
      if (entry.path().filename().string().starts_with('.')) continue;
      if (entry.is_regular_file(unreadable)) {
        files.push_back(entry.path());
      } else if (entry.is_directory(unreadable) && !entry.is_symlink(unreadable) &&
                 is_part_of_project(entry.path())) {
        queue.push_back(entry.path());
      }
    }
  }
  return files;
}

std::string entry_of_file(const fs::path& relative) {
  if (!relative.has_parent_path()) return relative;
  return relative.parent_path() / ("*" + relative.extension().string());
}

}  // namespace

ProjectFiles files_of_project(const fs::path& directory) {
  const std::vector<fs::path> files = files_below(directory);
  const bool has_sources = std::ranges::any_of(files, is_compiled_source);
  ProjectFiles entries;
  std::set<std::string> incomplete;
  std::uintmax_t bytes = 0;
  for (const fs::path& file : files) {
    std::error_code unreadable;
    const std::uintmax_t size = fs::file_size(file, unreadable);
    // A file to which the shell redirects this test's output is still empty.
    if (unreadable || size == 0 || !can_hold_fix(file, has_sources)) continue;
    const std::string entry = entry_of_file(file.lexically_relative(directory));
    if (bytes + size > most_checksummed_bytes) {
      incomplete.insert(entry);
      continue;
    }
    bytes += size;
    entries[entry] += file.filename().string() + "/" + checksum_of_file(file);
  }
  std::erase_if(entries, [&](const auto& one) { return incomplete.contains(one.first); });
  for (auto& [entry, text] : entries) text = checksum_of(text).substr(0, project_checksum_digits);
  return entries;
}

bool has_changed(const ProjectFiles& before, const ProjectFiles& now) {
  return std::ranges::any_of(before, [&](const auto& one) {
    const auto today = now.find(one.first);
    return today != now.end() && today->second != one.second;
  });
}

}  // namespace lockstep
