#include "programs/kernel/stall_detector.hpp"

#include <sys/syscall.h>
#include <unistd.h>

#include <fstream>
#include <sstream>

#include "programs/kernel/symbols.hpp"
#include "programs/sandbox/traced_thread.hpp"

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

}  // namespace

std::string StallDetector::explain(int spinning_seconds) {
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
  is_spinning_ = seconds >= spinning_seconds;
  if (is_spinning_) {
    const std::unique_ptr<TracedThread> sample = TracedThread::stop(tid_);
    return "computes for " + std::to_string(spinning_seconds) + " s without a syscall" +
           (sample ? ", in " + describe_address(tid_, sample->registers().instruction_pointer())
                   : "") +
           ": it may be waiting for another thread to change memory";
  }
  if (state == "T") return "was stopped by a signal from outside the simulation";
  sleeping_ = state == "S" ? sleeping_ + 1 : 0;
  if (sleeping_ < 3) return "";
  long number = -1;
  std::ifstream(process + "/syscall") >> number;
  return "waits in " + name_of_call(number) + ", which Lockstep does not simulate";
}

}  // namespace lockstep::programs
