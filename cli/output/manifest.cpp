#include "cli/output/manifest.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "cli/output/file.hpp"
#include "formats/history/detect.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/syntax/placed_json.hpp"
#include "formats/text/checksum.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

using ManifestChecksums = std::map<std::string, std::string>;  // by file name

std::optional<ManifestChecksums> read_manifest(const fs::path& directory) {
  std::error_code absent;
  const fs::path path = directory / manifest_name;
  if (!fs::is_regular_file(fs::symlink_status(path, absent))) return std::nullopt;
  const FileResult<PlacedJson> json = read_placed_json(read_file(path).value_or(""));
  const PlacedJson* files = json ? json->find("files") : nullptr;
  if (files == nullptr) return std::nullopt;
  ManifestChecksums checksums;
  for (const auto& [name, checksum] : files->fields) checksums[name] = checksum.text;
  return checksums;
}

Ownership ownership_by_manifest(const fs::path& file, const ManifestChecksums& manifest) {
  const std::string name = file.filename().string();
  if (name == manifest_name) return Ownership::generated;
  // `--junit DIR/junit.xml` writes its file after the manifest, with a checksum of its own.
  if (name == "junit.xml" && check_overwrite(file.string())) return Ownership::generated;
  if (const auto listed = manifest.find(name); listed != manifest.end()) {
    return checksum_of_file(file) == listed->second ? Ownership::generated : Ownership::edited;
  }
  return Ownership::foreign;
}

/// A campaign's page suggests commands that write these directories. They describe its failures,
/// so they are outdated when the campaign's files are replaced.
bool describes_a_failure(const std::string& name) {
  return name.starts_with("failure.") && (name.ends_with(".odds") || name.ends_with(".envelope"));
}

Ownership ownership_of_failure_pages(const fs::path& directory) {
  std::error_code problem;
  const std::vector<OutputEntry> entries = inspect_output(directory, problem);
  const bool replaceable =
      !problem && !entries.empty() && std::ranges::all_of(entries, &OutputEntry::is_replaceable);
  return replaceable ? Ownership::generated : Ownership::foreign;
}

}  // namespace

std::string manifest_of(const std::vector<OutputFile>& files) {
  ManifestChecksums checksums;
  for (const OutputFile& file : files) checksums[file.name] = checksum_of(file.content);
  JsonWriter json;
  json.object().field("schema_version", 1).key("files").object();
  for (const auto& [name, checksum] : checksums) json.field(name, checksum);
  json.end().end();
  return json.text() + "\n";
}

std::vector<OutputEntry> inspect_output(const fs::path& directory, std::error_code& problem) {
  const std::optional<ManifestChecksums> manifest = read_manifest(directory);
  std::vector<OutputEntry> entries;
  for (const fs::directory_entry& found : fs::directory_iterator(directory, problem)) {
    OutputEntry entry{found.path().filename().string()};
    std::error_code absent;
    const fs::file_status status = found.symlink_status(absent);
    if (manifest && fs::is_directory(status) && describes_a_failure(entry.name)) {
      entry.ownership = ownership_of_failure_pages(found.path());
    } else if (fs::is_regular_file(status) && manifest) {
      entry.ownership = ownership_by_manifest(found.path(), *manifest);
    }
    entries.push_back(std::move(entry));
  }
  if (problem == std::errc::no_such_file_or_directory) problem.clear();
  std::ranges::sort(entries, {}, &OutputEntry::name);
  return entries;
}

}  // namespace lockstep
