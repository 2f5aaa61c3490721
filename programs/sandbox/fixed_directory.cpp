#include "programs/sandbox/fixed_directory.hpp"

#include <algorithm>
#include <filesystem>

namespace lockstep::programs {

bool wants_fixed_directory(const Program& program) {
  const auto leads_up = [](const std::string& word) {
    return word.find("..") != std::string::npos;
  };
  return !program.container && !program.argv.empty() &&
         std::filesystem::path(program.argv.front()).filename() == "java" &&
         program.working_directory != data_dir && program.working_directory != "/" &&
         std::ranges::none_of(program.argv, leads_up) &&
         std::ranges::none_of(program.environment, leads_up);
}

std::optional<std::string> real_path_behind(const std::string& path,
                                            const std::string& real_directory) {
  std::string real = real_directory;
  for (std::string shown = fixed_directory; shown != "/var/tmp"; shown.resize(shown.rfind('/'))) {
    if ((path + "/").starts_with(shown + "/")) return real + path.substr(shown.size());
    real += "/..";
  }
  return std::nullopt;
}

}  // namespace lockstep::programs
