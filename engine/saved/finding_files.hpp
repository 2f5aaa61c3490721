#pragma once
// Recognizes saved findings. One is a file finding.ID.toml that -o wrote, or a directory with
// scenario.toml and finding.json.

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "engine/saved/file_names.hpp"
#include "findings/conditions.hpp"
#include "formats/text/file_error.hpp"

namespace lockstep {

/// The content of finding.json.
struct FindingNotes {
  std::string id{};
  bool is_bug = false;
  std::string summary{};
  std::string project{};  // the path of its lockstep.toml from the finding; empty if it has none
  std::string target{};   // what the command line added to that
  std::vector<assess::Condition> conditions{};  // only of a model
  std::map<std::string, std::string> versions{};
  std::string race{};  // tells it from other races with the same identifier
  /// The checksums of the project's files (engine/saved/project_files.hpp). Early releases have
  /// none.
  std::map<std::string, std::string> files{};
};

std::string finding_json(const FindingNotes& notes);
/// Throws std::exception if the text is invalid.
FindingNotes finding_notes_in(const std::string& text);
/// Returns an empty path for a finding that -o wrote, and for anything else.
std::filesystem::path notes_file_of(const std::filesystem::path& finding);
/// For a file that -o wrote, only the identifier is known.
FileResult<FindingNotes> read_finding_notes(const std::string& finding);

bool is_finding(const std::string& path);
/// The findings in a directory, by name.
std::vector<std::string> findings_in(const std::string& directory);
/// Those, and the subdirectories that have lost their finding.json.
std::vector<std::string> findings_and_remains_in(const std::string& directory);
/// The finding that a result of `lockstep test` shows first; empty if there is none.
std::string main_finding_in(const std::string& directory);
/// The lockstep.toml that a finding was saved for; empty if there is none.
std::string project_of_finding(const std::string& path);

}  // namespace lockstep
