// Only the exchange of two directories replaces several files atomically. The user's files and
// nested results must be in the target on both sides of that exchange, so it takes three steps:
//   1. Add hard links to them (stand-ins) to the new directory.
//   2. Exchange the old and the new directory.
//   3. Exchange each stand-in with its original, which keeps its inode, owner and attributes.
#include "cli/output/staging.hpp"

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <ranges>
#include <system_error>

#include "cli/output/manifest.hpp"
#include "cli/support/descriptor.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view staging_prefix = ".lockstep-tmp.";

void throw_errno_unless(bool succeeded) {
  if (!succeeded) throw std::system_error(errno, std::generic_category());
}

/// 0 if nothing has that name.
ino_t inode_of(const fs::path& path) {
  struct stat status{};
  return ::lstat(path.c_str(), &status) == 0 ? status.st_ino : 0;
}

bool sync_directory(const fs::path& path) {
  const Descriptor directory(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return directory.number() >= 0 && ::fsync(directory.number()) == 0;
}

/// Creates the first of `prefix`1, `prefix`2, ... that does not exist.
fs::path create_numbered_directory(const std::string& prefix) {
  for (int number = 1;; ++number) {
    fs::path path = prefix + std::to_string(number);
    if (::mkdir(path.c_str(), 0777) == 0) return path;
    throw_errno_unless(errno == EEXIST);
  }
}

/// NFS cannot exchange atomically. There `target` is briefly absent, but nothing is deleted.
bool exchange_paths(const fs::path& staged, const fs::path& target) {
  if (::renameat2(AT_FDCWD, staged.c_str(), AT_FDCWD, target.c_str(), RENAME_EXCHANGE) == 0) {
    return true;
  }
  if (errno != EINVAL && errno != ENOSYS) return false;
  const fs::path aside = staged.string() + ".old";
  if (inode_of(aside) != 0 || ::rename(target.c_str(), aside.c_str()) != 0) return false;
  const bool moved = ::rename(staged.c_str(), target.c_str()) == 0;
  const int error = errno;
  ::rename(aside.c_str(), (moved ? staged : target).c_str());
  errno = error;
  return moved;
}

void copy_permissions(const fs::path& from, const fs::path& to) {
  std::error_code unsupported;
  fs::permissions(to, fs::status(from).permissions() | fs::perms::owner_all, unsupported);
}

}  // namespace

bool is_staging_name(const std::string& name) {
  return name.starts_with(staging_prefix);
}

StagingDirectory::StagingDirectory(fs::path target) : target_(std::move(target)) {
  fs::create_directories(target_.parent_path());
  path_ = create_numbered_directory(
      (target_.parent_path() / fmt::format("{}{}.", staging_prefix, ::getpid())).string());
}

StagingDirectory::~StagingDirectory() {
  std::error_code ignored;
  if (!published_) fs::remove_all(path_, ignored);
}

void StagingDirectory::add(const OutputFile& file) {
  throw_errno_unless(write_new_file((path_ / file.name).string(), file.content));
}

void StagingDirectory::add_directories(const fs::path& relative) {
  fs::create_directories(path_ / relative);
}

void StagingDirectory::publish() {
  throw_errno_unless(sync_directory(path_) && ::rename(path_.c_str(), target_.c_str()) == 0);
  published_ = true;
  sync_directory(target_.parent_path());
}

void StagingDirectory::replace_result() {
  std::error_code problem;
  const std::vector<OutputEntry> entries = inspect_output(target_, problem);
  if (problem) throw std::system_error(problem);
  if (fs::exists(target_)) copy_permissions(target_, path_);
  if (entries.empty()) {
    publish();
    return;
  }
  for (const OutputEntry& entry : entries) {
    if (!entry.is_replaceable()) add_stand_in(entry.name);
  }
  throw_errno_unless(sync_directory(path_) && exchange_paths(path_, target_));
  published_ = true;
  sync_directory(target_.parent_path());
  empty_old_directory();
}

void StagingDirectory::link_tree(const fs::path& from, const fs::path& to) {
  const fs::file_status status = fs::symlink_status(from);
  if (fs::is_directory(status)) {
    throw_errno_unless(::mkdir(to.c_str(), 0777) == 0);
    copy_permissions(from, to);
    for (const fs::directory_entry& entry : fs::directory_iterator(from)) {
      link_tree(entry.path(), to / entry.path().filename());
    }
  } else if (::link(from.c_str(), to.c_str()) != 0 && errno != ENOENT) {
    // Some file systems have no hard links, and Linux refuses them for files of other users.
    throw_errno_unless(errno == EPERM || errno == EOPNOTSUPP || errno == EMLINK);
    fs::copy(from, to, fs::copy_options::copy_symlinks);
  }
}

void StagingDirectory::add_stand_in(const std::string& name) {
  const fs::path stand_in = path_ / name;
  link_tree(target_ / name, stand_in);
  stand_ins_.emplace_back(stand_in, inode_of(stand_in));
  if (!fs::is_directory(fs::symlink_status(stand_in))) return;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(stand_in)) {
    stand_ins_.emplace_back(entry.path(), inode_of(entry.path()));
  }
}

/// Runs after the exchange, so `path_` is the old directory. It is inspected again because another
/// process may have changed it in the meantime. Whatever cannot be moved stays there.
void StagingDirectory::empty_old_directory() const {
  std::error_code ignored;
  fs::permissions(path_, fs::perms::owner_all, fs::perm_options::add, ignored);
  for (const OutputEntry& entry : inspect_output(path_, ignored)) {
    const fs::path original = path_ / entry.name;
    const fs::path destination = target_ / entry.name;
    const auto is_for_entry = [&](const auto& stand_in) { return stand_in.first == original; };
    if (std::ranges::any_of(stand_ins_, is_for_entry)) {
      exchange_paths(original, destination);
    } else if (entry.is_replaceable()) {
      fs::remove_all(original, ignored);
    } else if (inode_of(destination) == 0) {
      fs::rename(original, destination, ignored);
    }
  }
  for (const auto& [path, inode] : std::views::reverse(stand_ins_)) {
    if (inode_of(path) == inode) fs::remove(path, ignored);
  }
  fs::remove(path_, ignored);
}

}  // namespace lockstep
