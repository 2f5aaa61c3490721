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
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <set>

#include "programs/descriptor.hpp"
#include "programs/sandbox/confinement.hpp"

namespace lockstep::programs {
namespace {

namespace fs = std::filesystem;
using Kind = Mounting::Kind;

/// An overlay marks a folder that was removed and made again, by an attribute that only root may
/// set. With this option it takes a user's, which tmpfs has from Linux 6.6 on
/// (https://docs.kernel.org/filesystems/overlayfs.html, "User xattr"; tmpfs(5)).
constexpr std::string_view marks_of_a_user = "userxattr,";

// The plan

/// Each entry of a rebuilt folder costs a mount whenever a node boots.
constexpr std::size_t most_entries = 1000;
constexpr std::uintmax_t largest_copy = 256 << 10;

bool lies_in(const std::string& path, const std::string& folder) {
  return path.starts_with(folder + "/");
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

/// None: it can't be read, or has too many.
std::optional<std::set<fs::directory_entry>> entries_of(const std::string& folder) {
  std::set<fs::directory_entry> all;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    if (all.size() == most_entries) return std::nullopt;
    all.insert(*at);
  }
  return error ? std::nullopt : std::optional(std::move(all));
}

/// The folders near the top of this one into which we may write, though they are not all ours, or
/// lie in one that isn't. An overlay copies each folder on the way to a change with its owner and
/// group, and an ordinary user's namespace knows no others: EOVERFLOW. So each gets one of its own.
std::vector<std::string> open_folders_of_others(const std::string& top) {
  std::vector<std::string> found;
  if (::getuid() == 0) return found;
  std::vector<std::pair<std::string, bool>> ahead{{top, false}};  // and whether it is out of reach
  for (std::size_t at = 0; at < ahead.size() && ahead.size() < most_entries; ++at) {
    const auto [folder, is_behind_others] = ahead[at];
    for (const auto& entry : entries_of(folder).value_or(std::set<fs::directory_entry>())) {
      struct stat status{};
      const std::string path = entry.path();
      if (::lstat(path.c_str(), &status) != 0 || !S_ISDIR(status.st_mode)) continue;
      const bool is_ours = status.st_uid == ::getuid() && status.st_gid == ::getgid();
      const bool is_beyond = is_behind_others || !is_ours;
      const bool is_found = is_beyond && ::access(path.c_str(), W_OK | X_OK) == 0;
      if (is_found) found.push_back(path);
      ahead.emplace_back(path, is_beyond && !is_found);
    }
  }
  return found;
}

class Plan {
 public:
  void add(const std::string& folder) {
    const std::string built = new_place();
    if (!rebuild(folder, built)) overlay(Kind::overlay, folder, built);
    covers_.push_back({Kind::cover, folder, built});
  }

  std::vector<Mounting> take() {
    steps_.insert(steps_.end(), covers_.begin(), covers_.end());
    return std::move(steps_);
  }

 private:
  std::string new_place() { return std::string(staging_dir) + "/" + std::to_string(++places_); }

  /// The lower folder is named as the working one: in options a comma or a colon would end its
  /// name.
  void overlay(Kind kind, const std::string& real, const std::string& built) {
    const std::string upper = new_place();
    const std::string work = new_place();
    const std::string options =
        fmt::format("{}lowerdir=.,upperdir={},workdir={}", marks_of_a_user, upper, work);
    steps_.push_back({kind, real, built, upper, work, options});
  }

  /// False: nothing is mounted inside of it, or its entries can't be had.
  bool rebuild(const std::string& folder, const std::string& built) {
    const auto is_inside = [&folder](const std::string& point) { return lies_in(point, folder); };
    if (std::none_of(mounted_.begin(), mounted_.end(), is_inside)) return false;
    const auto entries = entries_of(folder);
    if (!entries) return false;
    steps_.push_back({Kind::folder, folder, built});
    for (const fs::directory_entry& entry : *entries) {
      add_entry(entry, built + "/" + entry.path().filename().string());
    }
    return true;
  }

  /// Sockets and pipes are left out: they lead to the machine's own servers.
  void add_entry(const fs::directory_entry& entry, const std::string& built) {
    const std::string real = entry.path();
    std::error_code gone;
    if (entry.is_symlink(gone)) {
      steps_.push_back({Kind::link, fs::read_symlink(real, gone), built});
    } else if (entry.is_regular_file(gone)) {
      const bool may_change = ::access(real.c_str(), W_OK) == 0;
      const bool is_copied = may_change && entry.file_size(gone) <= largest_copy;
      steps_.push_back({is_copied ? Kind::copy : Kind::view, real, built});
    } else if (entry.is_directory(gone) && !rebuild(real, built)) {
      overlay(Kind::overlay_or_a_view, real, built);
    }
  }

  std::vector<std::string> mounted_ = mount_points();
  std::vector<Mounting> steps_;
  std::vector<Mounting> covers_;
  std::size_t places_ = 0;
};

// The steps

void make_folder_like(const std::string& real, const std::string& made) {
  ::mkdir(made.c_str(), 0755);
  struct stat status{};
  if (::stat(real.c_str(), &status) != 0) return;
  ::chmod(made.c_str(), status.st_mode & 07777);
  (void)!::chown(made.c_str(), status.st_uid, status.st_gid);
}

bool mount_overlay(const Mounting& step) {
  make_folder_like(step.real, step.upper);  // the overlay's root is that of its upper layer
  ::mkdir(step.work.c_str(), 0755);
  ::mkdir(step.built.c_str(), 0755);
  const bool has_marks = ::setxattr(step.work.c_str(), "user.probe", "", 0, 0) == 0;
  const char* const options = step.options.c_str() + (has_marks ? 0 : marks_of_a_user.size());
  return ::chdir(step.real.c_str()) == 0 &&
         ::mount("overlay", step.built.c_str(), "overlay", MS_NOSUID | MS_NODEV, options) == 0;
}

void copy_file(const Mounting& step) {
  const Descriptor from(::open(step.real.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat status{};
  if (::fstat(from.number(), &status) != 0) return;
  const Descriptor to(::open(step.built.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  ::sendfile(to.number(), from.number(), nullptr, largest_copy);
  ::fchmod(to.number(), status.st_mode & 0777);
  (void)!::fchown(to.number(), status.st_uid, status.st_gid);
  const timespec times[2] = {status.st_atim, status.st_mtim};
  ::futimens(to.number(), times);
}

/// Where that is refused, too, `built` stays empty.
void mount_view(const Mounting& step) {
  ::mknod(step.built.c_str(), S_IFREG | 0444, 0);  // unless a folder is there
  (void)mount_read_only(step.real.c_str(), step.built.c_str());
}

}  // namespace

/// Some lie in others and have overlays of their own all the same, for root's folders are on the
/// way.
std::vector<Mounting> plan_overlay_mounts(const std::string& working_folder) {
  std::vector<std::string> wanted{working_folder, "/tmp",      "/var",  "/var/tmp",
                                  "/run",         "/run/lock", "/home", "/root"};
  if (const char* const home = std::getenv("HOME")) wanted.emplace_back(home);
  if (working_folder != "/") {
    for (std::string& each : open_folders_of_others(working_folder))
      wanted.push_back(std::move(each));
  }
  std::set<std::string> folders;
  for (const std::string& path : wanted) {
    std::error_code absent;
    const std::string real = fs::canonical(path, absent);
    const bool is_open = !absent && ::access(real.c_str(), X_OK) == 0;
    if (is_open && real != "/" && !lies_in(real + "/", "/dev")) folders.insert(real);
  }
  Plan plan;
  for (const std::string& folder : folders) plan.add(folder);
  return plan.take();
}

bool carry_out(const Mounting& step) {
  switch (step.kind) {
    case Kind::folder: make_folder_like(step.real, step.built); return true;
    case Kind::overlay: return mount_overlay(step);
    case Kind::overlay_or_a_view:
      if (!mount_overlay(step)) mount_view(step);
      return true;
    case Kind::view: mount_view(step); return true;
    case Kind::copy: copy_file(step); return true;
    case Kind::link: (void)!::symlink(step.real.c_str(), step.built.c_str()); return true;
    case Kind::cover:
      return ::mount(step.built.c_str(), step.real.c_str(), nullptr, MS_BIND | MS_REC, nullptr) ==
             0;
  }
  return false;
}

}  // namespace lockstep::programs
