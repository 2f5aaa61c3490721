#pragma once
// Finds a tool that was installed together with a program, such as py-spy in its virtual
// environment.

#include <filesystem>
#include <string>
#include <vector>

namespace lockstep::programs {

struct ProcessSetup {
  std::vector<std::string> words{};      // of its command line
  std::vector<std::string> variables{};  // "NAME=value"
  std::filesystem::path executable{};
  std::filesystem::path directory{};
};

/// The path of the tool beside the process's interpreter or script, in its virtual environment,
/// under its PYTHONPATH, in its PATH, or beside Lockstep. Otherwise, the name itself.
std::string find_tool(const std::string& name, const ProcessSetup& process);

}  // namespace lockstep::programs
