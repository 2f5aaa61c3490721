#include "programs/files/node_files.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "programs/program.hpp"

namespace lockstep::programs {
namespace {

/// The device number that every node sees for the shared directory.
constexpr std::uint32_t shared_device_minor = 1'000'000;

statx_timestamp to_timestamp(Duration time) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time);
  return {seconds.count(), static_cast<std::uint32_t>((time - seconds).count()), 0};
}

}  // namespace

NodeFiles::NodeFiles(PathResolver paths, FileTimes& shared_times, Duration start_date)
    : paths_(std::move(paths)), shared_times_(shared_times), start_date_(start_date) {
  const Location shared = paths_.locate(shared_dir, false);
  if (shared.storage == Storage::shared && shared_times_.find(shared) == nullptr) {
    shared_times_.on_created(shared, start_date);
  }
}

std::optional<struct statx> NodeFiles::simulated_status(const Location& file) {
  if (!file.exists() || !file.is_writable()) return std::nullopt;
  // Directories such as /tmp change on the host all the time, and mount points are new in each run.
  const FileTimes::Times of_untouched_directory{start_date_, start_date_, start_date_, start_date_};
  const FileTimes::Times* times = times_for(file).find(file);
  if (times == nullptr && file.is(S_IFDIR)) times = &of_untouched_directory;
  struct statx status = file.status;
  if (file.is_private()) {  // A copied program remembers the device numbers of an earlier run.
    const auto next = static_cast<std::uint32_t>(shared_device_minor + 1 + devices_.size());
    status.stx_dev_major = 0;
    status.stx_dev_minor = devices_.try_emplace(file.id().device, next).first->second;
  }
  if (times == nullptr) return file.is_private() ? std::optional(status) : std::nullopt;
  status.stx_atime = to_timestamp(times->accessed);
  status.stx_mtime = to_timestamp(times->modified);
  status.stx_ctime = to_timestamp(times->changed);
  status.stx_btime = to_timestamp(times->born);
  if (file.storage == Storage::shared) {
    status.stx_dev_major = 0;
    status.stx_dev_minor = shared_device_minor;
    status.stx_ino = times->serial;
  }
  return status;
}

bool NodeFiles::is_from_host(const Location& file) const {
  const bool can_be = file.storage == Storage::host || file.storage == Storage::disk;
  return can_be ? own_times_.find(file) == nullptr : is_unchanged_copy(file);
}

bool NodeFiles::is_unchanged_copy(const Location& file) const {
  if (file.storage != Storage::shared) return false;
  Location parent;
  if (!file.exists()) parent.base = file.base.duplicate();
  parent.refresh();
  const FileTimes::Times* const times = shared_times_.find(file.exists() ? file : parent);
  return times != nullptr && times->is_unchanged_copy;
}

void NodeFiles::before_write(const Location& file, std::uint64_t offset, std::uint64_t size,
                             Instant now) {
  times_for(file).on_modified(file, now.wall);
  if (file.storage != Storage::disk) return;
  journal_.commit_if_due(now.steady);
  pages_.before_write(file, offset, size, now.steady);
}

void NodeFiles::before_rewrite(Location& file, Instant now) {
  written_paths_.insert(file.path);
  copy_up(file);
  times_for(file).on_modified(file, now.wall);
  if (file.storage != Storage::disk) return;
  journal_.commit_if_due(now.steady);
  pages_.before_rewrite(file, now.steady);
}

void NodeFiles::before_map(const Location& file, Instant now) {
  times_for(file).on_modified(file, now.wall);
  if (file.storage == Storage::disk) pages_.before_map(file, now.steady);
}

FileTimes::Times& NodeFiles::before_attribute_change(Location& file, Instant now) {
  copy_up(file);
  return times_for(file).on_attributes_changed(file, now.wall);
}

void NodeFiles::on_created(const Location& file, Instant now) {
  times_for(file).on_created(file, now.wall);
  if (file.is(S_IFSOCK)) own_sockets_.insert(file.id());
  on_linked(file, now);
}

void NodeFiles::on_linked(const Location& name, Instant now) {
  written_paths_.insert(name.path);
  times_for(name).on_attributes_changed(name, now.wall);
  touch_parent(name, now);
  if (name.storage == Storage::disk) journal_.on_created(name.path, now.steady);
  if (name.storage == Storage::memory) created_in_memory_.insert(name.path);
}

void NodeFiles::on_removed(const Location& name, Descriptor removed, Instant now) {
  written_paths_.erase(name.path);
  touch_parent(name, now);
  created_in_memory_.erase(name.path);
  const Location file = paths_.locate(removed.duplicate());
  if (file.status.stx_nlink > 0) times_for(name).on_attributes_changed(file, now.wall);
  if (name.storage == Storage::disk) journal_.on_removed(name.path, std::move(removed), now.steady);
}

void NodeFiles::on_renamed(const Location& from, const Location& to, Descriptor replaced,
                           Instant now) {
  written_paths_.insert(to.path);
  times_for(to).on_attributes_changed(to, now.wall);
  touch_parent(from, now);
  touch_parent(to, now);
  if (to.storage == Storage::memory) created_in_memory_.insert(to.path);
  if (to.storage == Storage::disk) {
    journal_.on_renamed(from.path, to, std::move(replaced), now.steady);
  }
}

void NodeFiles::on_exchanged(const Location& one, const Location& other, Instant now) {
  for (const Location* name : {&one, &other}) {
    times_for(*name).on_attributes_changed(*name, now.wall);
    touch_parent(*name, now);
  }
  if (one.storage == Storage::disk) journal_.on_exchanged(one.path, other.path, now.steady);
}

void NodeFiles::sync(const Location& file, SteadyTime now) {
  if (file.storage != Storage::disk) return;
  journal_.commit(now);
  pages_.flush(file.id(), now);
}

void NodeFiles::sync_all(SteadyTime now) {
  journal_.commit(now);
  pages_.flush_all(now);
}

void NodeFiles::lose_power(SteadyTime when, const std::optional<Random>& tearing) {
  if (tearing) {
    journal_.commit(when);
    pages_.tear(when, *tearing);
  } else {
    journal_.commit_if_due(when);
    pages_.lose_power(when);
  }
  journal_.revert();
  clear_memory();
}

void NodeFiles::clear_memory() {
  for (const std::string& path : std::exchange(created_in_memory_, {})) {
    const Location name = paths_.locate(path, false);
    if (!name.exists() || name.storage != Storage::memory) continue;
    std::error_code ignored;
    std::filesystem::remove_all(fmt::format("/proc/self/fd/{}/{}", name.base.number(), name.name),
                                ignored);
  }
}

FileTimes& NodeFiles::times_for(const Location& file) const {
  return file.storage == Storage::shared ? shared_times_ : own_times_;
}

/// The first change of a host file copies it to the overlay's upper layer, which can give it a new
/// inode number. A chown that changes nothing makes that happen now.
void NodeFiles::copy_up(Location& file) const {
  if (file.storage == Storage::shared || own_times_.find(file) != nullptr) return;
  constexpr auto unchanged = static_cast<uid_t>(-1);
  (void)!::fchownat(file.base.number(), file.name.c_str(), unchanged, unchanged,
                    AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW);
  file.refresh();
}

void NodeFiles::touch_parent(const Location& name, Instant now) {
  const Location parent = paths_.locate(name.base.duplicate());
  times_for(parent).on_modified(parent, now.wall);
}

}  // namespace lockstep::programs
