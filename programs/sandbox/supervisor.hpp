#pragma once
// The process under which all real programs of one node run. It starts them, takes in what they
// leave behind, holds their disk, and ends with us, even by a kill -9: then nothing of the node is
// left.

#include <memory>
#include <string>

#include "programs/descriptor.hpp"
#include "programs/program.hpp"
#include "programs/sandbox/launch.hpp"
#include "programs/snapshot/fork_server.hpp"
#include "programs/snapshot/startup.hpp"

namespace lockstep::programs {

/// The program and all that it is given, as launch.hpp has it.
Result<std::string> serialize_exec_args(const Program& program);

class Supervisor {
 public:
  /// A machine that has just booted, with an empty disk of that many bytes. `shared` is the folder
  /// that it has in common with others.
  static Result<std::unique_ptr<Supervisor>> boot(std::size_t disk, const std::string& shared);
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;
  /// Ends all that runs under it, and returns when nothing is left.
  ~Supervisor();

  /// Returns once the program stands before its exec, in a syscall that came to `listener`. Needs
  /// that none runs.
  Result<void> start(const std::string& exec_args);
  /// Kills the program and all that it started. What they wrote stays.
  void end_programs();

  /// Keeps what the first program is, which stands in `call`, for other runs; if a copy of it is
  /// sure to do what the program would.
  void keep_start(seccomp_notif& call, Start start);
  /// What was kept; null: nothing.
  const Start* kept() const { return fork_server_ ? &start_ : nullptr; }
  /// Starts a copy of it. Needs that no program runs.
  bool start_copy(Random& random);
  /// Nothing is left of what has run: the next program finds all as the first did, and has its
  /// number.
  bool restore();
  void leave_traces() { has_traces_ = true; }
  /// Resets what a kernel keeps in memory: process numbers and IPC objects. Needs that no program
  /// runs.
  void reboot();

  int pid() const { return pid_; }
  int listener() const { return ends_->listener.number(); }
  /// Where the program writes its standard output and error.
  int output() const { return ends_->output.number(); }
  int errors() const { return ends_->errors.number(); }
  /// How the program ended: needs that it has.
  Ending ending() const;
  /// What this machine doesn't let programs have: a permission, and what it would be for. Empty:
  /// they have process numbers and a disk of their own.
  const std::string& lacks() const { return lacks_; }
  /// That of it by which they have no disk of their own. Empty: they have.
  const std::string& why_no_disk() const { return why_no_disk_; }

 private:
  /// Of what a program has: ours.
  struct Ends {
    Descriptor listener;
    Descriptor output;
    Descriptor errors;
  };

  Supervisor() = default;
  /// Tells the keeper to do that, and returns whether the machine is as new.
  bool order(const SupervisorCommand& what, int answer) const;

  int pid_ = 0;
  Descriptor pidfd_;
  Descriptor channel_;
  std::shared_ptr<Ends> ends_;
  std::string lacks_;
  std::string why_no_disk_;
  bool runs_ = false;
  bool is_as_new_ = true;  // no program has left anything that can be seen
  bool has_traces_ = false;
  Start start_;
  std::shared_ptr<Ends> fork_server_ends_;
  std::unique_ptr<ForkServer> fork_server_;  // before the keeper goes, for that waits for it
};

}  // namespace lockstep::programs
