#include "programs/sandbox/confinement.hpp"

#include <fcntl.h>
#include <linux/capability.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <array>
#include <cstdint>

namespace lockstep::programs {
namespace {

constexpr std::array harmless_devices = {"/dev/null",   "/dev/zero",    "/dev/full",
                                         "/dev/random", "/dev/urandom", "/dev/tty"};

/// Docker protects the same ones.
constexpr std::array kernel_settings = {
    "/proc/sys", "/proc/sysrq-trigger", "/proc/irq", "/proc/bus",
    "/proc/fs",  "/proc/acpi",          "/proc/scsi"};

constexpr std::uint32_t kept_capabilities = 1u << CAP_CHOWN | 1u << CAP_DAC_OVERRIDE |
                                            1u << CAP_FOWNER | 1u << CAP_FSETID | 1u << CAP_KILL |
                                            1u << CAP_SETGID | 1u << CAP_SETUID | 1u << CAP_SETPCAP;

bool set_mount_attributes(int directory, const char* path, std::uint64_t attributes) {
  mount_attr change{};
  change.attr_set = attributes;
  return ::syscall(SYS_mount_setattr, directory, path, AT_EMPTY_PATH | AT_RECURSIVE, &change,
                   sizeof change) == 0;
}

Descriptor read_only_copy(const char* path) {
  Descriptor tree = clone_mount(path, AT_RECURSIVE);
  if (!set_mount_attributes(tree.number(), "", MOUNT_ATTR_RDONLY)) tree.close();
  return tree;
}

}  // namespace

// This file calls syscall(), because glibc wraps open_tree, move_mount and mount_setattr only since
// version 2.36.
Descriptor clone_mount(const char* path, unsigned flags) {
  return Descriptor(static_cast<int>(
      ::syscall(SYS_open_tree, AT_FDCWD, path, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | flags)));
}

bool attach_mount(const Descriptor& tree, const char* path) {
  return ::syscall(SYS_move_mount, tree.number(), "", AT_FDCWD, path, MOVE_MOUNT_F_EMPTY_PATH) == 0;
}

bool protect_the_machine() {
  std::array<Descriptor, harmless_devices.size()> devices;
  for (std::size_t i = 0; i < devices.size(); ++i) devices[i] = read_only_copy(harmless_devices[i]);
  // A read-only mount does not prevent writes to a device, such as the host's disk.
  if (!set_mount_attributes(AT_FDCWD, "/", MOUNT_ATTR_RDONLY | MOUNT_ATTR_NODEV)) return false;
  for (std::size_t i = 0; i < devices.size(); ++i) attach_mount(devices[i], harmless_devices[i]);
  (void)::mount("devpts", "/dev/pts", "devpts", MS_NOSUID | MS_NOEXEC, "newinstance,ptmxmode=0666");
  (void)mount_read_only("/dev/pts/ptmx", "/dev/ptmx");
  // A node that cannot mount its own /proc keeps this one.
  mount_attr writable{};
  writable.attr_clr = MOUNT_ATTR_RDONLY;
  ::syscall(SYS_mount_setattr, AT_FDCWD, "/proc", 0, &writable, sizeof writable);
  return true;
}

bool protect_kernel_settings() {
  for (const char* path : kernel_settings) {
    if (::access(path, F_OK) == 0 && !mount_read_only(path, path)) return false;
  }
  return true;
}

bool mount_read_only(const char* source, const char* target) {
  return attach_mount(read_only_copy(source), target);
}

bool drop_capabilities() {
  // An exec gives root the whole bounding set. Without CAP_SETPCAP this fails, and no_new_privs
  // then limits the exec to what capset leaves below.
  for (unsigned capability = 0; ::prctl(PR_CAPBSET_READ, capability) >= 0; ++capability) {
    const bool is_kept = capability < 32 && (kept_capabilities >> capability & 1) != 0;
    if (!is_kept) ::prctl(PR_CAPBSET_DROP, capability);
  }
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {};
  if (::syscall(SYS_capget, &header, sets) != 0) return false;
  const std::uint32_t snapshot = sets[0].permitted & kept_capabilities;
  sets[0] = {snapshot, snapshot, 0};
  sets[1] = {};
  return ::syscall(SYS_capset, &header, sets) == 0;
}

}  // namespace lockstep::programs
