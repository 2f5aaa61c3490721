#include "harness/isolation/rewind.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <cstring>
#include <iterator>

namespace lockstep {
namespace {

// Of an entry of /proc/self/pagemap: Documentation/admin-guide/mm/pagemap.rst of Linux.
constexpr std::uint64_t mapped_only_here = std::uint64_t{1} << 56;
constexpr std::uint64_t in_swap = std::uint64_t{1} << 62;
constexpr std::uint64_t in_memory = std::uint64_t{1} << 63;

/// Whoever writes to a page that the parent has too, or that was not there, makes a fault first.
long faults_so_far() {
  rusage used{};
  getrusage(RUSAGE_SELF, &used);
  return used.ru_minflt + used.ru_majflt;
}

char* at(std::uintptr_t address) {
  return std::bit_cast<char*>(address);
}

/// The field after the next space: /proc/self/maps has one space between its first five.
const char* next_field(const char* text) {
  return std::strchr(text, ' ') + 1;
}

}  // namespace

void* map_kept(std::size_t bytes, bool ready) {
  const int what = MAP_SHARED | MAP_ANONYMOUS | (ready ? MAP_POPULATE : MAP_NORESERVE);
  void* const memory = mmap(nullptr, bytes, PROT_READ | PROT_WRITE, what, -1, 0);
  return memory == MAP_FAILED ? nullptr : memory;
}

/// What is private to this process and may be written, or is reserved for it; 0 when it can't be
/// told.
std::size_t Rewind::read_areas(Area* areas) {
  const int maps = open("/proc/self/maps", O_RDONLY | O_CLOEXEC);
  std::size_t length = 0;
  for (ssize_t got = 1; got > 0 && length < most_text - 1;) {
    got = read(maps, text_ + length, most_text - 1 - length);
    if (got > 0) length += static_cast<std::size_t>(got);
  }
  close(maps);
  text_[length] = '\0';
  std::size_t count = 0;
  for (const char* line = text_; *line != '\0'; line = std::strchr(line, '\n') + 1) {
    char* rest = nullptr;
    const std::uintptr_t from = std::strtoul(line, &rest, 16);
    const std::uintptr_t to = std::strtoul(rest + 1, &rest, 16);
    const char* const rights = rest + 1;  // "rw-p"
    const bool closed = rights[0] == '-';
    if (rights[3] != 'p' || (rights[1] != 'w' && !closed)) continue;
    if (count == most_areas || length == most_text - 1) return 0;
    const bool of_file = *next_field(next_field(next_field(rights))) != '0';  // its inode
    areas[count++] = {from, to,
                      closed    ? Kind::closed
                      : of_file ? Kind::of_file
                                : Kind::empty_at_first,
                      0};
  }
  return count;
}

/// Calls `use(number, address, entry of the pagemap)`. False: the pagemap can't be read.
template <class Use>
bool Rewind::each_page(const Area& area, Use use) {
  if (area.kind == Kind::closed) return true;
  std::size_t number = area.first;
  for (std::uintptr_t from = area.from; from < area.to;) {
    const std::size_t count = std::min((area.to - from) / page, std::size(entries_));
    const auto bytes = static_cast<ssize_t>(count * sizeof(entries_[0]));
    const auto offset = static_cast<off_t>(from / page * sizeof(entries_[0]));
    if (pread(pagemap_, entries_, static_cast<std::size_t>(bytes), offset) != bytes) return false;
    for (std::size_t i = 0; i < count; ++i) use(number + i, at(from + i * page), entries_[i]);
    from += count * page;
    number += count;
  }
  return true;
}

/// Copies what is in memory, or is to come from a file.
bool Rewind::copy_all() {
  char* next = nullptr;
  std::size_t count = 0;
  for (const bool counting : {true, false}) {
    if (!counting) next = static_cast<char*>(map_kept(count * page, true));
    if (!counting && next == nullptr) return false;
    for (std::size_t i = 0; i < areas_count_; ++i) {
      const bool all = areas_[i].kind == Kind::of_file;
      const auto use = [&](std::size_t number, const char* where, std::uint64_t entry) {
        if (!all && (entry & (in_memory | in_swap)) == 0) return;
        if (counting) {
          ++count;
        } else if (count > 0) {
          --count;
          pages_[number].copy = next;
          std::memcpy(next, where, page);
          next += page;
        }
      };
      if (!each_page(areas_[i], use)) return false;
    }
  }
  return true;
}

bool Rewind::keep() {
  pagemap_ = open("/proc/self/pagemap", O_RDONLY | O_CLOEXEC);
  if (pagemap_ < 0 || sysconf(_SC_PAGESIZE) != page) return false;
  end_of_heap_ = syscall(SYS_brk, 0);
  areas_count_ = read_areas(areas_);
  if (areas_count_ == 0) return false;
  std::size_t pages = 0;
  for (std::size_t i = 0; i < areas_count_; ++i) {
    areas_[i].first = pages;
    if (areas_[i].kind == Kind::closed) continue;
    pages += (areas_[i].to - areas_[i].from) / page;
  }
  pages_ = static_cast<Page*>(map_kept(pages * sizeof(Page)));
  written_ = static_cast<Written*>(map_kept(pages * sizeof(Written)));
  if (pages_ == nullptr || written_ == nullptr || !copy_all()) return false;
  static volatile char probe = 0;
  probe = 1;
  find_written();
  const char* const seen = const_cast<const char*>(&probe);
  const auto listed = [seen](const Written& one) {
    return one.where <= seen && seen < one.where + page;
  };
  return std::any_of(written_, written_ + written_count_, listed);
}

/// Unmaps what was not there at keep(), and closes what was closed.
void Rewind::undo_mapping(const Area& now) const {
  std::uintptr_t from = now.from;
  for (std::size_t i = 0; i < areas_count_ && from < now.to; ++i) {
    const Area& area = areas_[i];
    if (area.to <= from) continue;
    const std::uintptr_t begin = std::min(area.from, now.to);
    const std::uintptr_t end = std::min(area.to, now.to);
    if (from < begin) munmap(at(from), begin - from);
    from = std::max(from, begin);
    if (area.kind == Kind::closed && now.kind != Kind::closed && from < end) {
      madvise(at(from), end - from, MADV_DONTNEED);
      mprotect(at(from), end - from, PROT_NONE);
    }
    from = std::max(from, end);
  }
  if (from < now.to) munmap(at(from), now.to - from);
}

void Rewind::find_written() {
  syscall(SYS_brk, end_of_heap_);
  const std::size_t now = read_areas(areas_now_);
  for (std::size_t i = 0; i < now; ++i) undo_mapping(areas_now_[i]);
  for (std::size_t i = 0; i < areas_count_; ++i) {
    const bool told = each_page(areas_[i], [&](std::size_t number, char* where, auto entry) {
      if (pages_[number].written || (entry & (mapped_only_here | in_swap)) == 0) return;
      pages_[number].written = true;
      written_[written_count_++] = {where, number};
    });
    if (!told) _exit(1);
  }
}

void Rewind::back() {
  if (faults_so_far() != faults_) find_written();
  for (std::size_t i = 0; i < written_count_; ++i) {
    const auto [where, number] = written_[i];
    const char* const copy = pages_[number].copy;
    if (copy == nullptr) {
      std::memset(where, 0, page);
    } else if (std::memcmp(where, copy, page) != 0) {  // many are written to by few runs
      std::memcpy(where, copy, page);
    }
  }
  faults_ = faults_so_far();
}

bool Rewind::changed(const char* from, const char* to) const {
  const auto begin = reinterpret_cast<std::uintptr_t>(from);
  const auto end = reinterpret_cast<std::uintptr_t>(to);
  for (std::size_t i = 0; i < areas_count_; ++i) {
    const Area& area = areas_[i];
    if (area.kind == Kind::closed) continue;
    std::uintptr_t next = 0;
    for (std::uintptr_t now = std::max(begin, area.from); now < std::min(end, area.to);
         now = next) {
      next = std::min({end, area.to, (now / page + 1) * page});
      const char* const copy = pages_[area.first + (now - area.from) / page].copy;
      if (copy == nullptr || std::memcmp(at(now), copy + now % page, next - now) != 0) return true;
    }
  }
  return false;
}

}  // namespace lockstep
