#include "programs/debug/tool_search.hpp"

#include <unistd.h>

#include <algorithm>
#include <sstream>

namespace lockstep::programs {

std::string find_tool(const std::string& name, const ProcessSetup& process) {
  using std::filesystem::path;
  std::vector<path> places;
  const auto add_listed = [&](const std::string& prefix, const char* below) {
    for (const std::string& variable : process.variables) {
      if (!variable.starts_with(prefix)) continue;
      std::istringstream list(variable.substr(prefix.size()));
      for (std::string one; std::getline(list, one, ':');) places.push_back(path(one) / below);
    }
  };
  // The executable of a virtual environment is a link, so only the command line shows its place.
  for (std::size_t i = 0; i < std::min<std::size_t>(process.words.size(), 2); ++i) {
    const path word = process.words[i];
    if (word.has_parent_path()) places.push_back(word.parent_path());
  }
  add_listed("VIRTUAL_ENV=", "bin");
  add_listed("PYTHONPATH=", "bin");           // pip install --target
  add_listed("PYTHONPATH=", "../../../bin");  // PREFIX/lib/pythonX.Y/site-packages
  add_listed("PATH=", "");
  places.push_back(process.executable.parent_path());
  add_listed("HOME=", ".local/bin");  // pip install --user
  std::error_code absent;
  places.push_back(std::filesystem::read_symlink("/proc/self/exe", absent).parent_path());
  for (const path& place : places) {
    const path file = process.directory / place / name;
    if (std::filesystem::is_regular_file(file, absent) && ::access(file.c_str(), X_OK) == 0)
      return file.lexically_normal();
  }
  return name;
}

}  // namespace lockstep::programs
