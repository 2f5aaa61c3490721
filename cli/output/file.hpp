#pragma once
// Files of results that were named one by one: --junit FILE, --export KIND=FILE.

#include <filesystem>
#include <string>
#include <string_view>

#include "cli/support/complaint.hpp"

namespace lockstep {

/// Can that file be written? To be asked before a long run; nothing is left behind.
Checked<void> check_output_file(const std::string& path);

/// Refuses a file that Lockstep did not write, or that was changed afterward. Accepts an absent or
/// empty file, and a stream.
Checked<void> check_overwrite(const std::string& path);

/// Does the path name a file of that folder? Neither needs to be there; no folder holds nothing.
bool lies_in(const std::string& path, const std::string& folder);

/// A later command may replace only what Lockstep owns, and not a draft for the user.
enum class FileOwner : bool { lockstep, user };

/// Writes a file whole or not at all: whoever looks sees the old content or all of the new. A
/// symbolic link stays one, and what it leads to is replaced. What is no regular file, such as a
/// pipe or /dev/stdout, is written to as it stands. Missing directories are created.
Checked<void> write_whole_file(const std::string& path, const std::string& content,
                               FileOwner owner = FileOwner::lockstep);

}  // namespace lockstep
