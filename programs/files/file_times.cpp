#include "programs/files/file_times.hpp"

namespace lockstep::programs {

void FileTimes::on_created(const Location& file, Duration now) {
  entries_.erase(file.id());  // File systems reuse the numbers of deleted inodes.
  Times& times = times_of(file);
  times.accessed = times.modified = times.changed = times.born = now;
}

void FileTimes::on_copied(const Location& file, Duration now) {
  entries_.erase(file.id());
  if (!file.is(S_IFREG)) on_created(file, now);
  times_of(file).is_unchanged_copy = true;
}

void FileTimes::on_modified(const Location& file, Duration now) {
  on_attributes_changed(file, now).modified = now;
}

FileTimes::Times& FileTimes::on_attributes_changed(const Location& file, Duration now) {
  // The host's times of a directory or of an unnamed file would differ between runs.
  const bool has_stable_times = !file.is(S_IFDIR) && file.status.stx_nlink > 0;
  if (!has_stable_times && find(file) == nullptr) on_created(file, now);
  Times& times = times_of(file);
  times.changed = now;
  times.is_unchanged_copy = false;
  return times;
}

void FileTimes::on_restored(const Location& copy, const Location& original) {
  const Times times = times_of(original);
  times_of(copy) = times;
}

const FileTimes::Times* FileTimes::find(const Location& file) const {
  const auto found = entries_.find(file.id());
  return found == entries_.end() ? nullptr : &found->second.times;
}

FileTimes::Times& FileTimes::times_of(const Location& file) {
  const auto [entry, is_new] = entries_.try_emplace(file.id());
  if (is_new) {
    const statx_timestamp real = file.status.stx_mtime;
    const Duration modified = std::chrono::seconds(real.tv_sec) + Duration(real.tv_nsec);
    entry->second.times = {modified, modified, modified, modified, ++serials_};
    if (file.is(S_IFDIR) && file.storage != Storage::shared) entry->second.pin = file.pin();
  }
  return entry->second.times;
}

}  // namespace lockstep::programs
