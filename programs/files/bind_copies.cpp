#include "programs/files/bind_copies.hpp"

#include <fmt/core.h>
#include <sys/statvfs.h>

#include <filesystem>

namespace lockstep::programs {
namespace {

namespace fs = std::filesystem;

constexpr const char* bind_copies_name = ".binds";
constexpr std::size_t most_copied_files = 2000;
constexpr std::uintmax_t most_copied_mib = 64;

struct CopySize {
  std::size_t files = 0;
  std::uintmax_t bytes = 0;
  bool has_executable = false;
  bool is_readable = true;
};

void measure_copy(const fs::path& path, CopySize& size) {
  struct stat status{};
  if (::lstat(path.c_str(), &status) != 0) return;
  ++size.files;
  if (!S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode)) return;
  size.is_readable &= ::access(path.c_str(), R_OK) == 0;
  if (S_ISREG(status.st_mode)) {
    size.bytes += static_cast<std::uintmax_t>(status.st_size);
    size.has_executable |= (status.st_mode & S_IXUSR) != 0;
  }
  std::error_code no_directory;
  for (const fs::directory_entry& entry : fs::directory_iterator(path, no_directory)) {
    if (size.files <= most_copied_files) measure_copy(entry.path(), size);
  }
}

}  // namespace

std::string shared_path_of(const Mount& mount) {
  return mount.kind == Mount::Kind::shared_bind ? bind_copies_name + mount.source : mount.source;
}

std::string obstacle_to_copying(const std::string& source) {
  CopySize size;
  measure_copy(source, size);
  if (size.files > most_copied_files)
    return fmt::format("it has more than {} files", most_copied_files);
  if (size.bytes > most_copied_mib << 20)
    return fmt::format("it has more than {} MiB", most_copied_mib);
  if (!size.is_readable) return "it has files that you cannot read";
  struct statvfs system{};
  std::error_code absent;
  ::statvfs(fs::temp_directory_path(absent).c_str(), &system);
  const bool would_break = size.has_executable && (system.f_flag & ST_NOEXEC) != 0;
  return would_break ? "its programs cannot run in the temporary directory" : "";
}

Result<void> BindCopies::add(const std::string& source, const std::string& shared, Duration now) {
  // Other users of the host can enter the shared directory, and the files may have secrets.
  const std::string top = shared + "/" + bind_copies_name;
  if (copied_.empty() && ::mkdir(top.c_str(), 0700) != 0)
    return fail_with_errno("cannot create " + top);
  try {
    // A node may have put a symbolic link into the copy of an enclosing mount.
    if (!fs::weakly_canonical(top + source).string().starts_with(fs::canonical(top).string() + "/"))
      return fail(ErrorCode::unsupported, "a symbolic link leads out of the mount " + source);
    fs::create_directories(fs::path(top + source).parent_path());
    copy(source, top + source, now);
    if (!fs::exists(top + source)) fs::create_directory(top + source);  // Docker does that too.
  } catch (const fs::filesystem_error& error) {
    return fail(ErrorCode::unsupported,
                fmt::format("cannot copy the mount {}: {}", source, error.code().message()));
  }
  return {};
}

/// Sockets and FIFOs are omitted, because they lead to the host's servers.
void BindCopies::copy(const std::string& from, const std::string& to, Duration now) {
  if (!copied_.insert(from).second) return;
  const fs::file_status status = fs::symlink_status(from);
  if (fs::is_directory(status)) {
    fs::create_directory(to);
    fs::permissions(to, status.permissions() | fs::perms::owner_all);  // It must be removable.
    const std::set<fs::path> sorted(fs::directory_iterator(from), fs::directory_iterator{});
    for (const fs::path& entry : sorted) copy(entry, to / entry.filename(), now);
  } else if (fs::is_regular_file(status)) {
    fs::copy_file(from, to);
    fs::last_write_time(to, fs::last_write_time(from));
  } else if (fs::is_symlink(status)) {
    fs::copy_symlink(from, to);
  } else {
    return;
  }
  Location file;
  file.base = Descriptor(::open(to.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  file.storage = Storage::shared;
  file.refresh();
  times_.on_copied(file, now);
}

}  // namespace lockstep::programs
