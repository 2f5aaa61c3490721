#pragma once
// What the libraries of plug-ins could do besides computing, told from what they ask of others.

#include <string>
#include <string_view>
#include <vector>

namespace lockstep {

/// Whether code that calls `symbol` may learn or change by it anything but its own memory: the
/// time, chance, the environment, files, threads. What is not known to be harmless may.
bool leads_outside(std::string_view symbol);

/// A library that was loaded with dlopen.
struct PlugInLibrary {
  std::vector<std::string> ways_outside{};  // the functions that it calls of those
  const char* data_from = nullptr;          // its variables
  const char* data_to = nullptr;
};

/// To be called with what dlopen gave, for each plug-in, before anything runs.
void remember_library(void* handle);

/// All that were remembered: none when the plug-ins are linked into this program.
const std::vector<PlugInLibrary>& plug_in_libraries();

}  // namespace lockstep
