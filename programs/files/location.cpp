#include "programs/files/location.hpp"

#include <fmt/format.h>
#include <linux/magic.h>
#include <linux/openat2.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include <climits>

#include "programs/program.hpp"

namespace lockstep::programs {
namespace {

constexpr int max_symlinks = 40;  // path_resolution(7)

struct statx statx_of(const Descriptor& base, const std::string& name) {
  struct statx status{};
  constexpr unsigned wanted = STATX_BASIC_STATS | STATX_BTIME | STATX_MNT_ID;
  const int flags = AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW;
  if (!base || ::statx(base.number(), name.c_str(), flags, wanted, &status) != 0) return {};
  return status;
}

std::string symlink_target(int directory, const std::string& name) {
  char target[PATH_MAX];
  const ssize_t size = ::readlinkat(directory, name.c_str(), target, sizeof target);
  return size < 0 ? std::string() : std::string(target, static_cast<std::size_t>(size));
}

bool is_under(std::string_view path, std::string_view directory) {
  return path.starts_with(directory) &&
         (path.size() == directory.size() || path[directory.size()] == '/');
}

}  // namespace

FileId Location::id() const {
  return {::makedev(status.stx_dev_major, status.stx_dev_minor), status.stx_ino};
}

void Location::refresh() {
  status = statx_of(base, name);
}

Descriptor Location::pin() const {
  if (name.empty()) return reopen(base, O_PATH);
  return Descriptor(::openat(base.number(), name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
}

Descriptor reopen(const Descriptor& file, int flags) {
  const std::string link = fmt::format("/proc/self/fd/{}", file.number());
  return Descriptor(::open(link.c_str(), flags | O_CLOEXEC));
}

PathResolver::PathResolver(int pid, bool has_disk) : has_disk_(has_disk) {
  const std::string link = fmt::format("/proc/{}/root", pid);
  root_ = Descriptor(::open(link.c_str(), O_PATH | O_CLOEXEC));
  root_path_ = symlink_target(AT_FDCWD, link);
  if (root_path_ == "/") root_path_.clear();
}

Descriptor PathResolver::open(const std::string& path, int flags) const {
  open_how how{};
  how.flags = static_cast<std::uint64_t>(flags | O_CLOEXEC);
  how.resolve = RESOLVE_IN_ROOT;
  long opened = 0;
  do {  // A rename anywhere on the host can make the lookup of ".." fail with EAGAIN.
    opened = ::syscall(SYS_openat2, root_.number(), path.c_str(), &how, sizeof how);
  } while (opened < 0 && errno == EAGAIN);
  return Descriptor(static_cast<int>(opened));
}

void PathResolver::set_storage(const std::string& mount_point, Storage storage) {
  const Descriptor top = open(mount_point, O_PATH);
  if (classify_mount(top) != Storage::host) mounts_[statx_of(top, "").stx_mnt_id] = storage;
}

Location PathResolver::locate(std::string path, bool follow_symlink) {
  bool must_be_directory = false;
  for (int links = 0; links <= max_symlinks && path.starts_with('/'); ++links) {
    Location location;
    for (; path.size() > 1 && path.ends_with('/'); path.pop_back()) must_be_directory = true;
    location.path = path;
    if (is_under(path, "/proc")) {
      location.storage = Storage::proc;
      return location;
    }
    const std::string parent = path.substr(0, path.rfind('/') + 1);
    location.name = path.size() == 1 ? "." : path.substr(parent.size());
    location.base = open(parent, O_PATH | O_DIRECTORY);
    location.refresh();
    location.storage = storage_of(location);
    const bool follows = (follow_symlink || must_be_directory) && location.storage != Storage::proc;
    if (!follows || !location.is(S_IFLNK)) {
      if (must_be_directory && location.exists() && !location.is(S_IFDIR)) break;
      return location;
    }
    const std::string target = symlink_target(location.base.number(), location.name);
    path = target.starts_with('/') ? target : parent + target;
  }
  return {};  // The kernel refuses this path.
}

Location PathResolver::locate(Descriptor file) {
  Location location;
  location.base = std::move(file);
  location.refresh();
  if (location.is(S_IFREG) || location.is(S_IFDIR)) location.storage = storage_of(location);
  return location;
}

std::string PathResolver::read_proc_link(const std::string& link) const {
  return in_node(symlink_target(AT_FDCWD, link));
}

/// The kernel spells paths of another namespace from that namespace's top, which in a chroot lies
/// above the program's root (proc(5), /proc/pid/root).
std::string PathResolver::in_node(std::string path) const {
  if (root_path_.empty() || !is_under(path, root_path_)) return path;
  return path == root_path_ ? "/" : path.substr(root_path_.size());
}

Storage PathResolver::storage_of(const Location& location) {
  if (!location.base) {
    return has_disk_ && is_under(location.path, shared_dir) ? Storage::shared : Storage::other;
  }
  const bool exists = location.exists();
  const std::uint64_t mount = (exists ? location.status : statx_of(location.base, "")).stx_mnt_id;
  const auto [known, is_new] = mounts_.try_emplace(mount);
  if (is_new) known->second = classify_mount(exists ? location.pin() : location.base.duplicate());
  return known->second;
}

Storage PathResolver::classify_mount(const Descriptor& file) const {
  struct statfs system{};
  if (::fstatfs(file.number(), &system) != 0) return Storage::other;
  if (system.f_type == PROC_SUPER_MAGIC) return Storage::proc;
  const std::string path = read_proc_link(fmt::format("/proc/self/fd/{}", file.number()));
  if (path.starts_with("/memfd:")) return Storage::other;
  if (!has_disk_ || (system.f_flags & ST_RDONLY) != 0) return Storage::host;
  if (is_under(path, shared_dir)) return Storage::shared;
  if (is_under(path, "/dev/shm") || is_under(path, "/run")) return Storage::memory;
  const bool is_disk = system.f_type == OVERLAYFS_SUPER_MAGIC || system.f_type == TMPFS_MAGIC;
  return is_disk ? Storage::disk : Storage::other;
}

}  // namespace lockstep::programs
