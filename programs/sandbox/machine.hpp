#pragma once
// A node's machine: the state that outlives its programs, which is the supervisor and the files.

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/note.hpp"
#include "programs/files/bind_copies.hpp"
#include "programs/files/node_files.hpp"
#include "programs/files/record_locks.hpp"
#include "programs/sandbox/supervisor.hpp"

namespace lockstep::programs {

/// The temporary host directory behind `shared_dir`. It is locked with flock while in use. An
/// unlocked one was left by a killed process, and the next Lockstep process removes it.
class SharedDirectory {
 public:
  SharedDirectory();
  ~SharedDirectory();
  SharedDirectory(const SharedDirectory&) = delete;
  SharedDirectory& operator=(const SharedDirectory&) = delete;
  const std::string& path() const { return path_; }

  static void remove_abandoned();

 private:
  std::string path_;
  Descriptor lock_;
};

class Kernel;

struct Machine {
  std::unique_ptr<Supervisor> supervisor;
  std::unique_ptr<NodeFiles> files;
  Kernel* kernel = nullptr;  // null unless programs are running
  bool is_new = true;        // No program has run on it in this run.
  std::optional<SteadyTime> handled_power_loss;
  std::optional<Container> container;
  std::string real_directory;  // that is also shown at `fixed_directory`; empty if none is

  /// If the node has lost power since the last call, drops what did not survive that.
  void recover_from(std::optional<SteadyTime> power_loss, const std::optional<Random>& tearing);
};

/// The machines of one World.
class Machines {
 public:
  Machines() = default;
  Machines(const Machines&) = delete;
  Machines& operator=(const Machines&) = delete;

  /// Returns the node's machine, and boots it if necessary.
  Result<Machine*> boot(NodeId node, const Limits& limits, Duration wall_clock = {},
                        const Program& first = {});
  /// Null if no program has run on the node.
  const Machine* find(NodeId node) const;
  /// Gives the node a new machine with an empty disk at its next boot.
  void replace(NodeId node) { all_.erase(index_of(node)); }
  const std::map<std::uint32_t, Machine>& all() const { return all_; }
  RecordLockWaits& record_lock_waits() { return record_lock_waits_; }

 private:
  SharedDirectory shared_;
  FileTimes shared_file_times_;
  BindCopies bind_copies_{shared_file_times_};
  RecordLockWaits record_lock_waits_;
  std::map<std::uint32_t, Machine> all_;
};

}  // namespace lockstep::programs
