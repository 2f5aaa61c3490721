#pragma once
// Recognizes Lockstep's files by name and content, for files that no manifest describes.

#include <cstdint>
#include <filesystem>
#include <string>

namespace lockstep {

/// Does any command write a file of this name into its output directory?
bool is_result_name(const std::string& name);

enum class Signature : std::uint8_t {
  none,
  scenario,  // people write these too, in the same format
  report,    // an export, or a text or Markdown report
  page,      // HTML
  data       // a JSON result or a history, with Lockstep's header
};

/// Reads the start and the end of a regular file. It cannot detect an edit in between.
Signature signature_of(const std::filesystem::path& file);

}  // namespace lockstep
