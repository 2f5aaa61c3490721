#include "cli/scaffold/project_tree.hpp"

#include <algorithm>
#include <deque>
#include <fstream>

#include "formats/text/decoding.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep::drafting {
namespace {

constexpr std::size_t most_tree_entries = 20'000;
constexpr std::size_t most_text_bytes = 256 << 10;
constexpr std::size_t longest_matched_line = 400;

bool is_generated(const ProjectTree& tree, const std::string& directory) {
  const std::string name = name_of(directory);
  return name.starts_with('.') || tree.has(joined(directory, "pyvenv.cfg")) ||
         is_any_of(name,
                   {"node_modules", "site-packages", "vendor", "venv", "build", "dist", "target",
                    "__pycache__", "lockstep-findings", "lockstep-report", "lockstep-shards"});
}

}  // namespace

ProjectTree::ProjectTree(std::filesystem::path root) : root_(std::move(root)) {
  if (root_.empty()) root_ = ".";
  std::size_t entries = 0;
  for (std::deque<std::string> queue{""}; !queue.empty(); queue.pop_front()) {
    for (const std::string& path : entries_of(queue.front())) {
      if (++entries > most_tree_entries) return;
      std::error_code unreadable;
      if (std::filesystem::is_regular_file(root_ / path, unreadable)) {
        files_.push_back(path);
      } else if (!std::filesystem::is_symlink(root_ / path, unreadable) &&
                 !is_generated(*this, path)) {
        queue.push_back(path);
      }
    }
  }
}

Words ProjectTree::entries_of(const std::string& directory) const {
  Words paths;
  std::error_code unreadable;
  for (std::filesystem::directory_iterator at(root_ / directory, unreadable), end; at != end;
       at.increment(unreadable)) {
    const std::string name = at->path().filename();
    if (printable(name) == name) paths.push_back(joined(directory, name));
  }
  std::ranges::sort(paths);
  return paths;
}

bool ProjectTree::has(const std::string& path) const {
  std::error_code absent;
  return std::filesystem::exists(root_ / path, absent);
}

std::string ProjectTree::first_of(const Words& paths) const {
  const auto found = std::ranges::find_if(paths, [this](const auto& path) { return has(path); });
  return found == paths.end() ? "" : *found;
}

std::string ProjectTree::bytes(const std::string& file, std::size_t most) const {
  std::error_code absent;
  const std::uintmax_t size = std::filesystem::file_size(root_ / file, absent);
  if (absent) return "";
  std::string start(std::min<std::uintmax_t>(size, most), '\0');
  std::ifstream in(root_ / file, std::ios::binary);
  in.read(start.data(), static_cast<std::streamsize>(start.size()));
  start.resize(static_cast<std::size_t>(in.gcount()));
  return start;
}

std::string ProjectTree::text(const std::string& file) const {
  const std::string start = bytes(file, most_text_bytes);
  return decode_text(start).value_or(start);
}

std::string name_of(const std::string& path) {
  return path.substr(path.rfind('/') + 1);
}

std::string parent_of(const std::string& path) {
  return has_part(path, "/") ? path.substr(0, path.rfind('/')) : "";
}

std::string joined(const std::string& directory, const std::string& name) {
  return directory.empty() ? name : directory + "/" + name;
}

bool belongs_to_tests(const std::string& file) {
  return has_any("/" + file,
                 {"/test/", "/tests/", "/spec/", "/e2e/", "/__tests__/", "/testdata/", "/test_",
                  "_test.", "/tests.py", ".test.", ".spec.", "-spec.", "/conftest.py"});
}

bool has_any(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [text](std::string_view part) { return has_part(text, part); });
}

std::vector<Words> matches_in(std::string_view text, std::string_view needle,
                              const std::regex& pattern) {
  std::vector<Words> matches;
  for (std::size_t at = text.find(needle); at < text.size(); at = text.find(needle, at)) {
    const std::size_t start = at == 0 ? 0 : text.rfind('\n', at - 1) + 1;
    const std::size_t end = std::min(text.find('\n', at), text.size());
    const std::string line(text.substr(start, std::min(end - start, longest_matched_line)));
    at = end + 1;
    const std::string_view code = deployment::stripped(line);
    if (code.starts_with('#') || code.starts_with("//")) continue;
    for (std::sregex_iterator match(line.begin(), line.end(), pattern), last; match != last;
         ++match)
      matches.emplace_back(std::next(match->begin()), match->end());
  }
  return matches;
}

std::string first_match(std::string_view text, std::string_view needle, const std::regex& pattern) {
  const std::vector<Words> matches = matches_in(text, needle, pattern);
  return matches.empty() ? "" : matches.front().front();
}

std::string passage_at(std::string_view text, std::string_view needle) {
  std::string passage(text.substr(std::min(text.find(needle), text.size()), longest_matched_line));
  std::ranges::replace(passage, '\n', ' ');
  return passage;
}

}  // namespace lockstep::drafting
