#pragma once
// Lockstep's handle for a supervisor, the init process of one node. The supervisor starts the
// node's programs, reaps orphans and holds the private file system. It exits when Lockstep does,
// even after kill -9, and then nothing of the node remains.

#include <memory>
#include <string>

#include "programs/descriptor.hpp"
#include "programs/program.hpp"
#include "programs/sandbox/launch.hpp"

namespace lockstep::programs {

/// The program's own, or else that of Lockstep.
std::string working_directory_of(const Program& program);

/// Serializes the program in the format of ExecArgsHeader.
Result<std::string> serialize_exec_args(const Program& program);

class Supervisor {
 public:
  /// Starts a supervisor with an empty disk of `disk` bytes. `shared` is the host directory that
  /// all nodes share. The directories of the `first` program become private too.
  static Result<std::unique_ptr<Supervisor>> boot(std::size_t disk, const std::string& shared,
                                                  const Program& first = {});
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;
  /// Kills all the node's processes, and waits until they are gone.
  ~Supervisor();

  /// Starts a process whose execve then arrives at `listener()`. No program may be running.
  Result<void> start(const std::string& exec_args, bool reports_all_calls = false);
  /// Kills the program and all its descendants. Their files remain.
  void end_programs();

  /// Resets the PIDs and IPC objects, as a reboot does. No program may be running.
  void reboot();

  int pid() const { return pid_; }
  int listener() const { return channels_->listener.number(); }
  /// The read ends of the program's standard output and error.
  int output() const { return channels_->output.number(); }
  int errors() const { return channels_->errors.number(); }
  /// How the program ended. It must have ended already.
  ExitStatus exit_status() const;
  /// The first feature that the host refused, and its purpose; empty if it refused nothing.
  const std::string& missing_feature() const { return missing_feature_; }
  /// Why the node has no private file system; empty if it has one.
  const std::string& why_no_disk() const { return why_no_disk_; }

 private:
  /// Lockstep's ends of a program's seccomp listener and output pipes.
  struct Channels {
    Descriptor listener;
    Descriptor output;
    Descriptor errors;
  };

  Supervisor() = default;
  /// Sends a command and waits for a reply of that kind.
  void send_command(const SupervisorCommand& what, int reply_kind) const;

  int pid_ = 0;
  Descriptor pidfd_;
  Descriptor channel_;
  std::unique_ptr<Channels> channels_;
  std::string missing_feature_;
  std::string why_no_disk_;
  bool is_running_ = false;
};

}  // namespace lockstep::programs
