#pragma once
// Makes Python and Node.js load a module of Lockstep's before any program that they run.

#include <string>
#include <string_view>
#include <vector>

namespace lockstep::deployment {

struct LanguageHooks {
  std::string_view name;       // of their directory in the cache
  std::string_view python;     // a module with a function `install`
  std::string_view node;       // a module whose body does the work
  std::string_view node_file;  // Its extension says whether it is an ES module.
};

/// Stores the hooks in the cache, and returns the variables that load them, as "NAME=value".
std::vector<std::string> variables_of(const LanguageHooks& hooks);

}  // namespace lockstep::deployment
