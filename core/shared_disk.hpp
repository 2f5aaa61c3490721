#pragma once
// The variants of the fault disk-error that fail a node's calls on the shared directory.

#include <algorithm>
#include <initializer_list>
#include <string_view>

namespace lockstep::shared_disk {

// The values of Fault::detail.
constexpr std::string_view full = "shared-full";     // Nothing can be created or extended: ENOSPC.
constexpr std::string_view writes = "shared-write";  // Each write fails with EIO.
constexpr std::string_view syncs = "shared-sync";    // Each sync fails with EIO.

constexpr bool is_detail(std::string_view detail) {
  return detail == full || detail == writes || detail == syncs;
}

/// Whether a file event with this name puts bytes into a file.
inline bool is_write(std::string_view name) {
  const std::initializer_list<std::string_view> names{"WRITE",   "WRITEV",   "PWRITE64",
                                                      "PWRITEV", "PWRITEV2", "SENDFILE"};
  return std::ranges::count(names, name) > 0;
}

}  // namespace lockstep::shared_disk
