#pragma once
// What keeps a program from changing the host, even when Lockstep runs as root. These functions run
// between fork and exec, so they do not allocate.

#include "programs/descriptor.hpp"

namespace lockstep::programs {

/// Returns a detached copy of the mount at `path`, or none with errno set. `flags` are those of
/// open_tree(2).
Descriptor clone_mount(const char* path, unsigned flags = 0);

/// Mounts a copy from clone_mount() at `path`.
bool attach_mount(const Descriptor& tree, const char* path);

/// Makes all current mounts read-only in this mount namespace, and disables all devices except
/// harmless ones such as /dev/null.
bool protect_the_machine();

/// Makes the parts of /proc read-only through which root can configure the kernel.
bool protect_kernel_settings();

/// Shows the tree at `source` read-only at `target`.
bool mount_read_only(const char* source, const char* target);

/// Keeps only the capabilities that servers need to own files and to switch users.
bool drop_capabilities();

}  // namespace lockstep::programs
