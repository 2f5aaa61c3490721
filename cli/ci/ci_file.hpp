#pragma once
// lockstep.json: what must hold in a user's repository, and what must break
// (docs/lockstep.schema.json).

#include <optional>
#include <string>
#include <vector>

#include "cli/support/complaint.hpp"
#include "engine/test/test_job.hpp"
#include "harness/draw.hpp"

namespace lockstep {

struct CiCheck {
  std::string name;
  DrawOptions options;
  std::string strategy = "swarm";
  bool violation_expected = false;
  /// What it is about; empty: whatever the lock promises, or whatever is violated.
  std::vector<std::string> properties;
  std::optional<std::uint64_t> runs;  // at most
  /// Set if the check has `"mode": "test"`. It then runs `lockstep test` instead of a sweep.
  std::optional<TestJob> test{};
};

struct CiFile {
  std::optional<Duration> budget;
  std::string corpus = "corpus";  // a folder beside the file
  std::vector<CiCheck> checks;
};

/// Errors point into the file.
Checked<CiFile> load_ci_file(const std::string& path);

}  // namespace lockstep
