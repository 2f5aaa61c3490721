#include "programs/kernel/spin_loop.hpp"

#include <sys/syscall.h>

#include <algorithm>
#include <vector>

#include "programs/arch/machine_code.hpp"
#include "programs/kernel/clocks.hpp"
#include "programs/kernel/signals.hpp"
#include "programs/sandbox/traced_thread.hpp"

namespace lockstep::programs {
namespace {

/// The time that the process has spent outside Linux: CPUCLOCK_VIRT in
/// include/linux/posix-timers.h.
Duration user_time_of(int pid) {
  timespec used{};
  ::clock_gettime(static_cast<clockid_t>(~static_cast<unsigned>(pid) << 3 | 1), &used);
  return to_duration(used);
}

std::string read_bytes(const Thread& thread, std::uint64_t address, std::size_t size) {
  std::string bytes(size, '\0');
  bytes.resize(thread.read(address, bytes.data(), size));
  return bytes;
}

int byte_at(const std::string& bytes, std::size_t at) {
  return at < bytes.size() ? static_cast<unsigned char>(bytes[at]) : -1;
}

bool step_and_sample(const Thread& thread, TracedThread& traced, MemorySample& used) {
  constexpr std::size_t longest_code = 16;
  const auto accesses =
      arch::accesses_of(read_bytes(thread, traced.registers().instruction_pointer(), longest_code),
                        traced.registers());
  if (!accesses) return false;
  for (const arch::MemoryAccess& access : *accesses) used.add(thread, access.address, access.size);
  return traced.step();
}

/// The registers at each instruction of one period of the loop; empty if the state does not repeat.
std::vector<arch::Registers> trace_period(const Thread& thread, TracedThread& traced,
                                          std::int64_t steps, MemorySample& used) {
  // A single step leaves other values in Linux's own fields of the registers than a stop does.
  if (MemorySample unused; !step_and_sample(thread, traced, unused)) return {};
  const std::string vectors = arch::vector_registers(thread.tid);
  std::vector<arch::Registers> period;
  while (steps-- > 0) {
    period.push_back(traced.registers());
    if (!step_and_sample(thread, traced, used)) break;
    if (traced.registers() == period.front() && !used.has_changed(thread) &&
        arch::vector_registers(thread.tid) == vectors) {
      return period;
    }
  }
  return {};
}

std::shared_ptr<SpinLoop> leave_loop(const Thread& thread, std::int64_t steps) {
  const std::size_t syscall = arch::find_syscall_instruction(arch::vdso_file());
  if (syscall == std::string_view::npos) return nullptr;
  const std::unique_ptr<TracedThread> traced = TracedThread::stop(thread.tid);
  if (!traced || traced->registers().is_in_syscall()) return nullptr;
  MemorySample used;
  const std::vector<arch::Registers> period = trace_period(thread, *traced, steps, used);
  // The lowest registers that occur only once name the same instant wherever the tracing began.
  std::map<arch::Registers, int> counts;
  for (const arch::Registers& registers : period) ++counts[registers];
  const auto exit = std::ranges::find_if(counts, [](const auto& one) { return one.second == 1; });
  if (exit == counts.end()) return nullptr;
  for (auto each = period.begin(); *each != exit->first; ++each) {
    if (!traced->step()) return nullptr;
  }
  used.refresh(thread);
  const arch::Registers registers = traced->registers();
  traced->set_registers(registers.with_syscall(SYS_sched_yield, {}).at(vdso_address + syscall));
  return std::make_shared<SpinLoop>(registers, std::move(used));
}

}  // namespace

void MemorySample::add(const Thread& thread, std::uint64_t address, std::size_t size) {
  const std::string bytes = read_bytes(thread, address, size);
  for (std::size_t i = 0; i < size; ++i) bytes_.try_emplace(address + i, byte_at(bytes, i));
}

void MemorySample::refresh(const Thread& thread) {
  constexpr std::uint64_t block_size = 256;
  std::optional<std::uint64_t> block;
  std::string bytes;
  for (auto& [address, value] : bytes_) {
    const std::uint64_t begin = address - address % block_size;
    if (std::exchange(block, begin) != begin) bytes = read_bytes(thread, begin, block_size);
    value = byte_at(bytes, address - begin);
  }
}

bool MemorySample::has_changed(const Thread& thread) const {
  MemorySample now = *this;
  now.refresh(thread);
  return now.bytes_ != bytes_;
}

void SpinLoop::resume(const Thread& thread, int listener) const {
  const auto traced = TracedThread::stop_after(thread.tid, listener, {thread.call.id, 0, 0, 0});
  if (traced) traced->set_registers(registers_);
}

/// A stop would restart a syscall that Linux is still executing, so the thread must have been seen
/// outside it. The searches become longer and rarer, and cost a few percent of a long computation.
void SpinWatch::check() {
  constexpr Duration time_per_step = 500us;
  constexpr std::int64_t fewest_steps = 24;
  const Duration now = user_time_of(thread_.process->pid);
  if (!first_time_) first_time_ = now;
  const Duration used = now - *first_time_;
  if (used <= next_search_ || thread_.spin_loop) return;
  next_search_ = used * 3 / 2;
  if (would_take_signal(thread_.tid)) return;
  Process& process = *thread_.process;
  thread_.spin_loop =
      leave_loop(thread_, (fewest_steps + used / time_per_step) * (process.has_spun ? 4 : 1));
  if (thread_.spin_loop) process.has_spun = true;
}

}  // namespace lockstep::programs
