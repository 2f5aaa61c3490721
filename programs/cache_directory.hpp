#pragma once
// Where Lockstep keeps what takes long to make: prepared data and unpacked images.

#include <filesystem>
#include <string_view>

namespace lockstep::programs {

/// The directory `name` in the user's cache, which only that user can enter. Throws
/// filesystem_error if there is no place for it.
std::filesystem::path cache_directory(std::string_view name);

}  // namespace lockstep::programs
