#include "programs/own_folders.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <mntent.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>

#include "programs/descriptor.hpp"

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
std::optional<std::set<fs::directory_entry>> entries_to_rebuild(const std::string& folder) {
  std::set<fs::directory_entry> all;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    if (all.size() == most_entries) return std::nullopt;
    all.insert(*at);
  }
  return error ? std::nullopt : std::optional(std::move(all));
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
  std::string new_place() { return std::string(workshop) + "/" + std::to_string(++places_); }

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
    const auto entries = entries_to_rebuild(folder);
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
      steps_.push_back({Kind::view, real, built});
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

/// Where that is refused, too, `built` stays empty.
void mount_view(const Mounting& step) {
  ::mknod(step.built.c_str(), S_IFREG | 0444, 0);  // unless a folder is there
  constexpr unsigned whole = OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_RECURSIVE;
  const Descriptor tree(::open_tree(AT_FDCWD, step.real.c_str(), whole));
  mount_attr read_only{};
  read_only.attr_set = MOUNT_ATTR_RDONLY;
  constexpr unsigned all = AT_EMPTY_PATH | AT_RECURSIVE;
  if (::mount_setattr(tree.number(), "", all, &read_only, sizeof read_only) != 0) return;
  ::move_mount(tree.number(), "", AT_FDCWD, step.built.c_str(), MOVE_MOUNT_F_EMPTY_PATH);
}

}  // namespace

/// The working folder and /var/tmp have overlays of their own, though they may lie in others: to
/// write there, that of /var would have to copy a folder of root's, which an ordinary user can't.
std::vector<Mounting> plan_own_folders(const std::string& working_folder) {
  std::set<std::string> folders;
  for (const char* path :
       {working_folder.c_str(), "/tmp", "/var", "/var/tmp", "/run", "/home", "/root"}) {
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
    case Kind::link: (void)!::symlink(step.real.c_str(), step.built.c_str()); return true;
    case Kind::cover:
      return ::mount(step.built.c_str(), step.real.c_str(), nullptr, MS_BIND | MS_REC, nullptr) ==
             0;
  }
  return false;
}

}  // namespace lockstep::programs
