#pragma once
// Checksums of files and of their content.

#include <filesystem>
#include <string>
#include <string_view>

namespace lockstep {

/// Detects accidental changes; it is not cryptographic.
std::string checksum_of(std::string_view content);
/// The checksum of the file's content, or an empty string if it cannot be read.
std::string checksum_of_file(const std::filesystem::path& file);

}  // namespace lockstep
