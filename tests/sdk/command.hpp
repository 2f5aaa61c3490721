#pragma once
// Runs the lockstep command as a subprocess, because a process can load plugins only once.

#include <nlohmann/json.hpp>
#include <sstream>
#include <string>

#include "tests/sdk/shell.hpp"

namespace lockstep {

/// `lockstep VERB --plugin lib<library>.so ARGUMENTS`
inline Said with_plugin(const std::string& library, const std::string& verb,
                        const std::string& arguments) {
  return shell(std::string(LOCKSTEP_PROGRAM) + " " + verb + " --plugin " + LOCKSTEP_PLUGINS +
               "/lib" + library + ".so " + arguments);
}

/// Parses the output of a command that ran with --json. Skips messages before and after it.
inline nlohmann::json json_of(const Said& said) {
  std::istringstream text(said.text.substr(said.text.find("{\n")));
  nlohmann::json document;
  text >> document;
  return document;
}

}  // namespace lockstep
