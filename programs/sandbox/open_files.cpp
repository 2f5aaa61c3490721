#include "programs/sandbox/open_files.hpp"

#include <fmt/core.h>
#include <sys/resource.h>

#include <algorithm>
#include <filesystem>

namespace lockstep::programs {
namespace {

/// A program inherits Lockstep's limit unless it can be given this one, which is Linux's default.
constexpr rlim_t open_files_of_program = 1024;
/// The descriptors are counted only when a node boots and when a run ends.
constexpr rlim_t spare_open_files = 64;

bool has_spare_files(rlim_t limit) {
  std::error_code error;
  const std::filesystem::directory_iterator files("/proc/self/fd", error);
  if (error == std::errc::too_many_files_open) return false;
  return static_cast<rlim_t>(std::distance(files, {})) + spare_open_files <= limit;
}

}  // namespace

Result<void> check_open_files() {
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &files);
  if (files.rlim_max >= open_files_of_program && has_spare_files(files.rlim_max)) return {};
  return fail(ErrorCode::unsupported,
              fmt::format("this machine's hard limit of {} open files is too low. Raise it to at "
                          "least {} (`ulimit -Hn` shows it)",
                          files.rlim_max, std::max(open_files_of_program, 2 * files.rlim_max)));
}

}  // namespace lockstep::programs
