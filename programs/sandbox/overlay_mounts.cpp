#include "programs/sandbox/overlay_mounts.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <mntent.h>
#include <sys/mount.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <set>

#include "programs/descriptor.hpp"
#include "programs/files/bind_copies.hpp"
#include "programs/sandbox/confinement.hpp"

namespace lockstep::programs {
namespace {

namespace fs = std::filesystem;
using Kind = MountStep::Kind;

/// overlayfs marks a directory that was removed and created again with an extended attribute that
/// only root may set. This option selects a user attribute, which tmpfs supports since Linux 6.6
/// (https://docs.kernel.org/filesystems/overlayfs.html, "User xattr"; tmpfs(5)).
constexpr std::string_view user_xattr_option = "userxattr,";

// Planning, which runs in Lockstep.

/// Each entry of a rebuilt directory costs a mount whenever a node boots.
constexpr std::size_t max_entries = 1000;
constexpr std::uintmax_t largest_copy = 256 << 10;

bool is_below(const std::string& path, const std::string& directory) {
  return path.starts_with(directory + "/");
}

std::vector<std::string> mount_points() {
  std::vector<std::string> all;
  FILE* const table = ::setmntent("/proc/self/mounts", "re");
  if (table == nullptr) return all;
  mntent entry{};
  std::vector<char> line(1 << 16);
  while (::getmntent_r(table, &entry, line.data(), static_cast<int>(line.size())) != nullptr) {
    all.emplace_back(entry.mnt_dir);
  }
  ::endmntent(table);
  return all;
}

/// Returns nullopt if the directory cannot be read or has too many entries.
std::optional<std::set<fs::directory_entry>> entries_of(const std::string& directory) {
  std::set<fs::directory_entry> all;
  std::error_code error;
  for (fs::directory_iterator at(directory, error), end; !error && at != end; at.increment(error)) {
    if (all.size() == max_entries) return std::nullopt;
    all.insert(*at);
  }
  return error ? std::nullopt : std::optional(std::move(all));
}

/// Finds the writable directories near the top of `top` that have another owner or group, or are
/// below such a directory. Each needs its own overlay. An overlay copies every parent of a changed
/// file with its owner and group, and that fails with EOVERFLOW if the user namespace lacks them.
std::vector<std::string> writable_foreign_directories(const std::string& top) {
  std::vector<std::string> found;
  if (::getuid() == 0) return found;
  // The queue of directories, each with whether a directory of another owner is on its path.
  std::vector<std::pair<std::string, bool>> queue{{top, false}};
  for (std::size_t at = 0; at < queue.size() && queue.size() < max_entries; ++at) {
    const auto [directory, is_below_foreign] = queue[at];
    for (const auto& entry : entries_of(directory).value_or(std::set<fs::directory_entry>())) {
      struct stat status{};
      const std::string path = entry.path();
      if (::lstat(path.c_str(), &status) != 0 || !S_ISDIR(status.st_mode)) continue;
      const bool is_ours = status.st_uid == ::getuid() && status.st_gid == ::getgid();
      const bool is_foreign = is_below_foreign || !is_ours;
      const bool is_found = is_foreign && ::access(path.c_str(), W_OK | X_OK) == 0;
      if (is_found) found.push_back(path);
      queue.emplace_back(path, is_foreign && !is_found);
    }
  }
  return found;
}

class Plan {
 public:
  void add(const std::string& directory) {
    const std::string staged = new_staging_path();
    if (!rebuild(directory, staged)) overlay(Kind::overlay, directory, staged);
    covers_.push_back({Kind::cover, directory, staged});
  }

  /// Call it last, because the mount point is made in the private /var/tmp.
  void add_data(const std::string& data) {
    const std::string staged = new_staging_path();
    overlay(Kind::overlay, data, staged);
    covers_.push_back({Kind::directory, "", data_dir});
    covers_.push_back({Kind::cover, data_dir, staged});
  }

  /// The staging directory is below /dev, so it is still there after the root has changed.
  void add_container(const Container& container, const Program& program) {
    const std::string root = new_staging_path();
    overlay(Kind::overlay, container.root, root);
    covers_.push_back({Kind::enter, "/", root});
    if (!program.data.empty()) {
      covers_.push_back({Kind::attach, data_dir, new_staging_path()});
      overlay(Kind::overlay, program.data, covers_.back().staged);
    }
    for (const Mount& mount : container.mounts) {
      if (mount.kind == Mount::Kind::bind) {
        covers_.push_back({Kind::attach, mount.target, new_staging_path()});
        add_entry(fs::directory_entry(mount.source), covers_.back().staged);
      } else if (mount.is_shared()) {
        covers_.push_back(
            {Kind::attach, mount.target, fmt::format("{}/{}", shared_dir, shared_path_of(mount))});
      } else if (mount.kind == Mount::Kind::volume) {
        covers_.push_back(
            {Kind::attach, mount.target, fmt::format("{}/{}", data_dir, mount.source)});
      } else {
        covers_.push_back({Kind::attach, mount.target, new_staging_path()});
        const char* const mode_of = mount.kind == Mount::Kind::memory ? staging_dir : "";
        steps_.push_back({Kind::directory, mode_of, covers_.back().staged});
      }
    }
    covers_.push_back({Kind::path, program.working_directory, ""});
    covers_.push_back({Kind::path, "/", ""});  // The last step names the node's disk.
  }

  std::vector<MountStep> take() {
    steps_.insert(steps_.end(), covers_.begin(), covers_.end());
    return std::move(steps_);
  }

 private:
  std::string new_staging_path() {
    return std::string(staging_dir) + "/" + std::to_string(++staging_paths_);
  }

  /// The lower directory is passed as ".", because a comma or colon in its name would break the
  /// mount options.
  void overlay(Kind kind, const std::string& source, const std::string& staged) {
    const std::string upper = new_staging_path();
    const std::string work = new_staging_path();
    const std::string options =
        fmt::format("{}lowerdir=.,upperdir={},workdir={}", user_xattr_option, upper, work);
    steps_.push_back({kind, source, staged, upper, work, options});
  }

  /// Returns false if the directory contains no mount point, or cannot be listed.
  bool rebuild(const std::string& directory, const std::string& staged) {
    const auto is_inside = [&directory](const std::string& point) {
      return is_below(point, directory);
    };
    if (std::none_of(mounted_.begin(), mounted_.end(), is_inside)) return false;
    const auto entries = entries_of(directory);
    if (!entries) return false;
    steps_.push_back({Kind::directory, directory, staged});
    for (const fs::directory_entry& entry : *entries) {
      add_entry(entry, staged + "/" + entry.path().filename().string());
    }
    return true;
  }

  /// Sockets and FIFOs are omitted, because they lead to the host's servers.
  void add_entry(const fs::directory_entry& entry, const std::string& staged) {
    const std::string source = entry.path();
    std::error_code ignored;
    if (entry.is_symlink(ignored)) {
      steps_.push_back({Kind::link, fs::read_symlink(source, ignored), staged});
    } else if (entry.is_regular_file(ignored)) {
      const bool may_change = ::access(source.c_str(), W_OK) == 0;
      const bool is_copied = may_change && entry.file_size(ignored) <= largest_copy;
      steps_.push_back({is_copied ? Kind::copy : Kind::read_only, source, staged});
    } else if (entry.is_directory(ignored) && !rebuild(source, staged)) {
      overlay(Kind::overlay_or_read_only, source, staged);
    }
  }

  std::vector<std::string> mounted_ = mount_points();
  std::vector<MountStep> steps_;
  std::vector<MountStep> covers_;
  std::size_t staging_paths_ = 0;
};

// Execution, which runs in the supervisor.

void make_directory_like(const std::string& source, const std::string& made) {
  ::mkdir(made.c_str(), 0755);
  struct stat status{};
  if (::stat(source.c_str(), &status) != 0) return;
  ::chmod(made.c_str(), status.st_mode & 07777);
  (void)!::chown(made.c_str(), status.st_uid, status.st_gid);
}

bool mount_overlay(const MountStep& step) {
  make_directory_like(step.source, step.upper);  // The overlay's root has the upper layer's mode.
  ::mkdir(step.work.c_str(), 0755);
  ::mkdir(step.staged.c_str(), 0755);
  const bool has_user_xattr = ::setxattr(step.work.c_str(), "user.probe", "", 0, 0) == 0;
  const char* const options =
      step.options.c_str() + (has_user_xattr ? 0 : user_xattr_option.size());
  return ::chdir(step.source.c_str()) == 0 &&
         ::mount("overlay", step.staged.c_str(), "overlay", MS_NOSUID | MS_NODEV, options) == 0;
}

void copy_file(const MountStep& step) {
  const Descriptor from(::open(step.source.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat status{};
  if (::fstat(from.number(), &status) != 0) return;
  const Descriptor to(::open(step.staged.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  ::sendfile(to.number(), from.number(), nullptr, largest_copy);
  ::fchmod(to.number(), status.st_mode & 0777);
  (void)!::fchown(to.number(), status.st_uid, status.st_gid);
  const timespec times[2] = {status.st_atim, status.st_mtim};
  ::futimens(to.number(), times);
}

/// If the mount is refused, `staged` stays empty.
void bind_read_only(const MountStep& step) {
  ::mknod(step.staged.c_str(), S_IFREG | 0444, 0);  // This fails if `staged` is a directory.
  (void)mount_read_only(step.source.c_str(), step.staged.c_str());
}

/// Creates the parents of `path`, and then a directory or an empty file there.
void make_path(const std::string& path, bool is_directory) {
  std::array<char, PATH_MAX> text{};
  path.copy(text.data(), text.size() - 1);
  for (char* at = text.data() + 1; *at != '\0'; ++at) {
    if (*at != '/') continue;
    *at = '\0';
    ::mkdir(text.data(), 0755);
    *at = '/';
  }
  is_directory ? ::mkdir(text.data(), 0755) : ::mknod(text.data(), S_IFREG | 0644, 0);
}

bool bind_tree(const char* source, const char* target) {
  return ::mount(source, target, nullptr, MS_BIND | MS_REC, nullptr) == 0;
}

bool attach(const MountStep& step) {
  struct stat status{};
  if (::stat(step.staged.c_str(), &status) != 0) return false;
  make_path(step.source, S_ISDIR(status.st_mode));
  return bind_tree(step.staged.c_str(), step.source.c_str());
}

bool enter_root(const MountStep& step) {
  if (::chdir(step.staged.c_str()) != 0) return false;
  for (const char* const directory : {"/dev", "/proc", "/sys"}) {
    ::unlink(directory + 1);  // A symbolic link in the image would lead to the host's files.
    ::mkdir(directory + 1, 0755);
    if (!bind_tree(directory, directory + 1)) return false;
  }
  return ::chroot(".") == 0;
}

}  // namespace

std::vector<MountStep> plan_container_mounts(const Program& program) {
  Plan plan;
  if (program.container) plan.add_container(*program.container, program);
  return plan.take();
}

/// A directory inside another one can need its own overlay, because a parent belongs to root.
std::vector<MountStep> plan_overlay_mounts(const std::string& working_directory,
                                           const std::string& data) {
  std::vector<std::string> wanted{working_directory, "/tmp",  "/var", "/var/tmp", "/run",
                                  "/run/lock",       "/home", "/root"};
  if (const char* const home = std::getenv("HOME")) wanted.emplace_back(home);
  if (working_directory != "/") {
    for (std::string& each : writable_foreign_directories(working_directory))
      wanted.push_back(std::move(each));
  }
  std::set<std::string> directories;
  for (const std::string& path : wanted) {
    std::error_code absent;
    const std::string source = fs::canonical(path, absent);
    const bool is_open = !absent && ::access(source.c_str(), X_OK) == 0;
    if (is_open && source != "/" && !is_below(source + "/", "/dev")) directories.insert(source);
  }
  Plan plan;
  for (const std::string& directory : directories) plan.add(directory);
  if (!data.empty()) plan.add_data(data);
  return plan.take();
}

MountStep plan_second_path(const std::string& working_directory, const std::string& path) {
  return {Kind::attach, path, working_directory};
}

bool execute_mount_step(const MountStep& step) {
  switch (step.kind) {
    case Kind::directory: make_directory_like(step.source, step.staged); return true;
    case Kind::overlay: return mount_overlay(step);
    case Kind::overlay_or_read_only:
      if (!mount_overlay(step)) bind_read_only(step);
      return true;
    case Kind::read_only: bind_read_only(step); return true;
    case Kind::copy: copy_file(step); return true;
    case Kind::link: (void)!::symlink(step.source.c_str(), step.staged.c_str()); return true;
    case Kind::cover: return bind_tree(step.staged.c_str(), step.source.c_str());
    case Kind::enter: return enter_root(step);
    case Kind::path: make_path(step.source, true); return true;
    case Kind::attach: return attach(step);
  }
  return false;
}

}  // namespace lockstep::programs
