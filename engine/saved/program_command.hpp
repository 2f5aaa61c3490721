#pragma once
// Compares two commands by the programs that they start, and not by their spelling.

#include <cstdint>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

namespace lockstep {

struct ProgramCommand {
  /// The user's files that it names, directly or in a shell script, as canonical paths.
  std::set<std::filesystem::path> files{};
  /// Its variables, and the words after its last file. Those before are for the interpreter.
  std::vector<std::string> arguments{};
  bool names_missing_file = false;
};

ProgramCommand read_command(const std::string& command, const std::filesystem::path& directory);

/// How the program of a saved finding is related to the one under test.
enum class Kinship : std::uint8_t {
  same,
  variant,  // It has other arguments, or its file is gone.
  other
};

/// Two commands start other programs only if both name files, and none in common.
Kinship kinship_of(const ProgramCommand& saved, const ProgramCommand& today);

bool share_a_file(const ProgramCommand& one, const ProgramCommand& other);

}  // namespace lockstep
