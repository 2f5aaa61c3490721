#include "programs/sandbox/exec.hpp"

#include <elf.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <string>

#include "core/random.hpp"
#include "programs/arch/arch.hpp"
#include "programs/descriptor.hpp"
#include "programs/kernel/cycle_counter.hpp"
#include "programs/kernel/hardware_emulation.hpp"
#include "programs/kernel/thread.hpp"
#include "programs/kernel/time_page.hpp"
#include "programs/kernel/vdso_image.hpp"
#include "programs/sandbox/traced_thread.hpp"

namespace lockstep::programs {
namespace {

/// Calls `change(type, address of the value)` for each entry of the auxiliary vector.
template <class Change>
void for_each_auxv_entry(const TracedThread& process, Change change) {
  std::uint64_t at = process.registers().stack_pointer();  // argc, argv, 0, envp, 0, auxv
  at += 8 * (process.peek(at) + 2);
  while (process.peek(at) != 0) at += 8;
  for (at += 8; process.peek(at) != AT_NULL; at += 16) change(process.peek(at), at + 8);
}

bool map(TracedThread& process, std::uint64_t at, std::uint64_t size, int protection, int sharing,
         int file, std::uint64_t offset) {
  return process.inject_syscall(SYS_mmap,
                                {at, size, static_cast<std::uint64_t>(protection),
                                 static_cast<std::uint64_t>(sharing | MAP_FIXED_NOREPLACE),
                                 static_cast<std::uint64_t>(file), offset}) == at;
}

/// Node.js copies its arguments to the heap, and its random numbers change with the size of that
/// copy. So they would depend on the path by which a wrapper names it. Unlike Python, it does not
/// need that path.
void drop_directory_of_node(TracedThread& process, int tid) {
  const std::uint64_t first_argument = process.registers().stack_pointer() + 8;
  const std::uint64_t text = process.peek(first_argument);
  std::string path(PATH_MAX, '\0');
  read_memory(tid, text, path.data(), path.size());
  path.resize(std::min(path.find('\0'), path.size()));
  if (path.ends_with("/node")) process.poke(first_argument, text + path.rfind('/') + 1);
}

bool prepare(TracedThread& process, std::uint64_t seed, int page_file) {
  const bool mapped = map(process, time_page_address, time_page_size, PROT_READ | PROT_WRITE,
                          MAP_SHARED, page_file, 0) &&
                      map(process, vdso_address, page_file_size - time_page_size,
                          PROT_READ | PROT_EXEC, MAP_PRIVATE, page_file, time_page_size);
  process.inject_syscall(SYS_close, {static_cast<std::uint64_t>(page_file)});
  for_each_auxv_entry(process, [&](std::uint64_t type, std::uint64_t at) {
    if (type == AT_SYSINFO_EHDR) process.poke(at, vdso_address);
    if (type != AT_RANDOM) return;  // These 16 bytes seed stack protectors and hash functions.
    const std::uint64_t bytes = process.peek(at);
    process.poke(bytes, mix64(seed));
    process.poke(bytes + 8, mix64(seed + 1));
  });
  return mapped;
}

/// Waits until the traced thread stops. Returns its ID, or -1 if it is gone.
int await_stop(int tid, int leader) {
  for (;;) {
    int status = 0;
    int got = ::waitpid(tid, &status, __WALL | (tid == leader ? 0 : WNOHANG));
    // A thread that calls execve gets the leader's ID, and loses the pending interrupt if it had
    // siblings. So it is stopped twice: at the exec event, and at the return from the syscall.
    if (got <= 0 && tid != leader) got = ::waitpid(leader, &status, __WALL | WNOHANG);
    if (got > 0 && status >> 8 == (SIGTRAP | PTRACE_EVENT_EXEC << 8)) {
      ::ptrace(PTRACE_SYSCALL, got, nullptr, nullptr);
      tid = leader;
      continue;
    }
    if (got > 0) return WIFSTOPPED(status) ? got : -1;
    if (got < 0 && errno == ECHILD && tid == leader) return -1;
    if (tid != leader) ::sched_yield();
  }
}

}  // namespace

Result<int> follow_exec(int listener, const seccomp_notif& call, int leader, std::uint64_t seed,
                        int page_file, std::uint64_t entry) {
  const int tid = static_cast<int>(call.pid);
  // The thread stops when execve returns, before any instruction of the old or new program.
  const long options = PTRACE_O_TRACEEXEC;
  if (::ptrace(PTRACE_SEIZE, tid, nullptr, options) != 0 ||
      ::ptrace(PTRACE_INTERRUPT, tid, nullptr, nullptr) != 0) {
    return fail_with_errno("cannot attach with ptrace");
  }
  seccomp_notif_resp reply{};
  reply.id = call.id;
  reply.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
  send_reply(listener, reply);
  const int stopped = await_stop(tid, leader);
  if (stopped < 0) return 0;  // It was killed meanwhile, which the caller's next wait detects.
  TracedThread process(stopped);
  const auto result = static_cast<int>(process.registers().syscall_result());
  const bool is_new = result == 0;
  if (!is_new) process.inject_syscall(SYS_close, {static_cast<std::uint64_t>(page_file)});
  const bool prepared = !is_new || prepare(process, seed, page_file);
  if (is_new) drop_directory_of_node(process, stopped);
  if (is_new && !hide_cycle_counter(stopped)) emulate_hardware_in_executable(process);
  if (!prepared) return fail(ErrorCode::unsupported, "cannot map the simulated clock");
  if (is_new && entry != 0) process.set_registers(process.registers().at(entry));
  return is_new ? 0 : -result;
}

void send_reply(int listener, const seccomp_notif_resp& reply) {
  seccomp_notif_resp copy = reply;
  while (::ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &copy) != 0 && errno == EINTR) {
  }
}

std::optional<seccomp_notif> receive_call(int listener) {
  constexpr int longest_wait_ms = 10'000;
  for (;;) {
    pollfd one{listener, POLLIN, 0};
    if (::poll(&one, 1, longest_wait_ms) < 0 && errno == EINTR) continue;
    if ((one.revents & POLLIN) == 0) return std::nullopt;
    seccomp_notif call{};
    if (::ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) return call;
  }
}

}  // namespace lockstep::programs
