// Syncing files takes as long as a simulated disk takes, and saves them from the loss of power.
#include <filesystem>

#include "programs/kernel.hpp"

namespace lockstep::programs::calls {
namespace {

/// As the program would call it; empty: it is gone. The kernel tells us paths of another namespace
/// from that one's top, which in a chroot lies above the program's root (proc(5), /proc/pid/root).
std::string path_of(const Thread& thread, int file) {
  const std::string process = "/proc/" + std::to_string(thread.tid);
  std::error_code gone;
  const std::string root = std::filesystem::read_symlink(process + "/root", gone);
  const std::string path =
      std::filesystem::read_symlink(process + "/fd/" + std::to_string(file), gone);
  return root.size() > 1 && path.starts_with(root + "/") ? path.substr(root.size()) : path;
}

Task<Reply> sync_file(Kernel& kernel, Thread& thread) {
  const Descriptor file = thread.borrow(thread.integer(0));
  if (!file) co_return by_kernel;
  const std::string path = path_of(thread, thread.integer(0));
  (void)co_await kernel.env().disk().sync("real-programs");
  if (!path.empty()) kernel.synced().save(path, file);
  co_return Reply();
}

}  // namespace

Task<Reply> fsync(Kernel& kernel, Thread& thread) {
  return sync_file(kernel, thread);
}
Task<Reply> fdatasync(Kernel& kernel, Thread& thread) {
  return sync_file(kernel, thread);
}

}  // namespace lockstep::programs::calls
