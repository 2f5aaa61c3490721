#include "programs/sandbox/traced_thread.hpp"

#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#include <cerrno>

#include "programs/kernel/thread.hpp"
#include "programs/sandbox/exec.hpp"
#include "programs/sandbox/seccomp_filter.hpp"

namespace lockstep::programs {
namespace {

constexpr std::uint64_t mask_bit(int signal) {
  return std::uint64_t{1} << (signal - 1);
}

int next_trace_status(int tid) {
  int status = 0;
  while (::waitpid(tid, &status, __WALL) < 0 && errno == EINTR) {
  }
  return status;
}

bool request_stop(int tid) {
  return ::ptrace(PTRACE_SEIZE, tid, nullptr, nullptr) == 0 &&
         ::ptrace(PTRACE_INTERRUPT, tid, nullptr, nullptr) == 0;
}

std::unique_ptr<TracedThread> when_stopped(int tid) {
  const int status = next_trace_status(tid);
  if (!WIFSTOPPED(status)) return nullptr;
  if (status >> 16 == PTRACE_EVENT_STOP) return std::make_unique<TracedThread>(tid);
  ::ptrace(PTRACE_DETACH, tid, nullptr, long{WSTOPSIG(status)});
  return nullptr;
}

}  // namespace

TracedThread::TracedThread(int tid)
    : tid_(tid), registers_(arch::Registers::read(tid).value_or(arch::Registers())) {}

TracedThread::~TracedThread() {
  if (signal_mask_) ::ptrace(PTRACE_SETSIGMASK, tid_, sizeof *signal_mask_, &*signal_mask_);
  // If it was killed meanwhile, it remains a zombie until its tracer has waited for it.
  if (::ptrace(PTRACE_DETACH, tid_, nullptr, signal_) != 0) next_trace_status(tid_);
}

std::unique_ptr<TracedThread> TracedThread::stop(int tid) {
  return request_stop(tid) ? when_stopped(tid) : nullptr;
}

std::unique_ptr<TracedThread> TracedThread::stop_after(int tid, int listener,
                                                       const seccomp_notif_resp& reply) {
  const bool will_stop = request_stop(tid);
  send_reply(listener, reply);
  return will_stop ? when_stopped(tid) : nullptr;
}

void TracedThread::set_registers(const arch::Registers& registers) {
  registers_ = registers;
  registers_.write(tid_);
}

std::uint64_t TracedThread::peek(std::uint64_t at) const {
  return static_cast<std::uint64_t>(::ptrace(PTRACE_PEEKDATA, tid_, pointer_to(at), nullptr));
}

void TracedThread::poke(std::uint64_t at, std::uint64_t value) const {
  ::ptrace(PTRACE_POKEDATA, tid_, pointer_to(at), pointer_to(value));
}

void TracedThread::write(std::uint64_t at, std::string_view bytes) const {
  while (!bytes.empty()) {
    const std::size_t skipped = at % 8;
    std::uint64_t word = skipped > 0 || bytes.size() < 8 ? peek(at - skipped) : 0;
    const std::size_t count = bytes.copy(reinterpret_cast<char*>(&word) + skipped, 8 - skipped);
    poke(at - skipped, word);
    bytes.remove_prefix(count);
    at += count;
  }
}

/// The signals of the CPU stay unblocked, because Linux would otherwise remove their handlers
/// (force_sig_info_to_task in kernel/signal.c).
void TracedThread::defer_signals() {
  if (signal_mask_) return;
  std::uint64_t mask = ~(mask_bit(SIGTRAP) | mask_bit(SIGSEGV) | mask_bit(SIGBUS) |
                         mask_bit(SIGILL) | mask_bit(SIGFPE));
  ::ptrace(PTRACE_GETSIGMASK, tid_, sizeof mask, &signal_mask_.emplace());
  ::ptrace(PTRACE_SETSIGMASK, tid_, sizeof mask, &mask);
}

std::uint64_t TracedThread::inject_syscall(long number, const arch::SyscallArguments& arguments) {
  defer_signals();
  const std::uint64_t at = registers_.instruction_pointer();
  const std::uint64_t code = peek(at);
  poke(at, arch::with_syscall_and_breakpoint(code));
  arch::SyscallArguments marked = arguments;
  marked[4] = std::uint64_t{injected_call_mark} << 32 | static_cast<std::uint32_t>(marked[4]);
  registers_.with_syscall(number, marked).write(tid_);
  ::ptrace(PTRACE_CONT, tid_, nullptr, nullptr);
  next_trace_status(tid_);
  const std::optional<arch::Registers> after = arch::Registers::read(tid_);
  registers_.write(tid_);
  poke(at, code);
  return static_cast<std::uint64_t>(after ? after->syscall_result() : -ESRCH);
}

bool TracedThread::step() {
  defer_signals();
  if (::ptrace(PTRACE_SINGLESTEP, tid_, nullptr, nullptr) != 0) return false;
  const int status = next_trace_status(tid_);
  if (!WIFSTOPPED(status)) return false;
  if (WSTOPSIG(status) != SIGTRAP) signal_ = WSTOPSIG(status);
  registers_ = arch::Registers::read(tid_).value_or(registers_);
  return signal_ == 0;
}

}  // namespace lockstep::programs
