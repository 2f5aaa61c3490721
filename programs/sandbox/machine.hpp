#pragma once
// What a node's machine has that outlives its programs: the keeper, and the files on its disk.

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/note.hpp"
#include "programs/files/node_files.hpp"
#include "programs/files/record_locks.hpp"
#include "programs/sandbox/supervisor.hpp"

namespace lockstep::programs {

/// What is behind shared_folder: a folder of this machine, gone with the thread that uses it. It is
/// locked (flock) as long as that lives: what a kill -9 left is told by that, and removed by the
/// next process.
class SharedFolder {
 public:
  SharedFolder();
  ~SharedFolder();
  SharedFolder(const SharedFolder&) = delete;
  SharedFolder& operator=(const SharedFolder&) = delete;
  const std::string& path() const { return path_; }
  void clear() const;

  static void remove_abandoned();

 private:
  std::string path_;
  Descriptor lock_;
};

class Kernel;

struct Machine {
  std::unique_ptr<Supervisor> supervisor;
  std::unique_ptr<NodeFiles> files;
  const Kernel* kernel = nullptr;  // while programs run
  bool is_new = true;              // no program has run on it
  std::string purpose;             // what its first program sees
  std::optional<SteadyTime> handled_power_loss;

  /// If the node has lost power since the last call, drops what did not survive that.
  void recover_from(std::optional<SteadyTime> power_loss);
};

/// What a thread keeps from one run for the next: machines on which nothing was left, each with the
/// start of its first program.
struct Garage {
  std::unique_ptr<SharedFolder> shared;
  std::map<std::string, std::unique_ptr<Supervisor>> keepers;  // by their purpose
};

/// Those of one World.
class Machines {
 public:
  explicit Machines(StartMode mode);
  ~Machines();
  Machines(const Machines&) = delete;
  Machines& operator=(const Machines&) = delete;

  /// The node's machine, switched on. `purpose`: all that a program sees when it starts there.
  Result<Machine*> boot(NodeId node, const Limits& limits, const std::string& purpose,
                        Duration wall_clock = {});
  /// Null if no program has run on the node.
  const Machine* find(NodeId node) const;
  /// From now on it has another one, with an empty disk.
  void replace(NodeId node) { all_.erase(index_of(node)); }
  RecordLockWaits& record_lock_waits() { return record_lock_waits_; }

 private:
  Garage garage_;
  FileTimes shared_file_times_;
  RecordLockWaits record_lock_waits_;
  std::map<std::uint32_t, Machine> all_;
};

}  // namespace lockstep::programs
