#include "programs/kernel/thread.hpp"

#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "programs/copies/start.hpp"
#include "programs/kernel/clocks.hpp"
#include "programs/syscalls/table.hpp"

namespace lockstep::programs {

Descriptor Thread::borrow(int number) const {
  return Descriptor(
      static_cast<int>(::syscall(SYS_pidfd_getfd, process->pidfd.number(), number, 0)));
}

std::size_t read_memory(int tid, std::uint64_t from, void* to, std::size_t size) {
  const iovec here{to, size};
  const iovec there{pointer_to(from), size};
  return static_cast<std::size_t>(
      std::max<ssize_t>(0, ::process_vm_readv(tid, &here, 1, &there, 1, 0)));
}

std::size_t write_memory(int tid, std::uint64_t to, const void* from, std::size_t size) {
  const iovec here{const_cast<void*>(from), size};
  const iovec there{pointer_to(to), size};
  return static_cast<std::size_t>(
      std::max<ssize_t>(0, ::process_vm_writev(tid, &here, 1, &there, 1, 0)));
}

/// The clock is CPUCLOCK_VIRT in include/linux/posix-timers.h.
Duration user_time_of(int pid) {
  timespec used{};
  ::clock_gettime(static_cast<clockid_t>(~static_cast<unsigned>(pid) << 3 | 1), &used);
  return to_duration(used);
}

std::size_t Thread::read(std::uint64_t from, void* to, std::size_t size) const {
  return process->start->read(*this, from, to, size);
}

void Thread::write(std::uint64_t to, const void* from, std::size_t size) const {
  process->start->write(*this, to, from, size);
}

std::string Thread::text(std::uint64_t from, std::size_t longest) const {
  std::string all;
  constexpr std::size_t step = 512;  // Divides the page size: the next page may be unmapped.
  while (from != 0 && all.size() < longest) {
    const std::size_t left = step - (from + all.size()) % step;
    std::string part(std::min(left, longest - all.size()), '\0');
    part.resize(read(from + all.size(), part.data(), part.size()));
    all += part;
    const std::size_t end = all.find('\0');
    if (end != std::string::npos) return all.substr(0, end);
    if (part.empty()) break;
  }
  return all;
}

std::vector<iovec> Thread::iovecs(const void* from, std::uint64_t count) const {
  std::vector<iovec> parts(std::min<std::uint64_t>(count, UIO_MAXIOV));
  read(reinterpret_cast<std::uint64_t>(from), parts.data(), parts.size() * sizeof(iovec));
  return parts;
}

std::string Thread::gather(const std::vector<iovec>& parts, std::size_t skip,
                           std::size_t most) const {
  std::string bytes;
  for (const iovec& part : parts) {
    const std::size_t skipped = std::min(skip, part.iov_len);
    skip -= skipped;
    const std::size_t before = bytes.size();
    const std::size_t size = std::min(part.iov_len - skipped, most - before);
    if (size == 0) continue;
    bytes.resize(before + size);
    const std::uint64_t from = reinterpret_cast<std::uint64_t>(part.iov_base) + skipped;
    bytes.resize(before + read(from, bytes.data() + before, size));
    if (bytes.size() < before + size) break;
  }
  return bytes;
}

namespace {

/// The last number in that line of /proc/PID/status, which is the innermost namespace's.
int innermost_id(int pid, std::string_view name) {
  std::ifstream status("/proc/" + std::to_string(pid) + "/status");
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with(name)) return std::stoi(line.substr(line.find_last_of(" \t")));
  }
  return pid;
}

}  // namespace

int node_pid_of(int pid) {
  return innermost_id(pid, "NSpid:");
}

int node_pgid_of(int pid) {
  return innermost_id(pid, "NSpgid:");
}

int parent_pid_of(int pid) {
  return innermost_id(pid, "PPid:");
}

std::string name_of(int tid) {
  std::ifstream file("/proc/" + std::to_string(tid) + "/comm");
  std::string name;
  std::getline(file, name);
  return name;
}

std::string describe(const Thread& thread, const Reply& reply) {
  const Syscall* const call = find_syscall(thread.number());
  std::ostringstream text;
  text << name_of(thread.tid) << ' ' << node_pid_of(thread.tid) << ' '
       << (call ? call->name : "unknown");
  if (thread.number() == SYS_openat) text << ' ' << thread.text(thread.argument(1));
  if (!reply.by_kernel) text << " = " << (reply.error != 0 ? -reply.error : reply.value);
  return text.str();
}

}  // namespace lockstep::programs
