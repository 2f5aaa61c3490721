#pragma once
// A directory that is filled under a temporary name and then takes its real name in one step.

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "cli/output/folder.hpp"

namespace lockstep {

/// Is this the name of a StagingDirectory? A killed process leaves one behind.
bool is_staging_name(const std::string& name);

/// Every function throws std::system_error on failure, and then the target is unchanged.
class StagingDirectory {
 public:
  /// Creates an empty hidden directory next to `target`, and the parents of both.
  explicit StagingDirectory(std::filesystem::path target);
  StagingDirectory(const StagingDirectory&) = delete;
  StagingDirectory& operator=(const StagingDirectory&) = delete;
  /// Deletes the directory unless it was published.
  ~StagingDirectory();

  void add(const OutputFile& file);
  void add_directories(const std::filesystem::path& relative);

  /// Renames the directory to the target, which must be absent or empty.
  void publish();

  /// Replaces the result in the target and keeps everything else in it. At every instant the
  /// target has the old or the new result, and all of the user's files.
  void replace_result();

 private:
  void link_tree(const std::filesystem::path& from, const std::filesystem::path& to);
  void add_stand_in(const std::string& name);
  void empty_old_directory() const;

  std::filesystem::path target_;
  std::filesystem::path path_;
  bool published_ = false;
  /// The links and directories that represent the user's files until those are moved over.
  std::vector<std::pair<std::filesystem::path, ino_t>> stand_ins_;
};

}  // namespace lockstep
