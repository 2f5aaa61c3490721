#include "programs/deployment/hooks/language_hooks.hpp"

#include <fmt/core.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "hook_files.hpp"
#include "programs/cache_directory.hpp"

namespace lockstep::deployment {
namespace {

/// Other tests may use the file right now, so it is written only if it differs.
void store_hook(const std::filesystem::path& file, std::string_view text) {
  std::ostringstream stored;
  stored << std::ifstream(file).rdbuf();
  if (stored.str() != text) std::ofstream(file) << text;
}

}  // namespace

std::vector<std::string> variables_of(const LanguageHooks& hooks) {
  const std::filesystem::path directory = programs::cache_directory(hooks.name);
  const std::filesystem::path node_file = directory / hooks.node_file;
  store_hook(directory / "lockstep_hook.py", hooks.python);
  store_hook(directory / "sitecustomize.py", hook_files::sitecustomize_py);
  store_hook(node_file, hooks.node);
  return {"PYTHONPATH=" + directory.string(),
          fmt::format("NODE_OPTIONS=--{} \"{}\"",
                      node_file.extension() == ".mjs" ? "import" : "require", node_file.string())};
}

}  // namespace lockstep::deployment
