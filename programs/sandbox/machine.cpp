#include "programs/sandbox/machine.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <utility>

#include "programs/program.hpp"

namespace lockstep::programs {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view shared_name = "lockstep-common-";

/// A keeper ends with the thread that has made it, and its original obeys that thread alone.
thread_local Garage left_by_the_last_run;

}  // namespace

SharedFolder::SharedFolder() {
  static const bool cleaned = (remove_abandoned(), true);
  (void)cleaned;
  do {  // again, if somebody took it for abandoned before it was locked
    path_ = (fs::temp_directory_path() / shared_name).string() + std::string(6, 'X');
    if (::mkdtemp(path_.data()) == nullptr) return;
    lock_ = Descriptor(::open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    ::flock(lock_.number(), LOCK_EX);
  } while (::chmod(path_.c_str(), 01777) != 0);
}

void SharedFolder::remove_abandoned() {
  std::error_code ignored;
  for (const fs::directory_entry& entry :
       fs::directory_iterator(fs::temp_directory_path(), ignored)) {
    if (!entry.path().filename().string().starts_with(shared_name)) continue;
    const Descriptor folder(
        ::open(entry.path().c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    const bool abandoned = folder && ::flock(folder.number(), LOCK_EX | LOCK_NB) == 0;
    if (abandoned) fs::remove_all(entry.path(), ignored);
  }
}

SharedFolder::~SharedFolder() {
  std::error_code ignored;
  fs::remove_all(path_, ignored);
}

void SharedFolder::clear() const {
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(path_, ignored)) {
    fs::remove_all(entry.path(), ignored);
  }
  ::chmod(path_.c_str(), 01777);
}

void Machine::recover_from(std::optional<SteadyTime> power_loss) {
  if (std::exchange(handled_power_loss, power_loss) == power_loss || !power_loss || is_new) return;
  files->lose_power(*power_loss);
  supervisor->reboot();
}

Machines::Machines(StartMode mode) {
  if (mode == StartMode::may_copy) garage_ = std::exchange(left_by_the_last_run, {});
  if (!garage_.shared) garage_.shared = std::make_unique<SharedFolder>();
}

Machines::~Machines() {
  garage_.keepers.clear();  // those that this run had no use for
  garage_.shared->clear();
  for (auto& [node, machine] : all_) {
    machine.files.reset();
    if (machine.supervisor && machine.supervisor->restore()) {
      garage_.keepers[machine.purpose] = std::move(machine.supervisor);
    }
  }
  if (!garage_.keepers.empty()) left_by_the_last_run = std::move(garage_);
}

Result<Machine*> Machines::boot(NodeId node, const Limits& limits, const std::string& purpose,
                                Duration wall_clock) {
  Machine& machine = all_[index_of(node)];
  if (machine.supervisor) return &machine;
  machine.purpose = purpose + std::to_string(limits.disk);
  machine.supervisor = std::exchange(garage_.keepers[machine.purpose], nullptr);
  if (!machine.supervisor) {
    Result<std::unique_ptr<Supervisor>> supervisor =
        Supervisor::boot(limits.disk, garage_.shared->path());
    if (!supervisor) return fail(supervisor.error());
    machine.supervisor = std::move(*supervisor);
  }
  PathResolver paths(machine.supervisor->pid(), machine.supervisor->why_no_disk().empty());
  machine.files = std::make_unique<NodeFiles>(std::move(paths), shared_file_times_, wall_clock);
  return &machine;
}

const Machine* Machines::find(NodeId node) const {
  const auto found = all_.find(index_of(node));
  return found == all_.end() ? nullptr : &found->second;
}

}  // namespace lockstep::programs
