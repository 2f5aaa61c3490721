#include <fmt/format.h>
#include <sys/syscall.h>

#include "programs/program.hpp"
#include "programs/sandbox/machine.hpp"

namespace lockstep::programs {

std::string ExitStatus::describe() const {
  const std::string ending = signal != 0 ? fmt::format("was killed by signal {}", signal)
                                         : fmt::format("exited with code {}", status);
  return refused_call.empty() ? ending : ending + " after Lockstep refused " + refused_call;
}

Result<void> check_host_support() {
  Run run;
  Program program;
  program.argv = {"/bin/true"};
  const Result<std::string> exec_args = serialize_exec_args(program);
  if (!exec_args) return fail(exec_args.error());
  const Result<Machine*> machine = run.machines().boot(NodeId{0}, run.limits);
  if (!machine) return fail(machine.error());
  if (const Result<void> started = (*machine)->supervisor->start(*exec_args); !started)
    return started;
  const Descriptor self(static_cast<int>(::syscall(SYS_pidfd_open, ::getpid(), 0)));
  const Descriptor copy(
      static_cast<int>(::syscall(SYS_pidfd_getfd, self.number(), self.number(), 0)));
  if (!copy) {
    return fail(ErrorCode::unsupported, fmt::format("this machine does not allow pidfd_getfd; {}",
                                                    container_permission_help));
  }
  return {};
}

std::string missing_host_feature() {
  Run run;
  const Result<Machine*> machine = run.machines().boot(NodeId{0}, run.limits);
  return machine ? (*machine)->supervisor->missing_feature() : machine.error().text;
}

}  // namespace lockstep::programs
