#pragma once
// Records which files of an output directory Lockstep wrote, and finds out which it may replace.

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "cli/output/folder.hpp"
#include "engine/saved/file_names.hpp"

namespace lockstep {

/// The content of the manifest for a directory with these files.
std::string manifest_of(const std::vector<OutputFile>& files);

enum class Ownership : std::uint8_t {
  generated,  // Lockstep wrote it, and it has not changed
  edited,     // Lockstep wrote it, and it has changed
  foreign     // any other file or link, and any subdirectory that outlives the result
};

struct OutputEntry {
  std::string name;
  Ownership ownership = Ownership::foreign;

  bool is_replaceable() const { return ownership == Ownership::generated; }
};

/// The entries of a directory, sorted by name. Sets `problem` if it exists but cannot be read.
std::vector<OutputEntry> inspect_output(const std::filesystem::path& directory,
                                        std::error_code& problem);

}  // namespace lockstep
