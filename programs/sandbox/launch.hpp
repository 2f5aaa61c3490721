#pragma once
// What runs in the keeper, and in a program's process before its exec. Lockstep may have other
// threads, so nothing here allocates, locks or throws: all that it needs was prepared before.

#include <linux/filter.h>

#include <cstdint>
#include <span>

#include "programs/sandbox/overlay_mounts.hpp"

namespace lockstep::programs {

/// The filter lets a sendmmsg with this flag pass, so that a new process can send Lockstep the
/// listener that would answer the call. It is MSG_PROBE, which unix sockets ignore.
constexpr int launch_message_flag = 0x10;

/// What a keeper is given for its life.
struct Boot {
  sock_fprog filter{};
  int channel = -1;             // to Lockstep
  bool numbers = false;         // it is the first of a pid namespace, ...
  const char* user = nullptr;   // ... in a user namespace too: the line of its uid_map, ...
  const char* group = nullptr;  // ... and of its gid_map
  std::span<const Mounting> folders;
  const char* memory = nullptr;  // options of the file system that holds them
  const char* shared = nullptr;  // the folder that all nodes have
};

/// To the keeper. With `start` come three descriptors: of a file that holds an SupervisorCommand's
/// program, and of what is its standard output and error.
struct SupervisorCommand {
  enum Kind : std::uint8_t {
    start,
    end,     // all programs but the original (original.hpp), which has number `value`, or 0
    count,   // the next process is to have number `value`
    reboot,  // drop System V objects and message queues, then act as for `count`
  } kind = end;
  int value = 0;
};
/// The number of the first program in a pid namespace, and one that programs don't come to.
constexpr int first_number = 2;
constexpr int fork_server_pid = 32'000;  // pid_max is 32,768 at least
/// How such a file begins. Then come strings, each with its zero: path, folder, words, environment.
struct ExecArgsHeader {
  std::uint32_t words = 0;
  std::uint32_t environment = 0;
};

/// From the keeper, and from a program before its exec: that has the listener with it.
struct SupervisorReply {
  enum Kind : std::uint8_t {
    ready,
    listener,
    refused,
    no_disk,
    ended,
    all_ended,
    counted
  } kind = refused;
  int value = 0;       // of errno, or of waitpid's status; else whether the machine is as it began
  char what[60] = {};  // was refused
};

/// The life of the keeper.
[[noreturn]] void keep(Boot boot);

}  // namespace lockstep::programs
