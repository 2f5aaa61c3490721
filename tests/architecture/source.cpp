// Reads sources.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <stdexcept>

#include "tests/architecture/house.hpp"

namespace lockstep::house {
namespace {

// Folders at the root that hold nothing we wrote.
bool is_foreign(const std::string& folder) {
  return folder.starts_with('.') || folder.starts_with("build") || folder == "out";
}

}  // namespace

Source make_source(std::string path, std::string text) {
  std::string code = code_only(text);
  return {std::move(path), std::move(text), std::move(code)};
}

std::string read_file(const std::string& path) {
  const std::ifstream in(path, std::ios::binary);
  if (!in) throw std::runtime_error(path + ": cannot be read");
  std::ostringstream text;
  text << in.rdbuf();
  return std::move(text).str();
}

std::vector<Source> read_sources(const std::string& root) {
  namespace fs = std::filesystem;
  std::vector<Source> sources;
  for (const auto& top : fs::directory_iterator(root)) {
    if (!top.is_directory() || is_foreign(top.path().filename().string())) continue;
    for (const auto& entry : fs::recursive_directory_iterator(top)) {
      const auto extension = entry.path().extension();
      std::string path = entry.path().lexically_relative(root).generic_string();
      if (extension != ".hpp" && extension != ".cpp") continue;
      sources.push_back(make_source(std::move(path), read_file(entry.path().string())));
    }
  }
  std::ranges::sort(sources, {}, &Source::path);
  return sources;
}

int line_at(std::string_view text, std::size_t offset) {
  return 1 + static_cast<int>(std::ranges::count(text.substr(0, offset), '\n'));
}

std::string top_folder(const std::string& path) {
  return path.substr(0, path.find('/'));
}

std::string stem(const std::string& path) {
  const auto slash = path.rfind('/');
  const auto name = slash == std::string::npos ? path : path.substr(slash + 1);
  return name.substr(0, name.find('.'));
}

std::string told(const std::vector<Finding>& findings) {
  std::string text;
  for (const auto& finding : findings) {
    text += finding.path + ":" + std::to_string(finding.line) + ": " + finding.what + "\n";
  }
  return text;
}

}  // namespace lockstep::house
