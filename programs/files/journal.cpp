#include "programs/files/journal.hpp"

#include <sys/sendfile.h>

#include <climits>
#include <cstdio>

namespace lockstep::programs {
namespace {

// A real journal also commits when it is full. Each removed file occupies a descriptor and its
// space on the node's disk until then.
constexpr std::size_t max_uncommitted_changes = 500;
constexpr std::uint64_t max_removed_bytes = 128 << 20;

}  // namespace

void Journal::on_created(const std::string& path, SteadyTime now) {
  add({Change::Kind::created, path}, now);
}

void Journal::on_removed(const std::string& path, Descriptor file, SteadyTime now) {
  add({Change::Kind::removed, path, {}, paths_.locate(std::move(file))}, now);
}

void Journal::on_renamed(const std::string& from, const Location& to, Descriptor replaced,
                         SteadyTime now) {
  if (!replaced) return add({Change::Kind::renamed, to.path, from}, now);
  on_removed(to.path, std::move(replaced), now);
  changes_.push_back({Change::Kind::replaced, to.path, from, paths_.locate(to.pin())});
}

void Journal::on_exchanged(const std::string& one, const std::string& other, SteadyTime now) {
  add({Change::Kind::exchanged, one, other}, now);
}

void Journal::add(Change change, SteadyTime now) {
  commit_if_due(now);
  const bool is_full =
      changes_.size() >= max_uncommitted_changes || removed_bytes_ > max_removed_bytes;
  if (is_full) commit(now);
  if (changes_.empty()) opened_at_ = now;
  removed_bytes_ += change.file.status.stx_size;
  changes_.push_back(std::move(change));
}

void Journal::commit(SteadyTime now) {
  for (const Change& change : changes_) {
    // ext4(5), auto_da_alloc: the data of a file that replaces another is written with the rename.
    if (change.kind == Change::Kind::replaced) pages_.flush(change.file.id(), now);
    const bool is_gone = change.kind == Change::Kind::removed && change.file.status.stx_nlink == 0;
    if (is_gone) pages_.forget(change.file.id());
  }
  changes_.clear();
  removed_bytes_ = 0;
}

void Journal::commit_if_due(SteadyTime now) {
  if (!changes_.empty() && now - opened_at_ >= commit_interval) commit(now);
}

void Journal::revert() {
  while (!changes_.empty()) {
    revert(changes_.back());
    changes_.pop_back();
  }
  removed_bytes_ = 0;
}

void Journal::revert(const Change& change) {
  Location at = paths_.locate(change.path, false);
  if (change.kind == Change::Kind::removed) return recreate(change.file, at);
  if (change.kind == Change::Kind::created) {
    ::unlinkat(at.base.number(), at.name.c_str(), at.is(S_IFDIR) ? AT_REMOVEDIR : 0);
    return;
  }
  const Location before = paths_.locate(change.old_path, false);
  ::renameat2(at.base.number(), at.name.c_str(), before.base.number(), before.name.c_str(),
              change.kind == Change::Kind::exchanged ? RENAME_EXCHANGE : 0);
}

/// Linux cannot give a name back to a deleted inode, so this makes a copy of it.
void Journal::recreate(const Location& original, Location& at) {
  const int directory = at.base.number();
  const char* const name = at.name.c_str();
  const struct statx& status = original.status;
  if (original.is(S_IFDIR)) {
    ::mkdirat(directory, name, S_IRWXU);
  } else if (original.is(S_IFLNK)) {
    char target[PATH_MAX] = {};
    (void)!::readlinkat(original.base.number(), "", target, sizeof target - 1);
    (void)!::symlinkat(target, directory, name);
  } else {
    ::mknodat(directory, name, (status.stx_mode & S_IFMT) | S_IRUSR | S_IWUSR, 0);
  }
  if (original.is(S_IFREG)) {
    const Descriptor from = reopen(original.base, O_RDONLY);
    const Descriptor to(::openat(directory, name, O_WRONLY | O_NOFOLLOW | O_CLOEXEC));
    while (::sendfile(to.number(), from.number(), nullptr, INT_MAX) > 0) {
    }
  }
  (void)!::fchownat(directory, name, status.stx_uid, status.stx_gid, AT_SYMLINK_NOFOLLOW);
  if (!original.is(S_IFLNK)) ::fchmodat(directory, name, status.stx_mode & ALLPERMS, 0);
  at.refresh();
  if (at.exists()) times_.on_restored(at, original);
}

}  // namespace lockstep::programs
