#include "programs/kernel/stall_detector.hpp"

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <map>
#include <optional>
#include <sstream>

#include "core/spinning.hpp"
#include "programs/arch/arch.hpp"
#include "programs/kernel/symbols.hpp"

namespace lockstep::programs {
namespace {

std::string name_of_call(long number) {
  switch (number) {
    case SYS_msgrcv: return "msgrcv";
    case SYS_msgsnd: return "msgsnd";
    case SYS_semop: return "semop";
    case SYS_semtimedop: return "semtimedop";
    case SYS_mq_timedreceive: return "mq_timedreceive";
    case SYS_mq_timedsend: return "mq_timedsend";
    case SYS_futex_waitv: return "futex_waitv";
    case SYS_connect: return "connect, to a unix socket whose backlog is full";
    case SYS_sendmsg: return "sendmsg";
    default: return "syscall " + std::to_string(number);
  }
}

std::optional<arch::Registers> sample_registers(int tid) {
  if (::ptrace(PTRACE_SEIZE, tid, nullptr, nullptr) != 0) return std::nullopt;
  ::ptrace(PTRACE_INTERRUPT, tid, nullptr, nullptr);
  // If the thread has just entered an intercepted syscall, it restarts that call after the stop.
  int status = 0;
  while (::waitpid(tid, &status, __WALL) < 0 && errno == EINTR) {
  }
  const std::optional<arch::Registers> registers = arch::Registers::read(tid);
  const long signal = status >> 16 == 0 && WIFSTOPPED(status) ? WSTOPSIG(status) : 0;
  ::ptrace(PTRACE_DETACH, tid, nullptr, signal);
  return registers;
}

}  // namespace

/// A loop that computes changes its registers. One that waits for memory repeats itself exactly.
std::string StallDetector::find_spin_loop() const {
  constexpr int samples = 32;
  std::map<std::uint64_t, arch::Registers> by_address;
  for (int each = 0; each < samples; ++each) {
    ::usleep(2000);
    const std::optional<arch::Registers> sample = sample_registers(tid_);
    if (!sample || sample->is_in_syscall()) return "";
    const auto first = by_address.try_emplace(sample->instruction_pointer(), *sample).first;
    if (first->second != *sample) return "";
  }
  return by_address.size() > samples / 4 ? "" : describe_address(tid_, by_address.begin()->first);
}

std::string StallDetector::explain(int spinning_seconds, bool has_other_threads) {
  const std::string process = "/proc/" + std::to_string(tid_);
  std::ifstream file(process + "/stat");
  std::string text;
  std::getline(file, text);
  const std::size_t end = text.rfind(')');  // The process name may contain any character.
  if (end == std::string::npos) return "";
  std::istringstream fields(text.substr(end + 1));
  std::string state;
  std::string skipped;
  long user = 0;
  long system = 0;
  fields >> state;
  for (int field = 0; field < 10; ++field) fields >> skipped;  // proc(5): utime is the 14th
  fields >> user >> system;
  if (first_ticks_ < 0) first_ticks_ = user + system;
  const long seconds = (user + system - first_ticks_) / ::sysconf(_SC_CLK_TCK);
  const std::string loop = has_other_threads && seconds >= 1 ? find_spin_loop() : "";
  if (!loop.empty()) {
    return "spins in " + loop +
           " until another thread changes memory. Lockstep switches threads only at syscalls, so "
           "the loop needs one, such as sched_yield";
  }
  if (seconds >= spinning_seconds) {
    const std::optional<arch::Registers> sample = sample_registers(tid_);
    return "computes for " + std::to_string(spinning_seconds) + " s without a syscall" +
           (sample ? ", in " + describe_address(tid_, sample->instruction_pointer()) : "") + ": " +
           may_wait_for_thread;
  }
  if (state == "T") return "was stopped by a signal from outside the simulation";
  sleeping_ = state == "S" ? sleeping_ + 1 : 0;
  if (sleeping_ < 3) return "";
  long number = -1;
  std::ifstream(process + "/syscall") >> number;
  return "waits in " + name_of_call(number) + ", which Lockstep does not simulate";
}

}  // namespace lockstep::programs
