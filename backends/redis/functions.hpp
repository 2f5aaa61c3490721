#pragma once
// The libraries that FUNCTION LOAD gave to one server. A library keeps its local variables between
// calls, so they run in an interpreter of their own and not in the one that servers share.

#include <map>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "backends/redis/script.hpp"

namespace lockstep::redis {

class FunctionLibraries {
 public:
  /// Returns the name of the library, or the error to answer.
  tl::expected<std::string, std::string> load(const std::string& source, bool replace,
                                              ScriptHost& host);
  /// False when there is no such library.
  bool remove(const std::string& name) { return libraries_.erase(name) > 0; }
  void clear() { libraries_.clear(); }

  /// Null when no library has it. The case of the name does not matter.
  const Script* find(const std::string& function) const;
  std::vector<std::string> sources() const;
  ScriptEngine& engine() { return engine_; }

 private:
  struct Library {
    std::string source;
    std::vector<Script> functions;
  };

  ScriptEngine engine_;
  std::map<std::string, Library> libraries_;
};

}  // namespace lockstep::redis
