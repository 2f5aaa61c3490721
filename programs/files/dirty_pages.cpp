#include "programs/files/dirty_pages.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace lockstep::programs {
namespace {

constexpr std::uint64_t saved_page_size = 4096;
constexpr std::uint64_t sector_size = 512;

/// Works even if the program has taken the owner's permissions away from the file.
Descriptor open_as_owner(const Descriptor& pin, int flags) {
  Descriptor file = reopen(pin, flags);
  struct stat status{};
  if (file || ::fstat(pin.number(), &status) != 0) return file;
  const std::string link = fmt::format("/proc/self/fd/{}", pin.number());
  ::chmod(link.c_str(), status.st_mode | S_IRUSR | S_IWUSR);
  file = reopen(pin, flags);
  ::chmod(link.c_str(), status.st_mode);
  return file;
}

/// Keeps the pages between two offsets that are not in `pages` yet.
void save_pages(const Descriptor& pin, std::uint64_t begin, std::uint64_t end,
                std::map<std::uint64_t, std::string>& pages) {
  Descriptor file;
  for (std::uint64_t at = begin - begin % saved_page_size; at < end; at += saved_page_size) {
    const auto [page, is_new] = pages.try_emplace(at, saved_page_size, '\0');
    if (!is_new) continue;
    if (!file) file = open_as_owner(pin, O_RDONLY);
    (void)!::pread(file.number(), page->second.data(), saved_page_size, static_cast<off_t>(at));
  }
}

}  // namespace

void DirtyPages::before_write(const Location& file, std::uint64_t offset, std::uint64_t size,
                              SteadyTime now) {
  DirtyFile& dirty = dirty_file(file, now);
  if (dirty.is_complete || offset >= dirty.flushed_size) return;
  const std::uint64_t end = offset + std::min(size, dirty.flushed_size - offset);
  save_pages(dirty.pin, offset, end, dirty.flushed_pages);
}

void DirtyPages::before_rewrite(const Location& file, SteadyTime now) {
  save_all_pages(dirty_file(file, now));
}

void DirtyPages::before_map(const Location& file, SteadyTime now) {
  DirtyFile& dirty = dirty_file(file, now);
  dirty.is_mapped = true;
  save_all_pages(dirty);
}

void DirtyPages::flush(FileId file, SteadyTime now) {
  const auto found = files_.find(file);
  if (found == files_.end()) return;
  DirtyFile& dirty = found->second;
  struct stat status{};
  if (!dirty.is_mapped || ::fstat(dirty.pin.number(), &status) != 0) {
    files_.erase(found);
    return;
  }
  dirty.since = now;
  dirty.flushed_size = static_cast<std::uint64_t>(status.st_size);
  dirty.flushed_pages.clear();
  dirty.is_complete = false;
  save_all_pages(dirty);
}

void DirtyPages::flush_all(SteadyTime now) {
  for (auto file = files_.begin(); file != files_.end();) flush((file++)->first, now);
}

void DirtyPages::lose_power(SteadyTime when) {
  flush_expired(when);
  for (const auto& [id, dirty] : files_) restore(dirty);
  files_.clear();
}

void DirtyPages::tear(SteadyTime when, const Random& luck) {
  flush_expired(when);
  for (const auto& [id, dirty] : files_) {
    // The files are ordered by the host's inode numbers, which must not decide anything.
    const auto since = static_cast<std::uint64_t>(dirty.since.time_since_epoch().count());
    Random own = luck.fork(since).fork(dirty.flushed_size);
    // A truncation gives the file other blocks, so its old and new content never mix.
    if (!dirty.is_complete || dirty.is_mapped) {
      restore_some_sectors(dirty, own);
    } else if (own.below(2) == 0) {
      restore(dirty);
    }
  }
  files_.clear();
}

void DirtyPages::restore(const DirtyFile& dirty) {
  const Descriptor file = open_as_owner(dirty.pin, O_WRONLY);
  if (dirty.is_complete) (void)!::ftruncate(file.number(), 0);
  for (const auto& [offset, bytes] : dirty.flushed_pages) {
    (void)!::pwrite(file.number(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
  }
  (void)!::ftruncate(file.number(), static_cast<off_t>(dirty.flushed_size));
}

/// A disk writes each sector atomically, in any order. With data=ordered, ext4 writes appended data
/// before the file's size, so only a prefix of that can survive:
/// https://docs.kernel.org/admin-guide/ext4.html#data-mode
void DirtyPages::restore_some_sectors(const DirtyFile& dirty, Random luck) {
  const Descriptor file = open_as_owner(dirty.pin, O_WRONLY);
  struct stat status{};
  if (::fstat(file.number(), &status) != 0) return;
  const auto size = static_cast<std::uint64_t>(status.st_size);
  const std::uint64_t kept = std::min(size, dirty.flushed_size);
  for (const auto& [page, bytes] : dirty.flushed_pages) {
    for (std::uint64_t at = 0; at < bytes.size() && page + at < kept; at += sector_size) {
      if (luck.below(2) == 0) continue;
      (void)!::pwrite(file.number(), bytes.data() + at, std::min(sector_size, kept - page - at),
                      static_cast<off_t>(page + at));
    }
  }
  const std::uint64_t first = kept / sector_size;
  const std::uint64_t last = (size + sector_size - 1) / sector_size;
  const std::uint64_t end = (first + luck.below(last - first + 1)) * sector_size;
  (void)!::ftruncate(file.number(), static_cast<off_t>(std::clamp(end, kept, size)));
}

DirtyPages::DirtyFile& DirtyPages::dirty_file(const Location& file, SteadyTime now) {
  flush_expired(now);
  const auto [entry, is_new] = files_.try_emplace(file.id());
  if (is_new) {
    entry->second.pin = file.pin();
    entry->second.since = now;
    entry->second.flushed_size = file.status.stx_size;
    next_expiry_ = std::min(next_expiry_, now + writeback_delay);
  }
  return entry->second;
}

/// Runs before each change, so what it flushes is the content at the moment of expiry.
void DirtyPages::flush_expired(SteadyTime now) {
  if (now < next_expiry_) return;
  for (auto file = files_.begin(); file != files_.end();) {
    const auto current = file++;
    if (current->second.since + writeback_delay <= now) flush(current->first, now);
  }
  next_expiry_ = SteadyTime::max();
  for (const auto& [id, dirty] : files_) {
    next_expiry_ = std::min(next_expiry_, dirty.since + writeback_delay);
  }
}

/// Skips holes, because databases preallocate large sparse files.
void DirtyPages::save_all_pages(DirtyFile& file) {
  if (std::exchange(file.is_complete, true) || file.flushed_size == 0) return;
  const Descriptor opened = open_as_owner(file.pin, O_RDONLY);
  for (off_t end = 0;;) {
    const off_t begin = ::lseek(opened.number(), end, SEEK_DATA);
    if (begin < 0) return;
    end = ::lseek(opened.number(), begin, SEEK_HOLE);
    save_pages(file.pin, static_cast<std::uint64_t>(begin),
               std::min(static_cast<std::uint64_t>(end), file.flushed_size), file.flushed_pages);
  }
}

}  // namespace lockstep::programs
