#pragma once
// The copies of the bind mounts that nodes share. They are in the shared directory, so the user's
// files never change. Each has its path on the host there, so that nested mounts overlap as they do
// on the host.

#include <set>
#include <string>

#include "core/result.hpp"
#include "programs/container.hpp"
#include "programs/files/file_times.hpp"

namespace lockstep::programs {

/// Where a shared mount is, relative to the shared directory.
std::string shared_path_of(const Mount& mount);

/// Why a file or directory cannot be copied for each run; empty if it can.
std::string obstacle_to_copying(const std::string& source);

/// The copies of one run.
class BindCopies {
 public:
  explicit BindCopies(FileTimes& shared_times) : times_(shared_times) {}

  /// Copies what no earlier call has copied. `shared` is the shared directory on the host.
  Result<void> add(const std::string& source, const std::string& shared, Duration now);

 private:
  void copy(const std::string& from, const std::string& to, Duration now);

  FileTimes& times_;
  std::set<std::string> copied_;
};

}  // namespace lockstep::programs
