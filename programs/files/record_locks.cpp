#include "programs/files/record_locks.hpp"

#include <algorithm>
#include <fstream>
#include <limits>
#include <sstream>

namespace lockstep::programs {
namespace {

constexpr off_t end_of_file = std::numeric_limits<off_t>::max();

/// Both ends are included.
struct ByteRange {
  off_t first = 0;
  off_t last = 0;
};

ByteRange range_of(const Location& file, const struct flock& lock) {
  off_t start = lock.l_start;
  if (lock.l_whence == SEEK_CUR) start += ::lseek(file.base.number(), 0, SEEK_CUR);
  if (lock.l_whence == SEEK_END)
    start += ::lseek(reopen(file.base, O_RDONLY).number(), 0, SEEK_END);
  if (lock.l_len < 0) return {start + lock.l_len, start - 1};
  const bool is_open_ended = lock.l_len == 0 || lock.l_len > end_of_file - start;
  return {start, is_open_ended ? end_of_file : start + lock.l_len - 1};
}

/// A line of /proc/locks: "1: POSIX ADVISORY READ 1234 00:2a:77 0 EOF".
struct ListedLock {
  int pid = 0;
  std::string file;
  ByteRange range;
};

std::vector<ListedLock> list_record_locks() {
  std::vector<ListedLock> all;
  std::ifstream table("/proc/locks");
  for (std::string line; std::getline(table, line);) {
    std::istringstream fields(line);
    ListedLock lock;
    std::string kind;
    std::string skipped;
    std::string last;
    fields >> skipped >> kind >> skipped >> skipped >> lock.pid >> lock.file >> lock.range.first >>
        last;
    if (!fields || (kind != "POSIX" && kind != "OFDLCK")) continue;
    lock.range.last = last == "EOF" ? end_of_file : std::stoll(last);
    all.push_back(std::move(lock));
  }
  return all;
}

/// F_GETLK reports one lock only, so the process's own read lock hides those of other readers.
int find_other_reader(const Location& file, ByteRange range, int pid) {
  const std::vector<ListedLock> all = list_record_locks();
  const std::string inode = ":" + std::to_string(file.status.stx_ino);
  const auto own = std::ranges::find_if(
      all, [&](const ListedLock& lock) { return lock.pid == pid && lock.file.ends_with(inode); });
  if (own == all.end()) return 0;
  const auto other = std::ranges::find_if(all, [&](const ListedLock& lock) {
    return lock.pid != pid && lock.file == own->file && lock.range.first <= range.last &&
           lock.range.last >= range.first;
  });
  return other == all.end() ? 0 : other->pid;
}

}  // namespace

int find_lock_holder(const Location& file, struct flock wanted, int pid) {
  if (wanted.l_type != F_RDLCK && wanted.l_type != F_WRLCK) return 0;
  // Lockstep asks in its own name, so the answer can be a lock of `pid`. The search then continues
  // on both sides of that lock.
  std::vector<ByteRange> unchecked{range_of(file, wanted)};
  while (!unchecked.empty()) {
    const ByteRange range = unchecked.back();
    unchecked.pop_back();
    const off_t length = range.last == end_of_file ? 0 : range.last - range.first + 1;
    struct flock found{wanted.l_type, SEEK_SET, range.first, length, 0};
    if (::fcntl(file.base.number(), F_GETLK, &found) != 0 || found.l_type == F_UNLCK) continue;
    if (found.l_pid != pid) return found.l_pid;
    const int reader = found.l_type == F_RDLCK ? find_other_reader(file, range, pid) : 0;
    if (reader != 0) return reader;
    const ByteRange own = range_of(file, found);
    if (own.first > range.first) unchecked.push_back({range.first, own.first - 1});
    if (own.last < range.last) unchecked.push_back({own.last + 1, range.last});
  }
  return 0;
}

RecordLockWaits::Wait::Wait(RecordLockWaits& all, int pid, std::function<int()> holder)
    : all_(all), pid_(pid), holder_(std::move(holder)) {
  all_.waits_.push_back(this);
}

bool RecordLockWaits::Wait::closes_cycle() const {
  int holder = holder_();
  for (std::size_t steps = 0; steps < all_.waits_.size() && holder > 0; ++steps) {
    if (holder == pid_) return true;
    const auto next = std::ranges::find(all_.waits_, holder, &Wait::pid_);
    if (next == all_.waits_.end()) return false;
    holder = (*next)->holder_();
  }
  return false;
}

}  // namespace lockstep::programs
