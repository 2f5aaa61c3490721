#pragma once
// Code that runs in the supervisor process, and in a program's process before its execve. Both are
// forked from Lockstep, which may have other threads. So nothing here allocates, locks or throws.

#include <linux/filter.h>

#include <cstdint>
#include <span>

#include "programs/sandbox/overlay_mounts.hpp"

namespace lockstep::programs {

/// The filter lets a sendmmsg with this flag pass, so that a new process can send Lockstep the
/// listener that would answer the call. It is MSG_PROBE, which unix sockets ignore.
constexpr int launch_message_flag = 0x10;

/// All that a supervisor needs, prepared before the fork.
struct SupervisorConfig {
  sock_fprog filter{};
  sock_fprog filter_for_recording{};
  int channel = -1;                // the socket to Lockstep
  bool has_pid_namespace = false;  // The supervisor is PID 1 of a new PID namespace.
  bool is_container = false;
  bool program_is_init = false;  // Each program is PID 1 of a further namespace.
  const char* user = nullptr;    // the line for uid_map; null without a user namespace
  const char* group = nullptr;   // the line for gid_map
  std::span<const MountStep> mounts;
  const char* tmpfs_options = nullptr;  // mount options of the tmpfs behind the overlays
  const char* shared = nullptr;         // the host directory behind `shared_dir`
};

/// A message from Lockstep to the supervisor. `start` comes with three descriptors: a file with the
/// exec arguments (see ExecArgsHeader), standard output and standard error.
struct SupervisorCommand {
  enum Kind : std::uint8_t {
    start,
    start_recorded,
    end,     // Kill all programs.
    reboot,  // Drop System V objects and message queues, and count PIDs from the beginning.
  } kind = end;
};
/// The start of the file with the exec arguments. C strings follow: the executable's path, the
/// working directory, the arguments and the environment.
struct ExecArgsHeader {
  std::uint32_t argument_count = 0;
  std::uint32_t variable_count = 0;
  std::uint32_t user = 0;  // the user and group to change to; 0 for no change
};

/// A message to Lockstep. A new process sends `listener`, with its seccomp listener attached, or
/// `refused`. The supervisor sends all others, and `refused` too.
struct SupervisorReply {
  enum Kind : std::uint8_t {
    ready,
    listener,
    refused,
    no_disk,
    ended,
    all_ended,
    rebooted
  } kind = refused;
  int value = 0;       // an errno, or a waitpid status
  char what[60] = {};  // the step that failed
};

/// The main function of the supervisor process.
[[noreturn]] void run_supervisor(SupervisorConfig config);

}  // namespace lockstep::programs
