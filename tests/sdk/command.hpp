#pragma once
// The program itself, in a process: plug-ins can be loaded once in each.

#include <string>

#include "tests/sdk/shell.hpp"

namespace lockstep {

/// `lockstep VERB --plugin lib<library>.so ARGUMENTS`
inline Said with_plugin(const std::string& library, const std::string& verb,
                        const std::string& arguments) {
  return shell(std::string(LOCKSTEP_PROGRAM) + " " + verb + " --plugin " + LOCKSTEP_PLUGINS +
               "/lib" + library + ".so " + arguments);
}

}  // namespace lockstep
