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

}  // namespace

SharedDirectory::SharedDirectory() {
  static const bool cleaned = (remove_abandoned(), true);
  (void)cleaned;
  do {  // Retry if another process removed the directory as abandoned before it was locked.
    path_ = (fs::temp_directory_path() / shared_name).string() + std::string(6, 'X');
    if (::mkdtemp(path_.data()) == nullptr) return;
    lock_ = Descriptor(::open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    ::flock(lock_.number(), LOCK_EX);
  } while (::chmod(path_.c_str(), 01777) != 0);
}

void SharedDirectory::remove_abandoned() {
  std::error_code ignored;
  for (const fs::directory_entry& entry :
       fs::directory_iterator(fs::temp_directory_path(), ignored)) {
    if (!entry.path().filename().string().starts_with(shared_name)) continue;
    const Descriptor directory(
        ::open(entry.path().c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    const bool abandoned = directory && ::flock(directory.number(), LOCK_EX | LOCK_NB) == 0;
    if (abandoned) fs::remove_all(entry.path(), ignored);
  }
}

SharedDirectory::~SharedDirectory() {
  std::error_code ignored;
  fs::remove_all(path_, ignored);
}

void Machine::recover_from(std::optional<SteadyTime> power_loss,
                           const std::optional<Random>& tearing) {
  if (std::exchange(handled_power_loss, power_loss) == power_loss || !power_loss || is_new) return;
  files->lose_power(*power_loss, tearing);
  supervisor->reboot();
}

Result<Machine*> Machines::boot(NodeId node, const Limits& limits, Duration wall_clock,
                                const Program& first) {
  Machine& machine = all_[index_of(node)];
  if (machine.supervisor && machine.container == first.container) {
    if (machine.container) machine.files->clear_memory();  // Docker mounts each tmpfs again.
    return &machine;
  }
  machine.files.reset();
  machine = {};
  machine.container = first.container;
  const std::vector<Mount> mounts = first.container.value_or(Container()).mounts;
  for (const Mount& mount : mounts) {
    if (mount.kind == Mount::Kind::shared)
      ::mkdir((shared_.path() + "/" + mount.source).c_str(), 0777);
    if (mount.kind != Mount::Kind::shared_bind) continue;
    const Result<void> copied = bind_copies_.add(mount.source, shared_.path(), wall_clock);
    if (!copied) return fail(copied.error());
  }
  Result<std::unique_ptr<Supervisor>> supervisor =
      Supervisor::boot(limits.disk, shared_.path(), first);
  if (!supervisor) return fail(supervisor.error());
  machine.supervisor = std::move(*supervisor);
  if (first.has_fixed_directory && machine.supervisor->why_no_disk().empty())
    machine.real_directory = fs::canonical(working_directory_of(first));
  PathResolver paths(machine.supervisor->pid(), machine.supervisor->why_no_disk().empty());
  if (first.container) paths.set_storage("/", Storage::disk);
  for (const Mount& mount : mounts) {
    const Storage own = mount.kind == Mount::Kind::memory ? Storage::memory : Storage::disk;
    paths.set_storage(mount.target, mount.is_shared() ? Storage::shared : own);
  }
  machine.files = std::make_unique<NodeFiles>(std::move(paths), shared_file_times_, wall_clock);
  return &machine;
}

const Machine* Machines::find(NodeId node) const {
  const auto found = all_.find(index_of(node));
  return found == all_.end() ? nullptr : &found->second;
}

}  // namespace lockstep::programs
