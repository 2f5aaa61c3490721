#pragma once
// Keeps the cache within its limit. An entry is a directory with a hexadecimal name. A process
// locks the entry's parent while it finds, makes or drops it, and the entry while it uses it.

#include <filesystem>
#include <functional>
#include <string>

#include "programs/descriptor.hpp"

namespace lockstep::programs {

/// Creates a parent of entries, and waits for its lock. Throws filesystem_error.
Descriptor lock_cache_parent(const std::filesystem::path& parent);

/// Marks the entry as used now, and protects it until this process ends. The caller must have
/// locked its parent. This changes the time of the directory, so no program may see that.
void use_cache_entry(const std::filesystem::path& entry);

/// Drops the entries that were unused for longest, until the cache fits LOCKSTEP_MAX_CACHE_MB. It
/// waits for no lock, and leaves what it cannot drop.
void trim_cache();

/// Also removes directories that their owner cannot change, which an image may have.
void remove_tree(const std::filesystem::path& path);

/// How to make an entry that depends on the files which are read meanwhile.
struct CacheRecipe {
  /// Creates `result`, and returns the list of those files. It may use the parent of `result`.
  std::function<Result<std::string>(const std::filesystem::path& result)> make;
  /// A hexadecimal hash of the present state of the files in such a list.
  std::function<std::string(const std::string& inputs)> hash;
};

/// Returns the entry for the present state of the files, in use. Throws filesystem_error.
Result<std::string> find_or_make_entry(const std::filesystem::path& parent,
                                       const CacheRecipe& recipe);

}  // namespace lockstep::programs
